namespace MeshNet.Protocol.Policy;

/// <summary>What this host's rules have refused, and what its watched containers have been allowed.</summary>
public sealed class ConnectionHistory
{
    /// <limit of="Hosts" beyond="refusals go first, then the oldest, and `policy suggest` warns">
    /// Recorded connections, one for each container, peer and port
    /// </limit>
    public const int RecordsMax = 4096;

    /// <limit of="Containers" beyond="the oldest go, and `policy suggest` warns">
    /// Recorded connections of a container that were allowed, and as many that were refused
    /// </limit>
    public const int RecordsPerContainerMax = 512;

    /// <summary>How long a refusal is listed after its last packet.</summary>
    public static readonly TimeSpan RefusalLifetime = TimeSpan.FromHours(1);

    /// <summary>Long enough for a weekly job.</summary>
    public static readonly TimeSpan WatchedLifetime = TimeSpan.FromDays(8);

    private readonly SortedDictionary<string, ConnectionRecord> _records = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _saved = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _changed = new(StringComparer.Ordinal);

    public IReadOnlyCollection<ConnectionRecord> All => _records.Values;

    /// <summary>What differs from the store, by key. A record that is gone is null.</summary>
    public IEnumerable<(string Key, ConnectionRecord? Record)> Unsaved =>
        _changed.Select(key => (key, _records.GetValueOrDefault(key)));

    public void MarkSaved()
    {
        _saved.ExceptWith(_changed);
        _saved.UnionWith(_changed.Where(_records.ContainsKey));
        _changed.Clear();
    }

    public void Add(IEnumerable<ConnectionRecord> counted)
    {
        // A restarted daemon has not seen the lookup of an address that a container still uses.
        ILookup<(ConnectionOwner, string), ImmutableArray<string>> known =
            All.Where(one => !one.Names.IsEmpty).ToLookup(one => (one.Owner, one.Peer), one => one.Names);
        foreach (ConnectionRecord one in counted)
        {
            ConnectionRecord named = one.Names.IsEmpty
                ? one with { Names = known[(one.Owner, one.Peer)].FirstOrDefault([]) }
                : one;
            string key = named.Key;
            ConnectionRecord? former = _records.GetValueOrDefault(key);
            bool goesOn = IsAllowed(one) || one.Last - former?.Last < RefusalLifetime;
            _records[key] = goesOn ? named with { Count = one.Count + (former?.Count ?? 0) } : named;
            _changed.Add(key);
        }

        Remove(All.OrderByDescending(one => (one.Last, one.Count))
            .GroupBy(one => (one.Owner.Name, IsAllowed(one), one.IsWatchTime))
            .SelectMany(same => same.Skip(RecordsPerContainerMax)));
        Remove(All.OrderByDescending(one => (IsAllowed(one), one.Last)).Skip(RecordsMax));
    }

    /// <summary>An allowed connection stays while its container is watched, however rare it is.</summary>
    public void Expire(DateTimeOffset now)
    {
        ILookup<(string, string), ConnectionRecord> watched =
            All.Where(one => one.IsWatchTime && !IsOld(one)).ToLookup(one => (one.Owner.Name, one.Owner.Networks));
        Remove(All.Where(IsOld)
            .Where(one => !IsAllowed(one) || !watched.Contains((one.Owner.Name, one.Owner.Networks))));

        bool IsOld(ConnectionRecord one) => now - one.Last > (one.Owner.IsWatched ? WatchedLifetime : RefusalLifetime);
    }

    private static bool IsAllowed(ConnectionRecord record) => record.Outcome == ConnectionOutcome.Allowed;

    private void Remove(IEnumerable<ConnectionRecord> records)
    {
        string[] keys = [.. records.Select(one => one.Key)];
        Array.ForEach(keys, key => _records.Remove(key));
        _changed.ExceptWith(keys);
        _changed.UnionWith(keys.Where(_saved.Contains));
    }
}
