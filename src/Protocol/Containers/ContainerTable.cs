namespace MeshNet.Protocol.Containers;

/// <summary>
/// The engine's containers, running or not, merged from listings, events and lookups that may arrive in any order. The Docker actor keeps the table, and sends
/// each version to the actors that read it. Times are on the monotonic clock.
/// </summary>
public sealed record ContainerTable
{
    public static readonly ContainerTable Empty = new();

    private enum ChangeState
    {
        AwaitsLookup,
        LookedUp,
        Removed,
    }

    public ImmutableSortedDictionary<string, EngineContainer> ById { get; private init; } = ImmutableSortedDictionary.Create<string, EngineContainer>(StringComparer.Ordinal);

    /// <summary>When containers were created, renamed, removed or looked up. An earlier listing is stale.</summary>
    private ImmutableSortedDictionary<string, Change> Changes { get; init; } = ImmutableSortedDictionary.Create<string, Change>(StringComparer.Ordinal);

    private TimeSpan? ListingBegan { get; init; }

    public bool IsListed => ListingBegan is not null;

    /// <summary>False if the engine is known to have no such container.</summary>
    public bool MayHave(string id) => !IsListed || ById.ContainsKey(id);

    public bool AwaitsLookup(string id) => Changes.GetValueOrDefault(id) is { State: ChangeState.AwaitsLookup };

    /// <summary>Null for an unknown container, and for a renamed one until its new name has been looked up.</summary>
    public EngineContainer? FindCurrent(string id) => AwaitsLookup(id) ? null : ById.GetValueOrDefault(id);

    public ContainerTable CreatedOrRenamed(string id, TimeSpan now) => this with { Changes = Changes.SetItem(id, new(now, ChangeState.AwaitsLookup)) };

    public ContainerTable Removed(string id, TimeSpan now) => this with { ById = ById.Remove(id), Changes = Changes.SetItem(id, new(now, ChangeState.Removed)) };

    public ContainerTable Listed(IEnumerable<EngineContainer> containers, TimeSpan began)
    {
        ImmutableSortedDictionary<string, Change> missed = Changes.RemoveRange(Changes.Keys.Where(id => Changes[id].At < began));
        IEnumerable<EngineContainer> rows = containers.Where(row => missed.GetValueOrDefault(row.Id) is null or { State: ChangeState.AwaitsLookup })
            .Concat(ById.Values.Where(row => missed.ContainsKey(row.Id)));
        return new() { ById = Empty.ById.SetItems(rows.Select(row => KeyValuePair.Create(row.Id, row))), Changes = missed, ListingBegan = began };
    }

    /// <param name="container">Null if the engine has none with this id.</param>
    public ContainerTable LookedUp(string id, EngineContainer? container, TimeSpan began)
    {
        Change? change = Changes.GetValueOrDefault(id);
        // A stale result could bring back a removed container, which would pin its networks until the next listing.
        if (began < ListingBegan || change is { State: ChangeState.Removed })
        {
            return this;
        }

        return this with
        {
            ById = container is null ? ById.Remove(id) : ById.SetItem(id, container),
            Changes = change?.At > began ? Changes : Changes.SetItem(id, new(began, ChangeState.LookedUp)),
        };
    }

    private sealed record Change(TimeSpan At, ChangeState State);
}
