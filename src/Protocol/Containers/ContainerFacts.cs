using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Protocol.Containers;

/// <summary>
/// All that a <see cref="LocalContainer"/> is derived from. To compare it costs far less than to derive that again for
/// every container of the host in each pass.
/// </summary>
/// <param name="Awaited">The rules that it may have while its labels are not known.</param>
internal sealed record ContainerFacts(
    string Id, string Name, ValueArray<EndpointFacts> Endpoints, ContainerPhase Phase, RuleKinds Awaited)
{
    private const string DefaultBridge = "bridge";

    public required AccessLabels? Access { get; init; }

    public required string? Service { get; init; }

    public required int? ProcessId { get; init; }

    public required SandboxLinks? Links { get; init; }

    /// <inheritdoc cref="TrackedContainer.IsForeign"/>
    public required bool IsForeign { get; init; }

    /// <summary>It is starting, and may be about to join a network with a list.</summary>
    public required bool MayJoinMesh { get; init; }

    public required EngineContainer? Row { get; init; }

    public required EngineContainerDetails? Details { get; init; }

    /// <inheritdoc cref="InspectedContainers.Networks"/>
    public required ImmutableSortedDictionary<string, EngineNetwork> EngineNetworks { get; init; }

    public LocalContainer Describe() => (Endpoints.IsEmpty ? DescribeUnattached() : DescribeAttached()) with
    {
        Phase = Phase,
        ProcessId = ProcessId,
        Links = Links,
        Details = Details,
        ForeignGateways = [.. Details?.Endpoints.SelectMany(ForeignGatewaysOf) ?? []],
    };

    private LocalContainer DescribeAttached() =>
        new(Id, Name, [.. Endpoints.Select(one => one.View.Id)], [.. Endpoints.Select(one => one.Network)])
        {
            Service = Service ?? WatchLabel.ServiceOf(Endpoints[0].View),
            Labels = Access,
            NetworkLists = [.. from one in Endpoints where one.List is not null select (one.Network.Name, one.List)],
            Routed = [.. Endpoints.Select(one => one.Routed).OfType<RoutedEndpoint>()],
            IsUnidentified = Awaited.HasFlag(RuleKinds.List),
            AwaitsOutsideRules = Awaited.HasFlag(RuleKinds.Outside),
            IsNew = Endpoints.All(one => one.HasJoined),
        };

    private LocalContainer DescribeUnattached()
    {
        AccessLabels? labels = Access is null ? null : Access with { IsWatched = false };
        labels ??= IsForeign ? new(Egress: null, IsWatched: false, Project: "") : null;
        bool isUnknown = MayJoinMesh || (labels is null && Awaited.HasFlag(RuleKinds.List));
        return new(Id, Name, [LocalContainers.StandInOf(Id)], [])
        {
            Labels = isUnknown ? null : labels,
            IsUnidentified = isUnknown,
            AwaitsOutsideRules = labels is null ? Awaited.HasFlag(RuleKinds.Outside) : labels.Outside is not null,
            LacksResolver = Row?.References is [{ NetworkName: DefaultBridge }],
        };
    }

    /// <summary>The gateways of an endpoint's network, if that is not the mesh's and leads outside.</summary>
    private IEnumerable<IPAddress> ForeignGatewaysOf(EngineEndpoint endpoint) =>
        EngineNetworks.GetValueOrDefault(endpoint.NetworkId) is { Internal: false, Driver: not EngineNames.Driver } one
            ? one.Gateways.Where(gateway => IPAddress.IsValid(gateway)).Select(IPAddress.Parse)
            : [];
}

/// <param name="List">The network's egress list.</param>
/// <param name="HasJoined">It has joined its namespace under this daemon.</param>
internal sealed record EndpointFacts(
    NetworkId NetworkId, NetworkRecord Network, EgressList? List, EndpointView View, bool HasJoined)
{
    /// <summary>Null unless its network is routed.</summary>
    public RoutedEndpoint? Routed =>
        Network.DriverOptions.IsRouted ? new(NetworkId, View.Mac, [.. Network.AddressesOf(View.Address)]) : null;
}
