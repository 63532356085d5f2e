using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Epochs;

/// <summary>The newest epoch in any log, and all removals. If two decisions conflict, the removals of both apply.</summary>
public sealed class EpochHistory(MeshContext context)
{
    private readonly SortedDictionary<NodeId, Removal> _removals = [];

    /// <summary>Null until this node has founded a mesh or received an epoch.</summary>
    public EpochRecord? Current { get; private set; }

    public ulong Number => Current?.Number ?? 0;

    public IReadOnlyDictionary<NodeId, Removal> Removals => _removals;

    public bool IsRemoved(NodeId node) => _removals.ContainsKey(node);

    public bool IsVoter(NodeId node) => Current is { } current && current.Voters.Contains(node);

    /// <summary>Records a decided epoch and returns the removals that are new.</summary>
    public IReadOnlyList<Removal> Learn(EpochRecord epoch)
    {
        if (Current is null || epoch > Current)
        {
            Current = epoch;
        }

        List<Removal> fresh = [];
        foreach (Removal removal in epoch.Removals)
        {
            if (_removals.TryAdd(removal.Node, removal))
            {
                fresh.Add(removal);
            }
        }

        return fresh;
    }

    /// <summary>Writes an epoch that this node decided or inherited to its own log, which replicates it.</summary>
    public void Keep(EpochRecord epoch) => context.Journal.Put(RecordKey.Epoch, epoch.Encode());

    /// <summary>Deletes our copy when another member's log has a newer one.</summary>
    public void Tidy()
    {
        if (context.Journal.Value(RecordKey.Epoch) is { } own && Current is { } current && EpochRecord.Decode(own).Number < current.Number
            && context.Replicas.Logs.Any(log => log.Owner != context.Self && !IsRemoved(log.Owner) && Holds(log, current)))
        {
            context.Journal.Delete(RecordKey.Epoch);
        }
    }

    /// <summary>A removed node's successor; if that was removed too, its successor, and so on in epoch order (R20).</summary>
    public NodeId SuccessorOf(Removal removal) => SuccessorsOf(removal).Last();

    /// <summary>The successor that the removal named, then those that replaced it after its own removal.</summary>
    public IEnumerable<NodeId> SuccessorsOf(Removal removal)
    {
        NodeId successor = removal.Successor;
        yield return successor;
        for (int steps = 0; steps < _removals.Count && _removals.TryGetValue(successor, out Removal? next); steps++)
        {
            successor = next.Successor;
            yield return successor;
        }
    }

    private static bool Holds(NodeLog log, EpochRecord epoch) =>
        log.Value(RecordKey.Epoch) is { } kept && EpochRecord.Decode(kept).Equals(epoch);
}
