namespace MeshNet.Protocol.Replication;

/// <summary>
/// Tracks which members hold a record, for steps that must wait until all live members do. Each gets a digest of two logs, the record's and its own: the reply shows
/// what it holds of the first, and brings what we lack of the second. A member counts once it holds the record and we hold its log up to then, so that two nodes
/// waiting on each other see each other's records before either proceeds.
/// </summary>
public sealed class Acknowledgements(MeshSettings settings, ReplicaSet replicas, Outbox outbox)
{
    /// <summary>Limits the repeats to 100 a second.</summary>
    private static readonly TimeSpan PausePerMember = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan BackOffMax = TimeSpan.FromSeconds(2);

    private readonly List<Awaited> _awaited = [];
    private IReadOnlyList<NodeId> _peers = [];

    /// <summary>The live members. A node that is no longer one of them is not waited for.</summary>
    public IReadOnlyList<NodeId> Peers
    {
        get => _peers;
        set
        {
            _peers = value;
            foreach (Awaited awaited in _awaited)
            {
                awaited.Missing.Clear();
                awaited.Missing.UnionWith(value.Except(awaited.Holders));
            }
        }
    }

    /// <summary>Calls <paramref name="done"/> once every live member holds the owner's log up to a version, or on timeout.</summary>
    /// <param name="isEnough">An extra condition on the members that hold the log, which is waited for even past the timeout.</param>
    public void Await(NodeId owner, LogVersion version, TimeSpan now, Action done, Func<IReadOnlySet<NodeId>, bool>? isEnough = null)
    {
        Awaited awaited = new(owner, version, now + settings.AcknowledgeTimeout, [.. _peers], done, isEnough ?? (_ => true));
        _awaited.Add(awaited);
    }

    /// <summary>Sends the first digests. Call it after the input's delta, so that a reply can confirm that.</summary>
    public void AskNew(TimeSpan now)
    {
        foreach (Awaited awaited in _awaited.Where(awaited => awaited.AskedAt is null))
        {
            Ask(awaited, now);
        }
    }

    /// <summary>Handles a peer's digest.</summary>
    public void Hear(NodeId from, Digest digest)
    {
        foreach (Awaited awaited in _awaited.Where(awaited => awaited.Missing.Contains(from)))
        {
            bool holds = digest.Logs.Any(log => log.Owner == awaited.Owner && log.Watermark >= awaited.Version);
            bool isHeld = digest.Logs.Any(log => log.Owner == from && log.Watermark <= replicas.Watermark(from));
            if (holds && isHeld)
            {
                awaited.Missing.Remove(from);
                awaited.Holders.Add(from);
            }
        }
    }

    /// <summary>Asks again those that have not answered yet: a datagram may be lost. They may also be overloaded, so the repeats slow down after the timeout.</summary>
    /// <param name="grace">How much longer an answer takes because this node is behind.</param>
    public void Tick(TimeSpan now, TimeSpan grace)
    {
        foreach (Awaited awaited in _awaited)
        {
            TimeSpan backOff = TimeSpan.FromTicks(Math.Clamp((now - awaited.Deadline).Ticks / 2, 0, BackOffMax.Ticks));
            if (now >= awaited.AskedAt + (PausePerMember * awaited.Missing.Count) + backOff + grace || settings.Sabotage == Sabotage.IgnoreOverload)
            {
                Ask(awaited, now);
            }
        }
    }

    /// <summary>Continues everything that need not wait any longer.</summary>
    public void Advance(TimeSpan now)
    {
        foreach (Awaited awaited in _awaited.Where(awaited => awaited.MayGoOn(now)).ToArray())
        {
            _awaited.Remove(awaited);
            awaited.Done();
        }
    }

    private void Ask(Awaited awaited, TimeSpan now)
    {
        awaited.AskedAt = now;
        foreach (NodeId peer in awaited.Missing)
        {
            outbox.Send(peer, replicas.DigestOf(awaited.Owner, peer));
        }
    }

    private sealed record Awaited(
        NodeId Owner, LogVersion Version, TimeSpan Deadline, SortedSet<NodeId> Missing, Action Done, Func<IReadOnlySet<NodeId>, bool> IsEnough)
    {
        public SortedSet<NodeId> Holders { get; } = [];

        public TimeSpan? AskedAt { get; set; }

        public bool MayGoOn(TimeSpan now) => (Missing.Count == 0 || now >= Deadline) && IsEnough(Holders);
    }
}
