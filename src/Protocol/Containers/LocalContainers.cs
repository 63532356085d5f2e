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

    /// <summary>Of all of the engine's containers, running or not, by id; null until they have been listed.</summary>
    public ImmutableSortedDictionary<string, RunHistory>? Histories { get; init; }

    public EngineDns Dns { get; init; } = EngineDns.None;

    /// <inheritdoc cref="InspectedContainers.IsComplete"/>
    public bool IsInspected { get; init; }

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

    public bool IsSameAs(LocalContainers other) =>
        All.SequenceEqual(other.All)
        && Unattached.SequenceEqual(other.Unattached)
        && Sandboxes.Values.SequenceEqual(other.Sandboxes.Values)
        && (Dns, Histories, IsInspected) == (other.Dns, other.Histories, other.IsInspected);
}
