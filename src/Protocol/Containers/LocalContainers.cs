using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Policy;

namespace MeshNet.Protocol.Containers;

/// <summary>
/// This host's containers on mesh networks. It is published on the event stream after
/// each change, and before later join hooks are asked. A container that has not changed is the same object as before.
/// </summary>
public sealed record LocalContainers(ImmutableArray<LocalContainer> All)
{
    public static readonly LocalContainers None = new([]);

    /// <summary>The namespace of each endpoint that has joined one.</summary>
    public ImmutableSortedDictionary<EndpointId, EndpointSandbox> Sandboxes { get; init; } =
        ImmutableSortedDictionary<EndpointId, EndpointSandbox>.Empty;

    /// <summary>The running containers without a mesh network that have an egress list, or had one before.</summary>
    public ImmutableArray<LocalContainer> Unattached { get; init; } = [];

    /// <summary>DNS and egress lists know containers by their endpoints, so an unattached one gets this id.</summary>
    public static EndpointId StandInOf(string containerId) => LabelEndpoint.Of(containerId, networkName: "");

    public LocalContainers WithUnattached() => this with { All = [.. All, .. Unattached] };

    /// <summary>The containers that only one of the two has. One that has changed is there in both versions.</summary>
    public ImmutableArray<LocalContainer> ChangedSince(LocalContainers former) =>
    [
        .. former.All.Except<LocalContainer>(All, ReferenceEqualityComparer.Instance),
        .. All.Except<LocalContainer>(former.All, ReferenceEqualityComparer.Instance),
    ];

    public LocalContainer? With(EndpointId endpoint) => All.FirstOrDefault(one => one.Endpoints.Contains(endpoint));

    /// <returns>Null while it is not known; 0 if the container has none.</returns>
    public int? ProcessOf(string id) => All.FirstOrDefault(one => one.Id == id) switch
    {
        { HasExited: true } => 0,
        var container => container?.ProcessId,
    };
}

/// <param name="Id">Empty while it is not known.</param>
/// <param name="Networks">That of each endpoint, in the order of their names.</param>
public sealed record LocalContainer(
    string Id, string Name, ImmutableArray<EndpointId> Endpoints, ImmutableArray<NetworkRecord> Networks)
{
    public string Service { get; init; } = Name;

    /// <summary>Null while they are not known.</summary>
    public AccessLabels? Labels { get; init; }

    /// <summary>The egress lists of its networks.</summary>
    public ImmutableArray<(string Network, EgressList List)> NetworkLists { get; init; } = [];

    /// <summary>Its endpoints on routed networks.</summary>
    public ImmutableArray<RoutedEndpoint> Routed { get; init; } = [];

    /// <summary>Docker has not told the container's labels, and one of them may be an egress list.</summary>
    public bool IsUnidentified { get; init; }

    /// <summary>It joined all of its networks under this daemon, so no earlier one has written rules for it.</summary>
    public bool IsNew { get; init; }

    /// <summary>Null until the first search has ended; 0 if that found none.</summary>
    public int? ProcessId { get; init; }

    /// <summary>Its links on the host and its gateway addresses; null while its namespace cannot be read.</summary>
    public SandboxLinks? Links { get; init; }

    /// <summary>It may be about to get a link on a gateway bridge.</summary>
    public bool IsStarting { get; init; }

    /// <summary>Docker is starting it, and may add interfaces that no join announces.</summary>
    public bool IsSettling { get; init; }

    /// <summary>It is only on Docker's default bridge, where it asks its DNS servers directly.</summary>
    public bool LacksResolver { get; init; }

    public bool HasExited { get; init; }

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

public sealed record RoutedEndpoint(NetworkId Network, MacAddress Mac, ImmutableArray<IPAddress> Addresses);

/// <summary>The labels that concern a container's connections.</summary>
public sealed record AccessLabels(EgressList? Egress, bool IsWatched, string Project)
{
    public string? Allow { get; init; }

    /// <summary>Null if it accepts every client from outside the mesh.</summary>
    public OutsideRules? Outside { get; init; }

    /// <summary>The key that was taken for a misspelt <c>meshnet.egress</c>, if any.</summary>
    public string? MisspeltEgress { get; init; }

    /// <summary>The list is the image's, so it narrows those of the networks instead of replacing them.</summary>
    public bool IsEgressInherited { get; init; }

    public static OutsideRules? OutsideOf(ImmutableSortedDictionary<string, string> labels) =>
        labels.GetValueOrDefault(EngineNames.AllowLabel) is { } text
            ? OutsideRules.Of(AllowLabel.Read(text).Rules)
            : null;

    public static AccessLabels Of(ImmutableSortedDictionary<string, string> labels)
    {
        bool isInherited = EffectiveLabels.IsInherited(labels, EgressList.Label);
        EgressList? list = labels.TryGetValue(EgressList.Label, out string? text) ? EgressList.Parse(text) : null;
        if (isInherited && list is not null)
        {
            // An exit host leads to places that the container could not reach without the label.
            list = list with { Rules = [.. list.Rules.Where(rule => rule.Exits.Length == 0)] };
        }

        return new(list, WatchLabel.Read(labels) == true, labels.GetValueOrDefault(ComposeNames.ProjectLabel, ""))
        {
            Allow = labels.GetValueOrDefault(EngineNames.AllowLabel),
            Outside = OutsideOf(labels),
            MisspeltEgress = labels.GetValueOrDefault(EffectiveLabels.Misspelt + EgressList.Label),
            IsEgressInherited = isInherited,
        };
    }
}
