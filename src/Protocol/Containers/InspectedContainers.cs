namespace MeshNet.Protocol.Containers;

/// <summary>On the event stream, after each change and each listing: all that the inspector knows.</summary>
/// <param name="Running">By id. Each inspection gives a new object, so references tell what has changed.</param>
/// <param name="Networks">The engine's networks of all drivers, by id.</param>
public sealed record InspectedContainers(
    EngineDescription Engine,
    ImmutableSortedDictionary<string, EngineContainerDetails> Running,
    ImmutableSortedDictionary<string, EngineNetwork> Networks)
{
    public static readonly InspectedContainers None = new(
        new("", ""),
        ImmutableSortedDictionary.Create<string, EngineContainerDetails>(StringComparer.Ordinal),
        ImmutableSortedDictionary.Create<string, EngineNetwork>(StringComparer.Ordinal));

    /// <summary>The engine is connected, and every container of its first listing has had an inspection.</summary>
    public bool IsComplete { get; init; }

    /// <summary>The engine has been unreachable since this was last complete.</summary>
    public bool IsStale { get; init; }

    /// <summary>The ids of the containers that have changed, or whose network was inspected only after them.</summary>
    public IEnumerable<string> ChangedSince(InspectedContainers former)
    {
        IEnumerable<string> onNewNetwork =
            from container in Networks == former.Networks ? [] : Running.Values
            from endpoint in container.Endpoints
            where Networks.ContainsKey(endpoint.NetworkId) && !former.Networks.ContainsKey(endpoint.NetworkId)
            select container.Id;
        return Running.KeysChangedSince(former.Running, ReferenceEquals).Union(onNewNetwork);
    }
}
