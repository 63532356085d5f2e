using MeshNet.Protocol.Endpoints;

namespace MeshNet.Protocol.Epochs;

/// <summary>
/// A node's reaction to its own removal (R20): it deletes its endpoints, refuses all requests and, once the kernel has had time to follow, logs its withdrawal. Its
/// blocks stay unchanged for the successor.
/// </summary>
public sealed class WithdrawalService(MeshContext context, EndpointService endpoints)
{
    private TimeSpan _endedAt;

    /// <summary>Why this node refuses everything, as a sentence; null while it is a member.</summary>
    public string? Reason { get; private set; }

    /// <summary>Another member's SWIM layer reports our removal before its epoch has arrived.</summary>
    public void Told(NodeId by)
    {
        if (Reason is null)
        {
            Withdraw($"according to {context.Table.NameOf(by)}");
        }
    }

    public void Advance()
    {
        if (Reason is null && context.Epochs.Removals.TryGetValue(context.Self, out Removal? removal))
        {
            Withdraw($"by {removal.By}");
        }
        else if (Reason is null && context.Journal.Value(RecordKey.Withdrawn) is not null)
        {
            // A host that was locked out never gets the epoch, but others use its addresses once it has withdrawn.
            Withdraw("as it learned before the daemon restarted");
        }
    }

    public void Tick()
    {
        if (Reason is not null && context.Now - _endedAt >= context.Settings.WithdrawalTime)
        {
            context.Journal.Put(RecordKey.Withdrawn, []);
        }
    }

    private void Withdraw(string how)
    {
        Reason =
            $"this host was removed from the mesh ({how}): its containers are cut off from the mesh's networks, and other hosts take "
            + "over its addresses. That also happens to a backup from before a 'meshnet rejoin'. To come back, run "
            + "'meshnet token' on a host of the mesh, and paste its 'meshnet join' line here. Then follow "
            + "'meshnet status'";
        context.Outbox.Warn(Reason);
        endpoints.EndAll();
        _endedAt = context.Now;
    }
}
