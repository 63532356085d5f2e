using MeshNet.Protocol.Membership;

namespace MeshNet.Protocol.Mesh;

/// <summary>
/// Detects rollbacks and clones from peers' replicas of this node's log (R9). If a peer has more than this node, the disk was rolled back or a copy is running. The
/// node then stops allocating and donating, in this start and all later ones.
/// </summary>
internal sealed class EchoGuard(MeshContext context)
{
    private TimeSpan _echoDeadline = context.Now + context.Settings.EchoTimeout;

    /// <summary>Membership's clone check result for this start.</summary>
    public IdentityState Identity { get; private set; }

    /// <summary>Why this node is in quarantine, or null.</summary>
    public string? Quarantine { get; private set; }

    /// <summary>
    /// Whether allocation must wait: a starting node first learns how much of its log peers hold, and a new node that owns nothing learns whom to ask. If no peer is
    /// reachable, the wait times out.
    /// </summary>
    public bool IsAwaitingEcho(bool isSynced) => Identity == IdentityState.Checking || (!isSynced && context.Now < _echoDeadline && (KnowsOthers || OwnsNothing));

    private bool KnowsOthers => context.Replicas.Logs.Skip(1).Any();

    private bool OwnsNothing => !context.Journal.Log.OfKind(RecordKind.Block).Any();

    public void Load(ReadBucket read) => Quarantine = QuarantineRows.Reason(read);

    /// <param name="quarantine">Membership's reason to quarantine this node, or null.</param>
    public void Follow(IdentityState identity, string? quarantine)
    {
        if (identity == IdentityState.Announced && Identity != identity)
        {
            // Peers can report what they hold only from now on.
            _echoDeadline = context.Now + context.Settings.EchoTimeout;
        }

        bool isNewClone = identity == IdentityState.Clone && Identity != identity;
        Identity = identity;
        if (quarantine is not null && (Quarantine is null || isNewClone) && context.Settings.Sabotage != Sabotage.IgnoreOwnEcho)
        {
            Quarantine = quarantine;
            QuarantineRows.Write(context.Outbox, quarantine, isNewClone);
        }
    }

    public void OnOwnLogAhead(NodeId peer, LogVersion version)
    {
        if (Quarantine is not null || context.Settings.Sabotage == Sabotage.IgnoreOwnEcho)
        {
            return;
        }

        Quarantine =
            $"this host is in quarantine: {context.Table.NameOf(peer)} has this host's records up to version {version}, and this host's own store "
            + "lacks some of them: the store was restored from an older copy, or another machine runs a copy of it. "
            + RejoinAdvice.For(context.Self);
        QuarantineRows.Write(context.Outbox, Quarantine, isClone: false);
        context.Outbox.Warn(Quarantine);
    }

    /// <summary>Quarantines without persisting it, for a reason that each start detects again, such as a removal.</summary>
    public void Retire(string reason) => Quarantine ??= reason;
}
