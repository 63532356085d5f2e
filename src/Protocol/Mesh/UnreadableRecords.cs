using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Mesh;

/// <summary>What follows from records that cannot be decoded: see <see cref="NodeLog.Unreadable"/>.</summary>
internal static class UnreadableRecords
{
    /// <summary>One problem for each log that has any.</summary>
    public static ImmutableArray<Problem> Describe(MeshContext context) =>
    [
        .. from log in context.Replicas.Logs
           where !log.Unreadable.IsEmpty && !context.Epochs.IsRemoved(log.Owner)
           let first = log.Unreadable.First()
           let host = context.Table.NameOf(log.Owner)
           select MeshProblems.RecordUnreadable.Raise(
               host, (record: $"{first.Key}", host, others: log.Unreadable.Count > 1 ? $", like {log.Unreadable.Count - 1} more," : "", error: first.Value)),
    ];

    /// <summary>
    /// Why this node must not allocate, or null. GrantTaken is the only record that is unsafe to lose: a grant would be accepted twice, after its block may have
    /// been given away (R2).
    /// </summary>
    public static string? ReasonToRetire(NodeLog own, DamagedRows rows) => rows.HasLostGrants || own.Unreadable.Keys.Any(key => key.Kind == RecordKind.GrantTaken)
        ? "this host is in quarantine: its store has lost the record of which addresses other hosts granted to it. Check the disk, then run "
            + "'meshnet reset --force', start the daemon, and run 'meshnet join' "
            + $"with '--replace {own.Owner.ToShortString()}', then recreate its containers"
        : null;
}
