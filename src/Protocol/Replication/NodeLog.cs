namespace MeshNet.Protocol.Replication;

/// <summary>One node's log: the newest entry under each key, by version. A replica is complete up to its watermark.</summary>
public sealed class NodeLog(NodeId owner)
{
    private static readonly SharedDictionary<RecordKey, LogEntry> s_none = new(entry => entry.Key);
    private static readonly SharedDictionary<LogVersion, LogEntry> s_nothing = new(entry => entry.Version);

    private SharedDictionary<RecordKey, LogEntry> _entries = s_none;

    /// <summary>The same entries, the oldest first.</summary>
    private SharedDictionary<LogVersion, LogEntry> _byVersion = s_nothing;

    public NodeId Owner { get; } = owner;

    /// <summary>Everything up to here is held.</summary>
    public LogVersion Watermark { get; private set; }

    /// <summary>Tombstones up to here are collected: a replica with less cannot be brought forward by deltas (R8).</summary>
    public LogVersion Floor { get; private set; }

    public ulong Hash { get; private set; }

    public int Count => _entries.Count;

    /// <summary>Keys whose tombstones were collected since this list was last cleared: their rows can go from the disk.</summary>
    public List<RecordKey> Collected { get; } = [];

    /// <summary>Records that cannot be decoded, and why. They are replicated like any other, and count as absent for all else.</summary>
    public ImmutableSortedDictionary<RecordKey, string> Unreadable { get; private set; } = ImmutableSortedDictionary<RecordKey, string>.Empty;

    /// <summary>Live entries and tombstones as they are now, in the order of their keys.</summary>
    public IEnumerable<LogEntry> Entries => _entries.Values;

    public LogState State => new(Owner, Watermark, Hash);

    public byte[]? Value(RecordKey key) => Readable(Entry(key), Unreadable);

    public LogEntry? Entry(RecordKey key) => _entries.GetValueOrDefault(key);

    /// <summary>Live records of one kind as they are now, in the order of their keys.</summary>
    public IEnumerable<LogEntry> OfKind(RecordKind kind) =>
        _entries.From(new(kind, 0, 0)).TakeWhile(entry => entry.Key.Kind == kind).Where(IsLive);

    /// <summary>Those of them that are about one network.</summary>
    public IEnumerable<LogEntry> OfKind(RecordKind kind, NetworkId network) =>
        _entries.From(new(kind, network.Value, 0)).TakeWhile(entry => entry.Key.Kind == kind && entry.Key.NetworkId == network)
            .Where(IsLive);

    /// <summary>Whether an entry of this log is a record that can be read.</summary>
    public bool IsLive(LogEntry entry) => Readable(entry, Unreadable) is not null;

    /// <summary>Whether a tombstone is as old as this, or older.</summary>
    public bool HasTombstoneUpTo(LogVersion version) => TombstonesUpTo(version).Any();

    /// <summary>Puts one entry, with a version above all before it; owner and replicas both go by the order of versions.</summary>
    public RecordChange? Put(LogEntry entry)
    {
        LogEntry? old = Entry(entry.Key);
        ImmutableSortedDictionary<RecordKey, string> unreadable = Unreadable;
        Unreadable = entry.Value is not null && RecordCodec.FindDamage(entry.Key.Kind, entry.Value) is { } damage
            ? Unreadable.SetItem(entry.Key, damage)
            : Unreadable.Remove(entry.Key);
        if (old is not null)
        {
            Remove(old);
        }

        _entries = _entries.Put(entry);
        _byVersion = _byVersion.Put(entry);
        Hash ^= ContentHash.Of(entry);
        Watermark = entry.Version > Watermark ? entry.Version : Watermark;
        if (entry.Key.Kind == RecordKind.Head && IsLive(entry))
        {
            Collect(LogHead.Decode(entry.Value).Floor);
        }

        return ChangeOf(old, unreadable, entry);
    }

    public void AdvanceTo(LogVersion version) => Watermark = version > Watermark ? version : Watermark;

    /// <summary>Replaces the whole content and returns the changes.</summary>
    public IReadOnlyList<RecordChange> Replace(IEnumerable<LogEntry> entries, LogVersion watermark)
    {
        SharedDictionary<RecordKey, LogEntry> before = _entries;
        ImmutableSortedDictionary<RecordKey, string> unreadable = Unreadable;
        (_entries, _byVersion, Hash, Watermark, Unreadable) = (s_none, s_nothing, 0, watermark, Unreadable.Clear());
        foreach (LogEntry entry in entries.OrderBy(entry => entry.Version))
        {
            Put(entry);
        }

        return [.. _entries.ChangesSince(before).Select(change => ChangeOf(change.Old, unreadable, change.New)).OfType<RecordChange>()];
    }

