using MeshNet.Protocol.Membership;

namespace MeshNet.Protocol.Mesh;

/// <summary>
/// Detects rollbacks and clones from peers' replicas of this node's log (R9). If a peer has more than this node, the disk was rolled back or a copy is running. The
/// node then stops allocating and donating, in this start and all later ones.
/// </summary>
internal sealed class EchoGuard(MeshContext context)
{
    private TimeSpan _echoDeadline = context.Now + context.Settings.EchoTimeout;
    private bool _isInPlace;
    private bool _hasMoved;
    private TimeSpan _lastAttachedAt;

    /// <summary>Null until Docker has been asked.</summary>
    private bool? _hasContainers;

    /// <summary>An old copy at its own address, of which no container is known to run.</summary>
    public bool MayBeIdleRestore =>
        _isInPlace && !_hasMoved && Identity != IdentityState.Clone && _hasContainers != true;

    /// <summary>A new id takes nothing from another machine, and disconnects no container.</summary>
    public bool IsIdleRestore => MayBeIdleRestore && _hasContainers == false;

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
        _isInPlace = QuarantineRows.Find(read, QuarantineRows.InPlace) is not null;
    }

    /// <summary>Learns from Docker's requests whether containers run on the mesh's networks.</summary>
    public void Observe(IMeshRequest asked)
    {
        if (asked is ReconcileEngine listing && listing.ListedAt >= _lastAttachedAt)
        {
            _hasContainers = !listing.Endpoints.IsEmpty;
        }
        else if (asked is BindAddress or JoinEndpoint or AttachContainer && Quarantine is null)
        {
            _hasContainers = true;
            _lastAttachedAt = context.Now;
        }
    }

    /// <param name="quarantine">Membership's reason to quarantine this node, or null.</param>
    public void Follow(IdentityState identity, string? quarantine, bool hasMoved)
    {
        _hasMoved = hasMoved;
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
            $"this host is in quarantine: {context.Table.NameOf(peer)} has this host's records up to version {version}, and this host's own store "
            + "lacks some of them: the store was restored from an older copy, or another machine runs a copy of it. "
            + RejoinAdvice.Text;
        Begin(reason);
        context.Outbox.Warn(reason);
    }

    /// <summary>Quarantines without persisting it, for a reason that each start detects again, such as a removal.</summary>
    public void Retire(string reason) => Quarantine ??= reason;

    private void Begin(string reason)
    {
        bool isClone = Identity == IdentityState.Clone;
        Quarantine = reason;
        _isInPlace = !isClone && !_hasMoved;
        string kind = _isInPlace ? QuarantineRows.InPlace : QuarantineRows.Unknown;
        QuarantineRows.Write(context.Outbox, reason, isClone ? QuarantineRows.Clone : kind);
    }
}
