using MeshNet.Protocol.Membership;

namespace MeshNet.Protocol.Mesh;

/// <summary>
/// Detects rollbacks and clones from peers' replicas of this node's log (R9). If a peer has more than this node, the disk was rolled back or a copy is running. The
/// node then stops allocating and donating, in this start and all later ones.
/// </summary>
internal sealed class EchoGuard(MeshContext context)
{
    /// <summary>Another machine with this id has this long to show itself before this host gives the id up.</summary>
    private static readonly TimeSpan s_rivalTimeout = TimeSpan.FromSeconds(2);

    private TimeSpan _echoDeadline = context.Now + context.Settings.EchoTimeout;
    private TimeSpan _rivalDeadline = context.Now + s_rivalTimeout;
    private bool _wasInPlace;
    private bool _hasMoved;
    private bool _hasRival;
    private bool _hasCopyYielded;

    /// <summary>The quarantine is for an old copy or a clone, and not for a removal or a damaged store.</summary>
    public bool IsCopy { get; private set; }

    /// <summary>No other machine is this host: no other address is known for its id, or a copy has yielded.</summary>
    public bool IsInPlace => (_wasInPlace && !_hasMoved) || _hasCopyYielded;

    /// <summary>No other machine is known to run under this copy's id.</summary>
    public bool MayRejoin =>
        IsCopy && Identity != IdentityState.Clone && !_hasRival && context.Now >= _rivalDeadline;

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

    public void Load(ReadBucket read)
    {
        Quarantine = QuarantineRows.Reason(read);
        IsCopy = Quarantine is not null;
        _wasInPlace = QuarantineRows.Find(read, QuarantineRows.InPlace) is not null;
    }

    public void Follow(MembershipView members)
    {
        (IdentityState identity, string? quarantine) = (members.Identity, members.Quarantine);
        _hasMoved = members.HasMoved;
        _hasRival = members.HasRival;
        _hasCopyYielded = members.HasCopyYielded;
        if (identity == IdentityState.Announced && Identity != identity)
        {
            // Peers can report what they hold only from now on.
            _echoDeadline = context.Now + context.Settings.EchoTimeout;
        }

        bool isNewClone = identity == IdentityState.Clone && Identity != identity;
        Identity = identity;
        if (quarantine is not null && (Quarantine is null || isNewClone) && context.Settings.Sabotage != Sabotage.IgnoreOwnEcho)
        {
            Begin(quarantine);
        }
    }

    public void OnOwnLogAhead(NodeId peer, LogVersion version)
    {
        if (Quarantine is not null || context.Settings.Sabotage == Sabotage.IgnoreOwnEcho)
        {
            return;
        }

        string reason =
            $"this host is in quarantine: {context.Table.NameOf(peer)} has records of this host that its own store "
            + "lacks: the store was restored from an older copy, or another machine runs a copy of it. "
            + RejoinAdvice.Text;
        Begin(reason);
        context.Outbox.Warn($"{reason}. The other host has version {version} of this host's log");
    }

    /// <summary>Quarantines without persisting it, for a reason that each start detects again, such as a removal.</summary>
    public void Retire(string reason) => Quarantine ??= reason;

    private void Begin(string reason)
    {
        bool isClone = Identity == IdentityState.Clone;
        Quarantine = reason;
        IsCopy = true;
        _rivalDeadline = context.Now + s_rivalTimeout;
        _wasInPlace = !isClone && !_hasMoved;
        string kind = _wasInPlace ? QuarantineRows.InPlace : QuarantineRows.Unknown;
        QuarantineRows.Write(context.Outbox, reason, isClone ? QuarantineRows.Clone : kind);
    }
}
