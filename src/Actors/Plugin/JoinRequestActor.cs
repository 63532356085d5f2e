using MeshNet.Actors.Docker;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Plugin;

/// <summary>
/// Handles one NetworkDriver.Join: looks up the container, registers the endpoint, creates the veth and replies. Steps that need the sandbox come last, because Docker
/// creates it only after the reply.
/// </summary>
internal sealed class JoinRequestActor(
    MeshActors mesh,
    IEngine engine,
    IContainerProcesses processes,
    PluginOptions options,
    JoinSandbox join,
    IActorRef caller)
    : RequestActor(options.Timeout)
{
    private const string LookUpTimer = "look-up";

    private readonly PluginOptions _options = options;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private ContainerFound _container = ContainerFound.None;

    /// <summary>Docker holds the container's lock, so only list calls work. If the lookup times out, the start event supplies the name.</summary>
    protected override void Begin()
    {
        Timers.StartSingleTimer(LookUpTimer, ContainerFound.None, _options.LookUp);
        LookUpAsync().PipeTo(
            NextReply, success: found => found, failure: failure => ContainerFound.None with { Failure = failure.Message });
        Await<ContainerFound>("the engine", found =>
        {
            Timers.Cancel(LookUpTimer);
            if (found.Failure.Length != 0)
            {
                _log.Warning("endpoint {0}: its container is not known yet: {1}", join.Endpoint.ToShortString(), found.Failure);
            }

            _container = found.Id.Length > 0 ? found : ReadFiles(found);
            if (found.Unpublished is { } network)
            {
                string what = $"-p (ports) of container {found.Name}, because it is internal: "
                    + "also connect the container to a network that is not";
                Context.System.EventStream.Publish(new Notice(DockerProblems.Ignored.Raise(network, (network, what))));
            }

            Join(reason => Ask<MeshView>(mesh.Mesh, GetMeshView.Instance, view => ReplaceStaleEndpoint(view, reason)));
        });
    }

    protected override void Fail(string reason)
    {
        caller.Tell(new Refused(reason, RefusalCode.StepFailed));
        Finish();
    }

    /// <summary>After a boot, Docker starts containers before its API answers.</summary>
    private ContainerFound ReadFiles(ContainerFound found)
    {
        try
        {
            (string id, ImmutableArray<NetworkKind> networks) = processes.ReadStarting(join.SandboxPath);
            return found with { IdInFiles = id, Networks = networks.IsEmpty ? null : new(networks) };
        }
        catch (IOException failure)
        {
            _log.Warning("endpoint {0}: multicast will work late: {1}", join.Endpoint.ToShortString(), failure.Message);
            return found with { Networks = null };
        }
    }

    /// <summary>Docker adds the address to the container's hosts file after the reply.</summary>
    private void CorrectHosts(string id, string address)
    {
        EventStream events = Context.System.EventStream;
        string container = EndpointRecord.ShortId(id);
        try
        {
            processes.CorrectHosts(id, address, Report);
        }
        catch (IOException failure)
        {
            Report(failure.Message);
        }

        void Report(string reason) =>
            events.Publish(new Notice(ContainerProblems.HostsFileUnwritable.Raise(container, (container, reason))));
    }

    private void Join(Action<string> otherwise) => Ask<EndpointBound>(
        mesh.Mesh,
        new JoinEndpoint(join.Endpoint, _container.Name, _container.Id)
        {
            IsNameGenerated = _container.IsNameGenerated,
            Allow = _container.Allow,
        },
        Announce,
        otherwise);

    private void Announce(EndpointBound created) => Announce(created, () => Prepare(created));

    private void Announce(EndpointBound created, Action then) => AskJoinHooks(
        mesh,
        view => new(
            view,
            [created.Endpoint],
            new(join.SandboxPath, EngineResolver: true, ResolverFile: null),
            _container.Labels,
            _options.OwnGateway || NatEndpoint.Of(view, created) is not null),
        then);

    /// <summary>
    /// The name may belong to a stale local endpoint, whose container stopped while the plugin was down. Docker lists all of its endpoints, so an unlisted one is deleted
    /// now instead of at the next reconcile.
    /// </summary>
    private void ReplaceStaleEndpoint(MeshView view, string reason)
    {
        EndpointView? stale = view.Bindings.TryGetValue(join.EngineNetworkId, out NetworkId id) && view.Networks.TryGetValue(id, out NetworkView? network)
            ? network.Endpoints.Values.FirstOrDefault(endpoint => IsUnlisted(view, endpoint))
            : null;
        if (stale is null)
        {
            Fail(reason);
            return;
        }

        IsLabelledAsync(stale).PipeTo(NextReply, success: isLabelled => new Evaluated(isLabelled));
        Await<Evaluated>(
            "the engine",
            evaluated =>
            {
                if (evaluated.IsLabelled)
                {
                    Fail(reason);
                    return;
                }

                mesh.Driver.Tell(new RemoveLink(id, stale.Id), ActorRefs.NoSender);
                Ask<Acknowledged>(mesh.Mesh, new DeleteEndpoint(stale.Id), _ => Join(Fail));
            },
            _ => Fail(reason));
    }

    /// <summary>Docker does not list endpoints that are attached by label.</summary>
    private async Task<bool> IsLabelledAsync(EndpointView endpoint) =>
        endpoint.Record.ContainerId.Length > 0
        && await engine.FindContainerAsync(endpoint.Record.ContainerId, CancellationToken.None) is { } container
        && LabelRequest.Read(container.NetworkMode, container.Labels)?.EndpointsOf(container.Id).Contains(endpoint.Id) == true;

    private bool IsUnlisted(MeshView view, EndpointView endpoint) =>
        _container.Name.Length != 0
            && endpoint.Owner == view.Self
            && endpoint.Name == _container.Name
            && endpoint.Id != join.Endpoint
            && !_container.Listed.Contains(endpoint.Id);

    private void Prepare(EndpointBound created) =>
        Ask<LinkReady>(
            mesh.Driver, new PrepareLink(created.Network, new(created.Endpoint, created.Address, created.Mac)), prepared =>
            {
                IPAddress? gateway = _options.HasIpv6Egress || join.IsIpv6Off ? null : prepared.Ipv6Gateway;
                if (prepared.HasNatGateway)
                {
                    Ask<MeshView>(mesh.Mesh, GetMeshView.Instance, view => ConnectGateway(view, created, prepared));
                }
                else if (_container.Networks is not null || gateway is not null)
                {
                    Ask<MeshView>(mesh.Mesh, GetMeshView.Instance, view => Answer(
                        created,
                        prepared,
                        _container.Networks?.MulticastOn(created.Network, view) ?? [],
                        IsFirst(view, created.Network, network => network.Ipv6 is not null && network.DriverOptions.IsRouted) ? gateway : null));
                }
                else
                {
                    Answer(created, prepared, multicast: [], gateway: null);
                }
            });

    /// <summary>
    /// The hooks are asked again, so that the new link has its egress list before the container runs.
    /// </summary>
    private void ConnectGateway(MeshView view, EndpointBound created, LinkReady prepared)
    {
        SandboxJoined joined = new(prepared.InterfaceName, OwnGateway: false)
        {
            Multicast = _container.Networks?.MulticastOn(created.Network, view) ?? [],
            OtherSubnets = prepared.OtherSubnets,
            Nat = NatEndpoint.Of(view, created, join.IsIpv6Off),
        };
        if (joined.Nat is not { } nat)
        {
            Fail($"network {created.NetworkName} has just been removed: create it again");
            return;
        }

        ConnectEndpoint request = new(created.Endpoint, _container.Id, nat, view.Revision);
        Ask<GatewayStatus>(mesh.Gateway, request, status => Announce(created, () =>
            Answer(created, joined with { HasEgressInterface = InterfaceIn(status) is { } own && IsUsed(own, view) })));
    }

    /// <summary>Only a container's first such network gets the route: Docker would not start it with two.</summary>
    private bool IsFirst(MeshView view, NetworkId joined, Func<NetworkRecord, bool> isOfThatKind) => _container.Id.Length > 0 && !view.Networks.Values.Any(network =>
        network.Id != joined
        && isOfThatKind(network.Record)
        && network.Endpoints.Values.Any(endpoint => endpoint.Owner == view.Self && endpoint.Record.ContainerId == _container.Id));

    /// <summary>Waits for docker_gwbridge, which Docker uses right after the reply, unless MeshNet provides egress.</summary>
    private void Answer(EndpointBound created, LinkReady prepared, ValueArray<IPNetwork> multicast, IPAddress? gateway)
    {
        SandboxJoined joined = new(prepared.InterfaceName, _options.OwnGateway)
        {
            Multicast = multicast,
            OtherSubnets = prepared.OtherSubnets,
            Ipv6Gateway = gateway,
        };
        if (_options.OwnGateway)
        {
            FindEgress(exists => Answer(created, joined with { HasEgressInterface = exists }));
        }
        else
        {
            Ask<Acknowledged>(mesh.Gateway, AwaitEngineGateway.Instance, _ => Answer(created, joined), _ => Answer(created, joined));
        }
    }

    /// <summary>The gateway's status may still show the lease of a restarting container's former run, but the mesh has deleted that run's endpoints.</summary>
    private void FindEgress(Action<bool> then) => Ask<GatewayStatus>(mesh.Gateway, new GetGatewayStatus(), status =>
    {
        if (InterfaceIn(status) is { } lease)
        {
            Ask<MeshView>(mesh.Mesh, GetMeshView.Instance, view => then(IsUsed(lease, view)));
        }
        else
        {
            then(false);
        }
    },
    _ => then(false));

    private GatewayLease? InterfaceIn(GatewayStatus status) =>
        status.Leases.FirstOrDefault(lease => lease.ContainerId == _container.Id && lease.Kind is InterfaceLease);

    private static bool IsUsed(GatewayLease lease, MeshView view) =>
        view.Networks.Values.Any(network => lease.Users.Any(network.Endpoints.ContainsKey));

    private void Answer(EndpointBound created, SandboxJoined joined)
    {
        if ((_container.Id.Length > 0 ? _container.Id : _container.IdInFiles) is { Length: > 0 } id)
        {
            CorrectHosts(id, created.AddressText);
        }

        caller.Tell(joined);
        _log.Info(
            "endpoint {0}: container {1} has {2} in network {3}",
            created.Endpoint.ToShortString(), new About(null, created.NetworkName, _container.Name).Says(_container.Name), created.AddressText, created.Network.ToShortString());
        if (joined.OwnGateway)
        {
            Context.Parent.Tell(new SandboxWithoutGateway(join, created.AddressText));
        }

        Finish();
    }

    private async Task<ContainerFound> LookUpAsync()
    {
        EngineNetwork? network = await engine.InspectNetworkAsync(join.EngineNetworkId, CancellationToken.None);
        EngineAttachment? attachment = network?.Attachments.FirstOrDefault(attachment => attachment.EndpointId == join.EngineEndpointId);
        if (attachment is null)
        {
            return ContainerFound.None with { Failure = "Docker does not list it" };
        }

        bool needsLabels = !mesh.JoinHooks.IsEmpty || ComposeNames.MayBeGenerated(attachment.ContainerName);
        EngineContainer? container = attachment.ContainerId.Length == 0 || needsLabels
            ? await engine.FindContainerNamedAsync(attachment.ContainerName, CancellationToken.None)
            : null;
        string id = attachment.ContainerId.Length != 0 ? attachment.ContainerId : container?.Id ?? "";
        return new(attachment.ContainerName, id, [.. network!.Attachments.Select(listed => EndpointId.Parse(listed.EndpointId))])
        {
            IsNameGenerated = EndpointNames.IsGenerated(attachment.ContainerName, container?.Labels ?? ImmutableSortedDictionary<string, string>.Empty),
            Labels = container?.Labels,
            Networks = await StartingNetworks.FindAsync(engine, container, network),
            Allow = container is null
                ? null
                : EffectiveLabels.PolicyOf(container.Labels, NetworkPolicy.IsClosed(network.Options, network.Labels)),
            Unpublished = network.Internal && await CannotPublishAsync(id) ? network.Name : null,
        };
    }

    /// <summary>
    /// Any of a container's networks can publish its ports, so they are lost only if it has no other network.
    /// </summary>
    private async Task<bool> CannotPublishAsync(string containerId) =>
        !join.Ports.IsEmpty
        && containerId.Length > 0
        && await engine.FindContainerAsync(containerId, CancellationToken.None) is { NetworkCount: 1 };

    private sealed record Evaluated(bool IsLabelled);

    /// <param name="Listed">The endpoints that the engine has on the network.</param>
    private sealed record ContainerFound(string Name, string Id, ImmutableSortedSet<EndpointId> Listed)
    {
        public static readonly ContainerFound None = new("", "", []);

        public string Failure { get; init; } = "";

        /// <summary>The id by Docker's files, if its API has not told it.</summary>
        public string IdInFiles { get; init; } = "";

        public ImmutableSortedDictionary<string, string>? Labels { get; init; }

        public bool IsNameGenerated { get; init; }

        public StartingNetworks? Networks { get; init; }

        public ImmutableArray<AllowRule>? Allow { get; init; }

        /// <summary>The container's only network, if that is internal and so cannot publish its ports.</summary>
        public string? Unpublished { get; init; }
    }
}
