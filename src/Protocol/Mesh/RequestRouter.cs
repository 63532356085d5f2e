using MeshNet.Protocol.Lifecycle;
using MeshNet.Protocol.Networks;

namespace MeshNet.Protocol.Mesh;

/// <summary>Routes each request to its service, deferring it until its preconditions hold.</summary>
internal sealed class RequestRouter(
    MeshContext context, MeshServices services, Func<HostStanding> standing, ViewBuilder views,
    Func<bool> isAwaitingEcho)
{
    /// <summary>How long a request waits in the cases of <see cref="WaitsBriefly"/>.</summary>
    private static readonly TimeSpan BriefTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How long one of the engine's creations waits for another, which Docker may have given up.</summary>
    private static readonly TimeSpan CreationTimeout = TimeSpan.FromSeconds(5);

    private readonly List<(long Request, IMeshRequest Asked, TimeSpan Deadline)> _deferred = [];

    /// <inheritdoc cref="MeshStateMachine.StoreShortage"/>
    public string? StoreShortage { get; set; }

    public void Take(long request, IMeshRequest asked)
    {
        // These write nothing, so a host answers them in any phase.
        bool isQuestion = asked is GetMeshView or GetAddressSpace or GetEpoch or GetKeyReport or GetJoinSecret
            or RetireNetwork or BeginCreation or ReportMirror;
        if (asked is UnbindNetwork && standing().Phase == HostPhase.Left)
        {
            // The networks end with the mesh's last host, and their removal from its Docker is no fault.
            context.Outbox.Reply(request, Acknowledged.Instance);
        }
        else if (!isQuestion && standing().RefusalOf(asked) is { } refusal)
        {
            context.Outbox.Reply(request, refusal);
        }
        else if (services.Join.IsPending && asked is LeaveMesh)
        {
            services.Join.Abandon();
            context.Outbox.Reply(request, Acknowledged.Instance);
        }
        else if (TextLimits.Check(asked) is { } excess)
        {
            context.Outbox.Refuse(request, excess, RefusalCode.Invalid);
        }
        else if (StoreShortage is { } shortage && IsNewWork(asked))
        {
            context.Outbox.Refuse(request, shortage, RefusalCode.StoreUnwritable);
        }
        else if (Prepare(asked) is { } conflict)
        {
            context.Outbox.Refuse(request, conflict, RefusalCode.DefinitionDiffers);
        }
        else if (!isQuestion && MustWait(asked))
        {
            _deferred.Add((request, asked, context.Now + TimeoutOf(asked)));
        }
        else
        {
            Dispatch(request, asked);
        }
    }

    public void RetryDeferred()
    {
        foreach ((long Request, IMeshRequest Asked, TimeSpan Deadline) waiting in _deferred.ToArray())
        {
            if (standing().RefusalOf(waiting.Asked) is { } refusal)
            {
                _deferred.Remove(waiting);
                context.Outbox.Reply(waiting.Request, refusal);
            }
            else if (Prepare(waiting.Asked) is { } conflict)
            {
                _deferred.Remove(waiting);
                context.Outbox.Refuse(waiting.Request, conflict, RefusalCode.DefinitionDiffers);
            }
            else if (!MustWait(waiting.Asked) || (context.Now >= waiting.Deadline && WaitsBriefly(waiting.Asked)))
            {
                _deferred.Remove(waiting);
                Dispatch(waiting.Request, waiting.Asked);
            }
            else if (context.Now >= waiting.Deadline)
            {
                _deferred.Remove(waiting);
                context.Outbox.Reply(waiting.Request, TimedOut(waiting.Asked));
            }
        }
    }

    private TimeSpan TimeoutOf(IMeshRequest asked) => asked switch
    {
        _ when !WaitsBriefly(asked) => context.Settings.RequestTimeout,
        ExpectMirror or WithdrawMirrors => CreationTimeout,
        _ => BriefTimeout,
    };

    private Refused TimedOut(IMeshRequest asked) =>
        services.Join.IsPending ? new("this host is still joining the mesh: try again when 'meshnet join' has finished", RefusalCode.StillJoining)
        : asked is RequestAddress address && services.Pools.IsProvisional(address.PoolId)
            ? new("meshnet could not adopt this network: see 'meshnet status'", RefusalCode.Unavailable)
        : new("Docker has not told meshnet the name of this network: check in 'meshnet status' that Docker is reachable, then try again", RefusalCode.Unavailable);

    /// <summary>Mirrors of other hosts' networks are not new, and neither are the labelled containers that a starting daemon attaches again.</summary>
    private bool IsNewWork(IMeshRequest asked) => asked switch
    {
        RequestAddress { ForGateway: false } or CreateNetwork or ExposeNetwork or AddClient => true,
        BindNetwork network => services.Mirrors.Find(network) is null,
        AttachContainer container => !services.Endpoints.Has(container.Endpoint),
        _ => false,
    };

    /// <summary>Readies the network on which a container starts.</summary>
    /// <returns>Why it cannot start there; null if it can.</returns>
    private string? Prepare(IMeshRequest asked) => isAwaitingEcho() ? null : services.Networks.Handles.Prepare(asked switch
    {
        RequestAddress { ForGateway: false } address => services.Bindings.OfPool(address.PoolId),
        AttachContainer container when !services.Endpoints.Has(container.Endpoint) => DraftFor(container),
        _ => null,
    });

    private NetworkBinding? DraftFor(AttachContainer container) =>
        services.Networks.Handles.Waiting.FirstOrDefault(binding => binding.Draft!.Name == container.NetworkName);

    /// <summary>A container may start before the engine's event has named its network: the start waits for the name.</summary>
    private bool MustWait(IMeshRequest asked) => services.Join.IsPending || asked switch
    {
        BindAddress endpoint => services.Networks.Find(endpoint.EngineNetworkId) is { Draft: not null },
        RequestAddress { ForGateway: false } address => isAwaitingEcho()
            || (services.Bindings.OfPool(address.PoolId) is { } handle && services.Networks.Handles.IsPending(handle))
            || (address.Address is null && services.Pools.IsProvisional(address.PoolId)),
        RequestPool or CreateNetwork or AttachContainer or ExposeNetwork or AddClient when isAwaitingEcho() => true,
        AddEdge or RenewEdge or ChooseService => isAwaitingEcho(),
        AttachContainer container => !services.Endpoints.Has(container.Endpoint) && DraftFor(container) is not null,
        _ => WaitsBriefly(asked),
    };

    /// <summary>
    /// Whether only this host's tunnel record is missing, or the end of another creation in the engine.
    /// On timeout the request still runs, and reports the reason if it fails.
    /// </summary>
    private bool WaitsBriefly(IMeshRequest asked) => !isAwaitingEcho() && !services.Join.IsPending && asked switch
    {
        CreateNetwork network => services.Encryption.IsAwaited(network.DriverOptions),
        ExpectMirror mirror => services.Pools.IsCreating || services.Mirrors.MustWait(mirror),
        WithdrawMirrors mirrors => services.Mirrors.Races.MustWait(mirrors),
        BindNetwork network => services.Encryption.IsAwaited(network.DriverOptions),
        _ => false,
    };

    private void Dispatch(long request, IMeshRequest asked)
    {
        switch (asked)
        {
            case RequestPool pool: services.Pools.Request(request, pool); break;
            case ReleasePool pool: services.Pools.Release(request, pool); break;
            case RequestAddress address: services.Addresses.Request(request, address, () => Take(request, asked)); break;
            case RequestIpv6Address address: services.Ipv6Addresses.Request(request, address); break;
            case GetIpv6OffsetPool places: services.Ipv6Addresses.FindOffsetPool(request, places); break;
            case GetFormerContainers former: services.Addresses.Former(request, former); break;
            case ForgetContainer container: services.Addresses.Forget(request, container); break;
            case ReleaseAddress address: services.Addresses.Release(request, address); break;
            case BindNetwork network: services.Networks.Bind(request, network); break;
            case NameNetwork network: services.Networks.Name(request, network); break;
            case ExpectMirror mirror: services.Mirrors.Expect(request, mirror); break;
            case ReportMirror mirror: services.Mirrors.Races.Report(request, mirror); break;
            case BeginCreation creation: services.Mirrors.Races.Begin(request, creation); break;
            case WithdrawMirrors mirrors: services.Mirrors.Races.Withdraw(request, mirrors); break;
            case RetireNetwork network: services.Networks.Handles.Retire(request, network); break;
            case AwaitPeers peers: Exchange(request, peers); break;
            case AdoptNetwork network: services.Networks.Adopt(request, network); break;
            case AdoptIpamOnlyNetwork ipamOnlyNetwork: services.IpamOnlyNetworks.Host(request, ipamOnlyNetwork); break;
            case UnbindNetwork network: services.Networks.Unbind(request, network); break;
            case CreateNetwork network: services.Networks.Create(request, network); break;
            case CloseNetwork network: services.Networks.Close(request, network); break;
            case DescribeHostSubnets host: services.Subnets.Describe(request, host); break;
            case DescribeTunnel host: Publish(request, RecordKey.Tunnel, host.Tunnel.Encode()); break;
            case DescribeInheritedPaths host: Publish(request, new EncryptionRecord(host.Paths)); break;
            case DescribePaths host: Publish(request, RecordKey.Paths, host.Paths.Encode()); break;
            case DescribeAttribute attribute: Publish(request, attribute); break;
            case ExportBridge bridge: services.Bridges.Export(request, bridge); break;
            case WithdrawBridge bridge: services.Bridges.Withdraw(request, bridge); break;
            case BindAddress endpoint: services.Endpoints.Create(request, endpoint); break;
            case JoinEndpoint endpoint: services.Endpoints.Join(request, endpoint); break;
            case DescribeEndpoint endpoint: services.Endpoints.Describe(request, endpoint); break;
            case RestrictEndpoint restrict: services.Endpoints.Restrict(request, restrict); break;
            case DescribeEgress egress: services.Endpoints.DescribeEgress(request, egress); break;
            case DescribeSharers sharers: services.Endpoints.Describe(request, sharers); break;
            case ReportExits exits: services.Endpoints.Report(request, exits); break;
            case DescribeListening groups: services.Endpoints.Describe(request, groups); break;
            case DescribeIngress ports: services.Endpoints.Describe(request, ports); break;
            case DeleteEndpoint endpoint: services.Endpoints.Delete(request, endpoint); break;
            case AttachContainer container: services.Endpoints.Attach(request, container); break;
            case ExposeNetwork network: services.Exposures.Expose(request, network); break;
            case UnexposeNetwork network: services.Exposures.Unexpose(request, network); break;
            case AddClient client: services.Clients.Add(request, client); break;
            case RevokeClients clients: services.Clients.Revoke(request, clients); break;
            case IEdgeRequest edge: context.Edges.Request(request, edge, views.Current); break;
            case ChooseService choice: services.Choices.Request(request, choice); break;
            case Drain drain: services.Drains.Request(request, drain, views.Current); break;
            case Resume resume: services.Drains.Request(request, resume); break;
            case ReconcileEngine listing: Reconcile(request, listing); break;
            case ReportNetworkUses report: Report(request, report); break;
            case LeaveMesh: services.Leaving.Request(request); break;
            case RemoveNodes removal: Remove(request, removal); break;
            case RotateKey rotation: services.Keys.Request(request, rotation); break;
            case GetJoinSecret secret: services.Keys.Request(request, secret); break;
            case ITokenRequest token: services.Keys.Tokens.Request(request, token); break;
            default: context.Outbox.Reply(request, Answer(asked)); break;
        }
    }

    private object Answer(IMeshRequest asked) => asked switch
    {
        GetKeyReport => services.Keys.Report(),
        GetEpoch => services.Epochs.Report(),
        GetAddressSpace space => AddressSpaceReporter.Report(context, space),
        GetMeshView => views.Current,
        _ => throw new ArgumentException($"no service handles a {asked.GetType().Name}", nameof(asked)),
    };

    private void Exchange(long request, AwaitPeers asked)
    {
        TimeSpan deadline = context.Now + context.Settings.AcknowledgeTimeout;
        context.Acknowledgements.Await(
            context.Self,
            context.Replicas.Own.Watermark,
            context.Now,
            () => context.Outbox.Reply(request, Acknowledged.Instance),
            _ => context.Now >= deadline || asked.Removed is not { } network || !IsDraining(network));
    }

    private bool IsDraining(NetworkId network) => context.Table.Network(network) is { Closing: true }
        && context.Acknowledgements.Peers.Append(context.Self).Except(context.Table.DrainedAt(network)).Any();

    /// <summary>For a record that describes this host, and that no service needs to check.</summary>
    private void Publish(long request, RecordKey key, byte[] record)
    {
        context.Journal.Put(key, record);
        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    private void Publish(long request, EncryptionRecord record) =>
        Publish(request, RecordKey.Encryption, record.Encode());

    private void Publish(long request, DescribeAttribute attribute)
    {
        context.Describe(attribute.Name, attribute.Value);
        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    private void Remove(long request, RemoveNodes removal)
    {
        services.Former.BeforeRemoval(removal);
        services.Epochs.Request(request, removal, services.Keys.Tokens);
    }

    private void Report(long request, ReportNetworkUses report)
    {
        services.Networks.Report(request, report);
        services.VirtualIps.NoteUses();
    }

    private void Reconcile(long request, ReconcileEngine listing)
    {
        services.Endpoints.Reconcile(listing);
        services.Networks.Reconcile(listing.Networks, listing.ListedAt);
        services.Pools.DropStale();
        services.Drains.NoteListing();
        context.Outbox.Reply(request, Acknowledged.Instance);
    }
}
