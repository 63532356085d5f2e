using System.Buffers.Binary;

namespace MeshNet.Protocol.Replication;

/// <summary>
/// Pushes a change to all members at once, directly in a small mesh. In a large one each message has a random seed that gives every member a key; a sender splits
/// its key range by the fan-out and delegates each part to one member in it. Slightly different member lists miss a few members, which the second tree and
/// anti-entropy cover (R23).
/// </summary>
public sealed class PushTree(MeshSettings settings, IRandomSource random, Outbox outbox)
{
    private const ulong EmptyFrom = 1;
    private const ulong EmptyTo = 0;

    /// <summary>A change with at most this many entries is resent with the next one.</summary>
    private const int RepeatedEntriesMax = 16;

    private readonly bool _isOneTree = settings.Sabotage == Sabotage.OnePushTree;
    private LogDelta? _last;

    /// <summary>Sends this node's own change to <paramref name="members"/>, all reachable members but itself.</summary>
    /// <param name="delta">The change.</param>
    /// <param name="own">The log that it is of.</param>
    /// <param name="isRoutine">Anti-entropy is soon enough for the members that one tree misses.</param>
    public void Start(LogDelta delta, NodeLog own, IReadOnlyList<NodeId> members, bool isRoutine = false)
    {
        LogDelta? last = _last;
        _last = delta;
        if (members.Count <= settings.PushDirectLimit)
        {
            foreach (NodeId member in members)
            {
                outbox.Send(member, new Push(delta, 0, EmptyFrom, EmptyTo));
            }

            return;
        }

        // Two changes take different trees, and a host that gets the later one first could pull only from hosts that also lack the earlier one.
        LogDelta repeating = (last is null ? null : Join(last, delta, own)) ?? delta;
        for (int tree = 0; tree < (_isOneTree || isRoutine ? 1 : settings.PushRedundancy); tree++)
        {
            Spread(new Push(repeating, _isOneTree ? 0 : random.NextUInt64(), 0, ulong.MaxValue), members);
        }
    }

    /// <summary>
    /// The newest change of a log with the one before it, as one; null if that is large or has a collected tombstone. A host that lacks such a tombstone needs a
    /// snapshot (R8).
    /// </summary>
    public static LogDelta? Join(LogDelta last, LogDelta delta, NodeLog own)
    {
        if (last.To != delta.Base || last.Entries.Length > RepeatedEntriesMax || last.Entries.Any(entry => own.Entry(entry.Key) is null))
        {
            return null;
        }

        return delta with { Base = last.Base, Entries = [.. last.Entries.Where(entry => own.Entry(entry.Key)!.Version == entry.Version), .. delta.Entries] };
    }

    /// <summary>Relays another node's change to the members in the push's key range.</summary>
    public void Relay(Push push, IReadOnlyList<NodeId> members)
    {
        if (push.From <= push.To)
        {
            Spread(push, members);
        }
    }

    private void Spread(Push push, IReadOnlyList<NodeId> members)
    {
        List<(ulong Key, NodeId Member)> targets = [];
        foreach (NodeId member in members)
        {
            ulong key = Key(push.Seed, member);
            if (key >= push.From && key <= push.To && member != push.Delta.Owner)
            {
                targets.Add((key, member));
            }
        }

        targets.Sort();
        int parts = Math.Min(settings.PushFanOut, targets.Count);
        for (int part = 0; part < parts; part++)
        {
            int first = (int)((long)targets.Count * part / parts);
            int end = (int)((long)targets.Count * (part + 1) / parts);
            ulong from = part == 0 ? push.From : targets[first].Key;
            ulong to = part == parts - 1 ? push.To : targets[end].Key - 1;
            NodeId head = targets[_isOneTree ? first : first + random.Next(end - first)].Member;
            outbox.Send(head, end - first == 1 ? push with { From = EmptyFrom, To = EmptyTo } : push with { From = from, To = to });
        }
    }

    private static ulong Key(ulong seed, NodeId member)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, member.Value);
        ulong high = BinaryPrimitives.ReadUInt64BigEndian(bytes);
        ulong low = BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]);
        return SplitMix64.Mix(SplitMix64.Mix(seed ^ high) ^ low);
    }
}
