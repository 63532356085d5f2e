using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Epochs;

/// <summary>
/// The logs of removed nodes (R12). They still replicate, so that a withdrawal arrives and replicas converge, but nothing is programmed from them: host and
/// endpoints go at once, networks and blocks when the successor has them.
/// </summary>
public sealed class SealedLogs(MeshContext context)
{
    private readonly SortedSet<NodeId> _settled = [];

    /// <summary>The successor has taken over the removed node's blocks and networks.</summary>
    public bool IsSettled(NodeId removed) => _settled.Contains(removed);

    public IEnumerable<Removal> Unsettled => context.Epochs.Removals.Values.Where(removal => !IsSettled(removal.Node));

    /// <summary>Whether a record must be ignored. If this node is the removed one, it deletes its own records itself.</summary>
    public bool Hides(NodeId owner, RecordKind kind) =>
        owner != context.Self
        && context.Admissions.IsOut(owner)
        && (EndsAtRemoval(kind) || (IsSettled(owner) && EndsAtSettlement(kind)));

    /// <summary>Hides a removed node's records. The successor's takeover record may have arrived before the removal.</summary>
    public void Seal(NodeId removed) => Strip(removed, kind => EndsAtRemoval(kind) || (IsSettled(removed) && EndsAtSettlement(kind)));

    public void Settle(NodeId removed)
    {
        if (_settled.Add(removed) && context.Epochs.IsRemoved(removed))
        {
            Strip(removed, EndsAtSettlement);
        }
    }

    private static bool EndsAtRemoval(RecordKind kind) =>
        kind is RecordKind.Node or RecordKind.Endpoint or RecordKind.NetworkClosing or RecordKind.NetworkUse
            or RecordKind.Attributes
            or RecordKind.HostSubnets or RecordKind.Ingress or RecordKind.Bridges or RecordKind.Listening or RecordKind.Tunnel or RecordKind.Paths or RecordKind.Encryption;

    private static bool EndsAtSettlement(RecordKind kind) => kind is RecordKind.Network or RecordKind.Block;

    private void Strip(NodeId removed, Predicate<RecordKind> wanted)
    {
        if (removed == context.Self || context.Replicas.Log(removed) is not { } log)
        {
            return;
        }

        foreach (LogEntry entry in log.Entries.Where(entry => entry.Value is not null && wanted(entry.Key.Kind)))
        {
            RecordChange end = new(removed, entry.Key, entry.Value, null);
            context.Table.Apply(end);
            context.Owners.Apply(end);
        }
    }
}
