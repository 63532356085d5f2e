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
    : ConnectionRequestActor(mesh, options.Timeout)
{
    private readonly PluginOptions _options = options;
    private ContainerFound _container = ContainerFound.None;
    private EndpointBound _created = null!;

    protected override IEnumerable<Step> Steps()
    {
        yield return Sequence(FindContainer());
        yield return Sequence(Register());
        yield return AskHooks();
        PrepareLink request = new(_created.Network, new(_created.Endpoint, _created.Address, _created.Mac));
        yield return Ask(Mesh.Driver, request, out Answer<LinkReady> prepared);
        yield return ReadView();
        LinkReady link = prepared.Value;
        SandboxJoined joined = new(link.InterfaceName, _options.OwnGateway && !link.HasNatGateway)
        {
            Multicast = _container.Networks?.MulticastOn(_created.Network, View) ?? [],
            OtherSubnets = link.OtherSubnets,
            Nat = link.HasNatGateway ? NatEndpoint.Of(View, _created, join.IsIpv6Off) : null,
            Ipv6Gateway = TakesIpv6Route(link) ? link.Ipv6Gateway : null,
        };
        Answer<GatewayStatus>? gateway = null;
        if (joined.Nat is { } nat)
        {
            ConnectEndpoint connection = new(_created.Endpoint, _container.Id, nat, View.Revision);
            yield return Ask(Mesh.Gateway, connection, out gateway);
            yield return AskHooks();
        }
        else if (link.HasNatGateway)
        {
            yield return Abort($"network {_created.NetworkName} has just been removed: create it again");
        }
        else if (joined.OwnGateway)
        {
            yield return TryAsk(Mesh.Gateway, new GetGatewayStatus(), out gateway);
            yield return ReadView();
        }
        else
        {
            // Docker uses docker_gwbridge right after the reply.
            yield return TryAsk<Acknowledged>(Mesh.Gateway, AwaitEngineGateway.Instance, out _);
        }

        Reply(joined with { HasEgressInterface = gateway is { Error: null } && HasEgressInterface(gateway.Value) });
    }

    protected override ContainerJoining Joining() => new(
        View,
        [_created.Endpoint],
        new(join.SandboxPath, EngineResolver: true, ResolverFile: null),
        _container.Labels,
        _options.OwnGateway || NatEndpoint.Of(View, _created) is not null);

    protected override void Fail(string reason)
    {
        caller.Tell(new Refused(reason, RefusalCode.StepFailed));
        Finish();
    }

    /// <summary>Docker holds the container's lock, so only list calls work. The start event has the name too.</summary>
    private IEnumerable<Step> FindContainer()
    {
        yield return TryAwait("the engine", LookUpAsync(), out Answer<ContainerFound> lookUp, _options.LookUp);
        ContainerFound found = lookUp.Error is null ? lookUp.Value : ContainerFound.None;

        // A timeout is usual at a boot.
        if (!HasTimedOut && (lookUp.Error ?? found.Failure) is { Length: > 0 } failure)
        {
            Log.Warning("endpoint {0}: its container is not known yet: {1}", join.Endpoint.ToShortString(), failure);
        }

        _container = found.Id.Length > 0 ? found : ReadFiles(found);
        if (found.Unpublished is { } network)
        {
            string what = $"-p (ports) of container {found.Name}, because it is internal: "
                + "also connect the container to a network that is not";
            Context.System.EventStream.Publish(new Notice(DockerProblems.Ignored.Raise(network, (network, what))));
        }
    }

    private IEnumerable<Step> Register()
    {
        JoinEndpoint request = new(join.Endpoint, _container.Name, _container.Id)
        {
            IsNameGenerated = _container.IsNameGenerated,
            Allow = _container.Allow,
        };
        yield return TryAsk(Mesh.Mesh, request, out Answer<EndpointBound> created);
        if (created.Error is { } refusal)
        {
            yield return Sequence(DeleteStaleEndpoint(refusal));
            yield return Ask(Mesh.Mesh, request, out created);
        }

        _created = created.Value;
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
            Log.Warning("endpoint {0}: multicast will work late: {1}", join.Endpoint.ToShortString(), failure.Message);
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

    /// <summary>
    /// The name may belong to a stale local endpoint, whose container stopped while the plugin was down. Docker lists all of its endpoints, so an unlisted one is deleted
    /// now instead of at the next reconcile.
    /// </summary>
    private IEnumerable<Step> DeleteStaleEndpoint(string refusal)
    {
        yield return ReadView();
        NetworkView? network = View.Networks.GetValueOrDefault(View.Bindings.GetValueOrDefault(join.EngineNetworkId));
        if (network?.Endpoints.Values.FirstOrDefault(endpoint => IsUnlisted(View, endpoint)) is not { } stale)
        {
            yield return Abort(refusal);
            yield break;
        }

        yield return TryAwait("the engine", IsLabelledAsync(stale), out Answer<bool> isLabelled);
        if (isLabelled.Error is not null || isLabelled.Value)
        {
            yield return Abort(refusal);
        }

        Mesh.Driver.Tell(new RemoveLink(network.Id, stale.Id), ActorRefs.NoSender);
        yield return Ask<Acknowledged>(Mesh.Mesh, new DeleteEndpoint(stale.Id), out _);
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

    /// <summary>Only a container's first routed network gives it one: Docker would not start it with two.</summary>
    private bool TakesIpv6Route(LinkReady link)
    {
        if (link.HasNatGateway || _options.HasIpv6Egress || join.IsIpv6Off || _container.Id.Length == 0)
        {
            return false;
        }

        IEnumerable<EndpointView> others =
            from network in link.Ipv6Gateway is null ? [] : View.Networks.Values
            where network.Id != _created.Network && network.Record is { Ipv6: not null, DriverOptions.IsRouted: true }
            from endpoint in network.Endpoints.Values
            select endpoint;
        return !others.Any(endpoint => endpoint.Owner == View.Self && endpoint.Record.ContainerId == _container.Id);
    }

    /// <summary>The gateway may still have the lease of a former run, but the mesh has deleted its endpoints.</summary>
    private bool HasEgressInterface(GatewayStatus status) =>
        status.Leases.FirstOrDefault(one => one.ContainerId == _container.Id && one.Kind is InterfaceLease) is { } lease
        && View.Networks.Values.Any(network => lease.Users.Any(network.Endpoints.ContainsKey));

    private void Reply(SandboxJoined joined)
    {
        if ((_container.Id.Length > 0 ? _container.Id : _container.IdInFiles) is { Length: > 0 } id)
        {
            CorrectHosts(id, _created.AddressText);
        }

        caller.Tell(joined);
        LogAddress(_created, _container.Name);
        if (joined.OwnGateway)
        {
            Context.Parent.Tell(new SandboxWithoutGateway(join, _created.AddressText));
        }
    }

    private async Task<ContainerFound> LookUpAsync()
    {
        EngineNetwork? network = await engine.InspectNetworkAsync(join.EngineNetworkId, CancellationToken.None);
        EngineAttachment? attachment = network?.Attachments.FirstOrDefault(attachment => attachment.EndpointId == join.EngineEndpointId);
        if (attachment is null)
        {
            return ContainerFound.None with { Failure = "Docker does not list it" };
        }

        bool needsLabels = !Mesh.JoinHooks.IsEmpty || ComposeNames.MayBeGenerated(attachment.ContainerName);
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