    /// <summary>Whether a snapshot equals this log, by watermark and hash.</summary>
    public bool Is(IEnumerable<LogEntry> entries, LogVersion watermark)
    {
        ulong hash = 0;
        foreach (LogEntry entry in entries)
        {
            hash ^= ContentHash.Of(entry);
        }

        return watermark == Watermark && hash == Hash;
    }

    /// <summary>
    /// Orders two replicas by their newest entry that differs. After a disk rollback of the owner, the later one has
    /// more of the lost records. The hash decides between replicas with the same versions.
    /// </summary>
    public bool IsLaterThan(NodeLog other)
    {
        SortedSet<LogVersion> differing = [.. _byVersion.Keys];
        differing.SymmetricExceptWith(other._byVersion.Keys);
        return differing.Count == 0 ? Hash > other.Hash : _byVersion.ContainsKey(differing.Max);
    }

    /// <summary>The version of the newest entry from a start before this one; zero if there is none.</summary>
    public LogVersion NewestBefore(uint epoch) => _byVersion.Keys.LastOrDefault(version => version.Epoch < epoch);

    /// <summary>Whether this log has that version of a record, or has replaced or deleted it since.</summary>
    public bool Covers(RecordVersion record) => (Entry(record.Key)?.Version ?? Floor) >= record.Version;

    /// <summary>What a replica at <paramref name="above"/> lacks, in one piece when it must be a reset, else in pieces of about <paramref name="bytesMax"/>.</summary>
    public IEnumerable<LogDelta> DeltasAbove(LogVersion above, bool whole, int bytesMax, bool heedsFloor = true)
    {
        if (whole || (above < Floor && heedsFloor) || above == LogVersion.Zero)
        {
            yield return new(Owner, LogVersion.Zero, Watermark, Reset: true, [.. _byVersion.Values]);
            yield break;
        }

        LogVersion from = above;
        int bytes = 0;
        ImmutableArray<LogEntry>.Builder piece = ImmutableArray.CreateBuilder<LogEntry>();
        foreach (LogEntry entry in _byVersion.From(above.Next()))
        {
            if (piece.Count > 0 && bytes + entry.EncodedBytes > bytesMax)
            {
                LogVersion to = piece[^1].Version;
                yield return new(Owner, from, to, Reset: false, piece.ToImmutable());
                piece.Clear();
                bytes = 0;
                from = to;
            }

            piece.Add(entry);
            bytes += entry.EncodedBytes;
        }

        if (from < Watermark)
        {
            yield return new(Owner, from, Watermark, Reset: false, piece.ToImmutable());
        }
    }

    /// <summary>Null if nothing changed. A node's tombstone is a change even if its record was unknown here: donors must reclaim their grants.</summary>
    private RecordChange? ChangeOf(LogEntry? old, ImmutableSortedDictionary<RecordKey, string> wereUnreadable, LogEntry? now)
    {
        (byte[]? before, byte[]? after) = (Readable(old, wereUnreadable), Readable(now, Unreadable));
        return !Same(before, after) || (now is { Value: null, Key.Kind: RecordKind.Node } && old is not { Value: null })
            ? new(Owner, (old ?? now)!.Key, before, after)
            : null;
    }

    private static byte[]? Readable(LogEntry? entry, ImmutableSortedDictionary<RecordKey, string> unreadable) =>
        entry is null || unreadable.ContainsKey(entry.Key) ? null : entry.Value;

    private IEnumerable<LogEntry> TombstonesUpTo(LogVersion version) =>
        _byVersion.Values.TakeWhile(entry => entry.Version <= version).Where(entry => entry.Value is null);

    private void Collect(LogVersion floor)
    {
        if (floor <= Floor)
        {
            return;
        }

        Floor = floor;
        foreach (LogEntry tombstone in TombstonesUpTo(floor))
        {
            Remove(tombstone);
            Collected.Add(tombstone.Key);
        }
    }

    private void Remove(LogEntry entry)
    {
        Hash ^= ContentHash.Of(entry);
        _entries = _entries.Remove(entry.Key);
        _byVersion = _byVersion.Remove(entry.Version);
    }

    private static bool Same(byte[]? left, byte[]? right) =>
        left is null ? right is null : right is not null && left.AsSpan().SequenceEqual(right);
}

/// <summary>A change of one record in one log: created (no old value), replaced (both, atomically) or deleted (no new value).</summary>
public sealed record RecordChange(NodeId Owner, RecordKey Key, byte[]? Old, byte[]? New);
