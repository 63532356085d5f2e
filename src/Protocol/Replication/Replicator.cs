namespace MeshNet.Protocol.Replication;

/// <summary>Keeps replicas in sync: pushes each change, and runs cheap anti-entropy with one random peer per interval.</summary>
public sealed class Replicator(
    MeshSettings settings, SkippedVersions skipped, ReplicaSet replicas, PushTree pushTree, IRandomSource random, Outbox outbox, Lag lag, TimeSpan now)
{
    /// <summary>Deltas are cut to pieces of about this size, which travel as streams.</summary>
    private const int DeltaBytesMax = 256 * 1024;

    /// <summary>Below this many logs a digest of all is not larger than the bucket hashes that would narrow it down.</summary>
    private const int WholeDigestLogs = 16;

    private const ulong AllBuckets = ulong.MaxValue;

    /// <summary>How long a new node waits for the next piece of its initial sync before it asks another peer.</summary>
    private static readonly TimeSpan InitialSyncTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// A restarted node that is not synced repeats its full digest this long after <see cref="InitialSyncTimeout"/>.
    /// Sending root hashes is not enough: an equal one gets no answer, and behind NAT no peer may send it one.
    /// </summary>
    private static readonly TimeSpan DigestRepeatDelay = TimeSpan.FromSeconds(4);

    /// <summary>How often a round that heartbeats stand in for is run anyway: a relay's disk may be full.</summary>
    private static readonly TimeSpan BypassInterval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan RoutineDelay = TimeSpan.FromSeconds(1);

    /// <summary>The watermark of this node's own log at start.</summary>
    private readonly LogVersion _ownAtStart = replicas.Own.Watermark;

    /// <summary>Until then a host at its first start counts as new. A join takes no longer.</summary>
    private readonly TimeSpan _newUntil = now + TimeSpan.FromSeconds(30);

    private TimeSpan _now = now;
    private TimeSpan _nextRound;
    private TimeSpan _nextBypass;
    private LogDelta? _held;
    private TimeSpan _heldSince;
    private (NodeId By, TimeSpan Until) _initialSync;

    /// <summary>Whether this node had only its own log at its first sync; null before that.</summary>
    private bool? _isNewcomer;

    /// <summary>The digest of the peer that was last asked for a full sync.</summary>
    private Digest? _goal;

    /// <summary>True once this node has all that some peer had when they compared: a join ends here (R23).</summary>
    public bool IsSynced { get; private set; }

    /// <summary>A peer held more of this node's own log than this node does: its disk was rolled back, or it is a copy (R9).</summary>
    public event Action<NodeId, LogVersion>? OwnLogAhead;

    /// <summary>Raised for each digest received from a peer.</summary>
    public event Action<NodeId, Digest>? DigestReceived;

    public IReadOnlyList<NodeId> Peers { get; set; } = [];

    /// <summary>The peers whose own copy of their log cannot be trusted, as after a disk rollback (R9).</summary>
    public ImmutableSortedSet<NodeId> Quarantined { get; set; } = [];

    /// <summary>The members, perhaps this node too, whose heartbeats bring their root hashes to their relays.</summary>
    public ImmutableSortedSet<NodeId> Watched { get; set; } = [];

    /// <summary>What this node's heartbeats carry; 0 while it needs the usual rounds.</summary>
    public ulong SharedRoot => IsQuiet && settings.Sabotage != Sabotage.NoAntiEntropy ? replicas.RootHash : 0;

    private bool IsQuiet => IsSynced && Watched.Contains(replicas.Own.Owner);

    /// <summary>A peer is sending the initial sync. Pulling from others meanwhile would fetch more copies, each as large as the mesh's state.</summary>
    private bool IsInInitialSync => !IsSynced && _isNewcomer == true && _now < _initialSync.Until + lag.Grace;

    public void Tick(TimeSpan now)
    {
        _now = now;
        if (_held is not null && now >= _heldSince + lag.Value + (IsRoutine(_held) ? RoutineDelay : TimeSpan.Zero))
        {
            PushHeld();
        }

        if (now < _nextRound + lag.Grace || Peers.Count == 0 || settings.Sabotage == Sabotage.NoAntiEntropy)
        {
            return;
        }

        _nextRound = now + settings.AntiEntropyInterval;
        IReadOnlyList<NodeId> peers = TakeRoundPeers();
        if (peers.Count == 0)
        {
            return;
        }

        bool isOverdue = now >= _initialSync.Until + DigestRepeatDelay + lag.Grace;
        NodeId peer = peers[random.Next(peers.Count)];
        if (!IsSynced && (_isNewcomer == true || isOverdue))
        {
            SyncWith(peer);
        }
        else
        {
            outbox.Send(peer, new RootHash(replicas.RootHash));
        }
    }

    /// <summary>The peers that this round may ask.</summary>
    private IReadOnlyList<NodeId> TakeRoundPeers()
    {
        if (!IsSynced || Watched.IsEmpty)
        {
            return Peers;
        }

        if (IsQuiet && _now >= _nextBypass)
        {
            _nextBypass = _now + BypassInterval;
            return Peers;
        }

        return IsQuiet ? [] : [.. Peers.Where(peer => !Watched.Contains(peer))];
    }

    /// <summary>Whether the message is a question that its sender repeats, so that one which has waited long can be dropped.</summary>
    public static bool IsRepeated(IWireMessage message) => message is RootHash or BucketHashes or Digest { Reply: false };

    /// <summary>
    /// Syncs with one of these new or returning peers at once: waiting for a round would leave the two different for seconds. Every member meets such a peer, so in a
    /// large mesh a sample is enough, and during churn the rounds are.
    /// </summary>
    public void Meet(IReadOnlyList<NodeId> fresh, bool isChurning)
    {
        bool isFirst = _isNewcomer is null;
        if (fresh.Count > 0
            && (isFirst || settings.Sabotage == Sabotage.IgnoreOverload
                || (!lag.IsBehind && (!IsSynced || (!isChurning && SmallMesh.Draws(random, Peers.Count, fresh.Count))))))
        {
            SyncWith(fresh[random.Next(fresh.Count)]);
        }
    }

    /// <summary>
    /// Syncs with a peer without waiting for the next round: by full digest until the first sync is done, later by root hash, since after a mass power cut every
    /// node meets all others within a second.
    /// </summary>
    private void SyncWith(NodeId peer)
    {
        _isNewcomer ??= !replicas.Logs.Skip(1).Any();
        if (IsInInitialSync)
        {
            // This peer may still lack the new node's own log.
            outbox.Send(peer, replicas.DigestOf(replicas.Own.Owner));
            return;
        }

        _initialSync = (peer, _now + InitialSyncTimeout);
        outbox.Send(peer, IsSynced ? new RootHash(replicas.RootHash) : replicas.Digest(AllBuckets, reply: false));
    }

    /// <summary>A push costs every member a message. So in a larger mesh, changes share one for as long as this node lags, or a second if they are routine.</summary>
    public void PushOwn(LogDelta delta)
    {
        replicas.Touch(replicas.Own);
        if (_held is not null && PushTree.Join(_held, delta, replicas.Own) is { } joined)
        {
            _held = joined;
        }
        else
        {
            PushHeld();
            (_held, _heldSince) = (delta, _now);
        }

        if ((!lag.IsBehind && !IsRoutine(_held)) || Peers.Count < SmallMesh.MembersMax)
        {
            PushHeld();
        }
    }

    /// <summary>
    /// No container waits for a new host's first records, for a log's floor, or for the blocks and grants of a share: the host that asked gets its grant in the answer.
    /// </summary>
    private bool IsRoutine(LogDelta delta) => settings.Sabotage != Sabotage.IgnoreOverload && delta.Entries.All(entry => entry.Key.Kind switch
    {
        RecordKind.Head or RecordKind.Block or RecordKind.Grant or RecordKind.GrantTaken => true,
        RecordKind.Node or RecordKind.Key or RecordKind.HostSubnets or RecordKind.Tunnel or RecordKind.Paths => _ownAtStart == LogVersion.Zero && _now < _newUntil,
        _ => false,
    });

    private void PushHeld()
    {
        if (_held is not null)
        {
            pushTree.Start(_held, replicas.Own, Peers, IsRoutine(_held));
            _held = null;
        }
    }

    /// <summary>Handles a replication message, after <see cref="NoticeOwn(NodeId, IWireMessage)"/>.</summary>
    public IReadOnlyList<RecordChange> Receive(NodeId from, IWireMessage message)
    {
        switch (message)
        {
            case Push push:
                return ReceivePush(from, push);
            case LogDelta delta:
                return Apply(from, delta);
            case RootHash root:
                ReceiveRoot(from, root);
                break;
            case BucketHashes hashes:
                ReceiveHashes(from, hashes);
                break;
            case Digest digest:
                ReceiveDigest(from, digest);
                break;
            case LogPull pull:
                SendAbove(from, pull.Owner, pull.Above, pull.Whole);
                break;
        }

        return [];
    }

    /// <summary>Compares this node's log with what a digest or a pull says of it, and answers nothing.</summary>
    public void NoticeOwn(NodeId from, IWireMessage message)
    {
        if (message is LogPull pull && pull.Owner == replicas.Own.Owner)
        {
            NoticeOwn(from, pull.Above);
        }

        foreach (LogState theirs in ((message as Digest)?.Logs ?? []).Where(log => log.Owner == replicas.Own.Owner))
        {
            NoticeOwn(from, theirs.Watermark);
        }
    }

    public IReadOnlyList<RecordChange> Apply(NodeId from, LogDelta delta)
    {
        if (delta.Owner == replicas.Own.Owner)
        {
            NoticeOwn(from, delta.To);
            return [];
        }

        ReportLostRecords(delta);
        if (WaitsFor(delta) is { } successor)
        {
            outbox.Send(from, new LogPull(successor, replicas.Watermark(successor), Whole: false));
            return [];
        }

        if (replicas.Apply(delta, isFromOwner: from == delta.Owner) is { } changes)
        {
            _initialSync = delta.Reset && from == _initialSync.By ? (from, _now + InitialSyncTimeout) : _initialSync;
            IsSynced = IsSynced || (_goal is { } goal && goal.Logs.All(HasAll));
            return changes;
        }

        if (!IsInInitialSync)
        {
            outbox.Send(from, new LogPull(delta.Owner, replicas.Watermark(delta.Owner), Whole: false));
        }

        return [];
    }

    /// <summary>
    /// The successor whose log must be applied first. A departed node's records are deleted only once its successor's are known, so that no network is ever without
    /// its specification. A peer that sends the one has the other.
    /// </summary>
    private NodeId? WaitsFor(LogDelta delta)
    {
        foreach (LogEntry entry in delta.Entries)
        {
            if (entry.Key == RecordKey.Leaving && entry.Value is { } value && RecordCodec.FindDamage(RecordKind.Leaving, value) is null
                && LeavingRecord.Decode(value) is { } leaving && replicas.Watermark(leaving.Successor) < leaving.InheritedAt)
            {
                return leaving.Successor;
            }
        }

        return null;
    }

    private IReadOnlyList<RecordChange> ReceivePush(NodeId from, Push push)
    {
        pushTree.Relay(push, Peers);
        return Apply(from, push.Delta);
    }

    private void ReceiveRoot(NodeId from, RootHash root)
    {
        if (root.Hash == replicas.RootHash)
        {
            IsSynced = true;
        }
        else if (_isNewcomer != false && !IsSynced)
        {
            SyncWith(from);
        }
        else if (replicas.Logs.Count() <= WholeDigestLogs)
        {
            outbox.Send(from, replicas.Digest(AllBuckets, reply: false));
        }
        else
        {
            outbox.Send(from, replicas.Hashes());
        }
    }

    private void ReceiveHashes(NodeId from, BucketHashes theirs)
    {
        BucketHashes ours = replicas.Hashes();
        ulong differing = 0;
        for (int bucket = 0; bucket < BucketHashes.Count; bucket++)
        {
            if (ours.Hashes[bucket] != theirs.Hashes[bucket])
            {
                differing |= 1UL << bucket;
            }
        }

        if (differing != 0)
        {
            outbox.Send(from, replicas.Digest(differing, reply: false));
        }
    }

    private void ReceiveDigest(NodeId from, Digest digest)
    {
        bool behind = false;
        foreach (LogState theirs in digest.Logs)
        {
            behind |= Compare(from, theirs, digest.Reply);
        }

        SendUnknown(from, digest);
        if (!digest.Reply)
        {
            outbox.Send(from, replicas.Answer(digest));
        }
        else if (digest.Buckets == AllBuckets)
        {
            _goal = digest;
            IsSynced = IsSynced || !behind;
        }

        DigestReceived?.Invoke(from, digest);
    }

    /// <summary>Sends what the peer lacks of one log, or pulls what we lack, unless that is under way. True when we are behind.</summary>
    private bool Compare(NodeId from, LogState theirs, bool reply)
    {
        NodeLog? log = replicas.Log(theirs.Owner);
        LogVersion ours = log?.Watermark ?? LogVersion.Zero;
        if (ours > theirs.Watermark && !reply)
        {
            SendAbove(from, theirs.Owner, theirs.Watermark, whole: false);
        }

        bool behind = ours < theirs.Watermark && theirs.Owner != replicas.Own.Owner;
        if (behind && !reply && !IsInInitialSync)
        {
            outbox.Send(from, new LogPull(theirs.Owner, ours, Whole: false));
        }

        return log is not null && ours == theirs.Watermark && log.Hash != theirs.ContentHash
            ? Settle(from, log)
            : behind;
    }

    /// <summary>
    /// Resolves different content at the same version. The owner's content wins. If the owner is away or in quarantine,
    /// the other hosts fetch each other's replicas and keep the later one. True if ours is to be replaced.
    /// </summary>
    private bool Settle(NodeId from, NodeLog ours)
    {
        NodeId owner = ours.Owner;
        bool isAway = owner != replicas.Own.Owner && !Peers.Contains(owner);
        bool isQuarantined = Quarantined.Contains(owner);
        bool isTrustedOwner = from == owner && !isQuarantined;
        bool isBetweenReplicas = from != owner && (isAway || isQuarantined);
        if (isTrustedOwner || isBetweenReplicas)
        {
            // The pull names a version of an earlier start. An owner that has lost it goes into quarantine (R9).
            outbox.Send(from, new LogPull(owner, ours.NewestBefore(ours.Watermark.Epoch), Whole: true));
            return isTrustedOwner;
        }

        if (PeerToCompareWith(from, owner) is { } peer)
        {
            outbox.Send(peer, replicas.DigestOf(owner));
        }

        return false;
    }

    private bool HasAll(LogState theirs) =>
        theirs.Owner == replicas.Own.Owner
        || (replicas.Log(theirs.Owner) is { } log && (log.Watermark > theirs.Watermark || log.State == theirs));

    /// <summary>
    /// The owner, unless it is in quarantine. Then each of its digests starts a comparison with another peer, because
    /// the hosts for which it relays otherwise compare only with it.
    /// </summary>
    private NodeId? PeerToCompareWith(NodeId from, NodeId owner)
    {
        if (!Quarantined.Contains(owner))
        {
            return Peers.Contains(owner) ? owner : null;
        }

        NodeId[] others = [.. Peers.Where(peer => peer != owner)];
        return from == owner && others.Length > 0 ? others[random.Next(others.Length)] : null;
    }

    /// <summary>Sends the logs that are missing from the peer's digest.</summary>
    private void SendUnknown(NodeId from, Digest digest)
    {
        if (digest.Reply)
        {
            return;
        }

        HashSet<NodeId> named = [.. digest.Logs.Select(log => log.Owner)];
        foreach (NodeLog log in replicas.Logs.Where(log => ReplicaSet.InBuckets(log.Owner, digest.Buckets)))
        {
            if (!named.Contains(log.Owner) && log.Watermark > LogVersion.Zero)
            {
                SendAbove(from, log.Owner, LogVersion.Zero, whole: false);
            }
        }
    }

    private void SendAbove(NodeId to, NodeId owner, LogVersion above, bool whole)
    {
        if (replicas.Log(owner) is not { } log || to == owner)
        {
            return;
        }

        foreach (LogDelta delta in log.DeltasAbove(above, whole, DeltaBytesMax, settings.Sabotage != Sabotage.DeltasBelowFloor))
        {
            outbox.Send(to, delta);
        }
    }

    /// <summary>
    /// If a delta leads into its owner's next start from below our watermark, the owner's disk may have lost the
    /// records in between. The owner can tell, and must hear of them before this delta hides the evidence (R9).
    /// </summary>
    private void ReportLostRecords(LogDelta delta)
    {
        if (replicas.Log(delta.Owner) is { } log && log.Watermark > delta.Base && log.Watermark.Epoch < delta.To.Epoch)
        {
            outbox.Send(delta.Owner, new Digest(Buckets: 0, Reply: true, [log.State]));
        }
    }

    private void NoticeOwn(NodeId from, LogVersion theirs)
    {
        if (theirs > replicas.Own.Watermark || skipped.Contains(theirs))
        {
            OwnLogAhead?.Invoke(from, theirs);
        }
    }
}
