using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Protocol.Containers;

/// <param name="Id">Empty while it is not known.</param>
/// <param name="Networks">That of each endpoint, in the order of their names.</param>
public sealed record LocalContainer(
    string Id, string Name, ValueArray<EndpointId> Endpoints, ValueArray<NetworkRecord> Networks)
{
    public ContainerPhase Phase { get; init; } = new ContainerPhase.Running();

    public string Service { get; init; } = Name;

    /// <summary>Null while they are not known.</summary>
    public AccessLabels? Labels { get; init; }

    /// <summary>The egress lists of its networks.</summary>
    public ValueArray<(string Network, EgressList List)> NetworkLists { get; init; } = [];

    /// <summary>Its endpoints on routed networks.</summary>
    public ValueArray<RoutedEndpoint> Routed { get; init; } = [];

    /// <summary>Docker has not told the container's labels, and one of them may be an egress list.</summary>
    public bool IsUnidentified { get; init; }

    /// <summary>It joined all of its networks under this daemon, so no earlier one has written rules for it.</summary>
    public bool IsNew { get; init; }

    /// <summary>Null until the first search has ended; 0 if that found none.</summary>
    public int? ProcessId { get; init; }

    /// <summary>Its links on the host and its gateway addresses; null while its namespace cannot be read.</summary>
    public SandboxLinks? Links { get; init; }

    /// <summary>Docker's last inspection; null until there is one, and after the container's exit.</summary>
    public EngineContainerDetails? Details { get; init; }

    /// <summary>The gateways of its networks that are not the mesh's, and lead outside.</summary>
    public ValueArray<IPAddress> ForeignGateways { get; init; }

    /// <summary>It is only on Docker's default bridge, where it asks its DNS servers directly.</summary>
    public bool LacksResolver { get; init; }

    public bool HasExited => Phase is ContainerPhase.Exited;

    /// <summary>It may be about to get a link on a gateway bridge.</summary>
    public bool IsJoining => Phase is ContainerPhase.Joining or ContainerPhase.Starting { IsJoining: true };

    /// <summary>The smallest <c>mtu</c> option of its networks with outbound traffic; null if none has one.</summary>
    public int? EgressMtu => Networks.Where(one => one is { Mtu: > 0, Internal: false }).Min(one => (int?)one.Mtu);

    public bool IsWatched => Labels is { IsWatched: true };

    public bool MayHaveList => Labels?.Egress is not null || !NetworkLists.IsEmpty || IsUnidentified;

    /// <summary>Its labels are not known, and may have an allow rule with an address.</summary>
    public bool AwaitsOutsideRules { get; init; }

    /// <summary>It may accept only some clients from outside the mesh.</summary>
    public bool MayGuardPorts => Labels is null ? AwaitsOutsideRules : Labels.Outside is not null;

    /// <summary>Its links on the host need rules from the first packet on.</summary>
    public bool NeedsRules => MayHaveList || IsWatched || MayGuardPorts;

    /// <summary>The gateway bridges' new links must be closed until this container's is found.</summary>
    public bool HoldsNewLinks => IsJoining && NeedsRules;

    /// <summary>A previous daemon may have begun to hold new links for it.</summary>
    public bool MayBeAwaited => !HasExited
        && Networks.Any(network => !network.Internal)
        && (Labels is null || (NeedsRules && Links is not { HasGateway: true }));

    /// <summary>
    /// Its rules must also close the interfaces that are not known yet, from inside its namespace. A start with only
    /// mesh networks needs no such gate, whose drops a program would see as errors.
    /// </summary>
    public bool NeedsGate => Phase switch
    {
        ContainerPhase.Starting => true,
        ContainerPhase.Running => Labels is not null,
        ContainerPhase.Joining or ContainerPhase.Exited => false,
    };

    /// <summary>It is certain to have no egress list.</summary>
    public bool HasNoList => !MayHaveList && Labels is not null && Phase is not ContainerPhase.Starting;

    /// <summary>Its rules cannot be written yet, for lack of its labels or links.</summary>
    public bool AwaitsRules => Phase switch
    {
        ContainerPhase.Starting when Links is { Links.IsEmpty: true } => true,
        ContainerPhase.Starting or ContainerPhase.Joining or ContainerPhase.Running =>
            NeedsRules && (Labels is null || IsJoining || (Links is null && ProcessId != 0)),
        ContainerPhase.Exited => false,
    };

    /// <summary>It should have a namespace, but none can be found.</summary>
    public bool LacksNamespace => Id.Length > 0 && Links is null && !IsJoining && !HasExited;

    /// <summary>Null during a start: Docker may choose other ports each time, so no former inspection counts.</summary>
    public ValueArray<EnginePort>? ListedPorts => Phase switch
    {
        ContainerPhase.Starting or ContainerPhase.Joining => null,
        ContainerPhase.Running or ContainerPhase.Exited => Details?.ListedPorts,
    };

    /// <summary>Without its own label, a connection must be on the lists of its image and all its networks.</summary>
    public EgressList Egress => Labels is { Egress: { } own, IsEgressInherited: false }
        ? own
        : NetworkLists.Select(one => one.List)
            .Concat(Labels?.Egress is { } inherited ? [inherited] : [])
            .Distinct()
            .DefaultIfEmpty(EgressList.None)
            .Aggregate((both, next) => both.Intersect(next));

    public ConnectionOwner AsOwner => new(Name, Service, string.Join(',', Networks.Select(one => one.Name)), IsWatched)
    {
        ExitList = IsWatched && Egress.Rules.Any(rule => rule.Exits.Length > 0) ? $"{Egress}" : "",
        Project = Labels?.Project ?? "",
    };
}

public sealed record RoutedEndpoint(NetworkId Network, MacAddress Mac, ValueArray<IPAddress> Addresses);
