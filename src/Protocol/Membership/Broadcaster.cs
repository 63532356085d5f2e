namespace MeshNet.Protocol.Membership;

/// <summary>
/// Disseminates membership updates. The originator pushes one to up to <see cref="SwimOptions.PushToAllUpTo"/> members, and all piggyback it on probes and acks. In a
/// larger mesh receivers also gossip it in rounds: the more members the push left out, the more often.
/// </summary>
internal sealed class Broadcaster(SwimContext context)
{
    /// <summary>A push counts as one round for so many receivers.</summary>
    private const int ReceiversPerRound = 32;

    private readonly BroadcastQueue _queue = new(context.Options);
    private readonly List<MemberClaim> _made = [];
    private bool _fresh;

    /// <summary>A token bucket: when the rounds so far would have ended at one per interval.</summary>
    private TimeSpan _busyUntil;

    public TimeSpan? NextDue { get; private set; }

    public int Waiting => _queue.Count;

    public long Overflowed => _queue.Overflowed;

    /// <param name="made">The update originates on this node.</param>
    public void Add(MemberClaim claim, bool made)
    {
        _queue.Add(claim);
        _fresh = true;
        if (made)
        {
            _made.RemoveAll(older => older.Member.Id == claim.Member.Id);
            _made.Add(claim);
        }
    }

    /// <summary>Sends an update at once to these members and, unless this node is behind, to a sample of the others.</summary>
    public void TellFew(MemberClaim claim, IEnumerable<NodeId> concerned)
    {
        MemberNews news = new([claim]);
        IEnumerable<NodeId> sample = context.Sample(context.Table.Reachable, context.Lag.IsBehind ? 0 : context.Options.PushFanOut).Select(member => member.Id);
        foreach (NodeId id in new SortedSet<NodeId>(concerned.Concat(sample)))
        {
            if (id != context.Identity.Id && context.Table.TryGet(id, out MemberEntry entry))
            {
                context.Send(entry.Member, news);
            }
        }
    }

    public void Forget(NodeId id) => _queue.Remove(id);

    /// <summary>The claims to piggyback on a message: the given ones first, then as many queued updates as fit.</summary>
    public List<MemberClaim> Piggyback(IEnumerable<MemberClaim> first)
    {
        List<MemberClaim> claims = [.. first];
        int bytes = context.Options.NewsBytesMax;
        foreach (MemberClaim claim in claims)
        {
            bytes -= claim.WireLength;
        }

        claims.AddRange(_queue.Take(bytes, receivers: 1, context.Table.ReachableCount));
        return claims;
    }

    /// <summary>Lifeguard's buddy system: the claim that tells a peer that it is suspect or dead, or that its id is duplicated.</summary>
    public IEnumerable<MemberClaim> BuddyClaim(NodeId peer, ulong? startNonce = null)
    {
        if (!context.Table.TryGet(peer, out MemberEntry entry) || entry.Remembered)
        {
            yield break;
        }

        MemberStatus status = entry.Member.Status;
        bool mustKnow = status == MemberStatus.Suspect
            ? context.Options.BuddyNotification
            : status != MemberStatus.Alive || (startNonce is { } nonce && nonce != entry.Member.StartNonce);
        if (mustKnow)
        {
            yield return entry.ToClaim(context.Identity.Id);
        }
    }

    /// <summary>Sends a member this node's claim, and requests its own.</summary>
    public void Introduce(Member to)
    {
        List<MemberClaim> claims = Piggyback([new MemberClaim(context.Table.Self), .. BuddyClaim(to.Id)]);
        context.Send(to, new Probe(context.NextSequence(), to.Id, context.Table.Hash, Introduces: true, claims));
    }

    /// <summary>Runs after every input and sends the updates that it produced.</summary>
    public void Flush()
    {
        if (context.IsSmall)
        {
            PushMade();
        }

        bool isDue = _fresh || NextDue is null || context.Now >= NextDue;
        _fresh = false;
        if (_made.Count == 0 && ForwardsLeft() == 0)
        {
            NextDue = null;
            return;
        }

        if (!isDue)
        {
            return;
        }

        // Updates that have to wait share the datagrams of the next round.
        TimeSpan interval = context.Options.GossipInterval * (1 + Math.Min(context.Options.LocalHealthMax, context.Lag.Value / Lag.Noticeable));
        TimeSpan allowedAt = _busyUntil - (context.Options.GossipInterval * (context.Options.GossipBurst - 1));
        if (context.Now < allowedAt)
        {
            NextDue = allowedAt;
            return;
        }

        int rounds = Math.Max(1, PushMade() / ReceiversPerRound);
        Forward();
        _busyUntil = (_busyUntil > context.Now ? _busyUntil : context.Now) + (interval * rounds);
        NextDue = ForwardsLeft() == 0 ? null : context.Now + interval;
    }

    /// <summary>To how many more members the freshest update is sent in rounds. Its other transmissions, and all of a node that is behind, are piggybacked.</summary>
    private int ForwardsLeft()
    {
        int members = context.Table.ReachableCount;
        if (members <= context.Options.PushToAllUpTo || context.Lag.IsBehind || _queue.LeastSent is not { } sent)
        {
            return 0;
        }

        double leftOut = 1 - ((double)context.Options.PushToAllUpTo / members);
        return Math.Max(0, (int)Math.Ceiling(_queue.TransmitLimit(members) * leftOut) - sent);
    }

    /// <summary>A node that is behind tells few members, and leaves the rest to piggybacking.</summary>
    /// <returns>The number of datagrams.</returns>
    private int PushMade()
    {
        IReadOnlyList<Member> reachable = context.Table.Reachable;
        int limit = Math.Min(context.Options.PushToAllUpTo, context.Lag.IsBehind ? SmallMesh.MembersMax : int.MaxValue);
        int datagrams = 0;
        foreach (List<MemberClaim> claims in Chunks(_made))
        {
            Send(reachable.Count <= limit ? reachable : context.Sample(reachable, limit), claims);
            datagrams += Math.Min(reachable.Count, limit);
        }

        _made.Clear();
        return datagrams;
    }

    private void Forward()
    {
        List<Member> receivers = context.Sample(context.Table.Reachable, Math.Min(context.Options.PushFanOut, ForwardsLeft()));
        if (receivers.Count > 0)
        {
            Send(receivers, _queue.Take(context.Options.NewsBytesMax, receivers.Count, context.Table.ReachableCount));
        }
    }

    private void Send(IReadOnlyList<Member> receivers, List<MemberClaim> claims)
    {
        MemberNews news = new(claims);
        foreach (Member member in receivers)
        {
            context.Send(member, news);
        }
    }

    private IEnumerable<List<MemberClaim>> Chunks(List<MemberClaim> claims)
    {
        List<MemberClaim> chunk = [];
        int bytes = 0;
        foreach (MemberClaim claim in claims)
        {
            int length = claim.WireLength;
            if (bytes + length > context.Options.NewsBytesMax)
            {
                yield return chunk;
                chunk = [];
                bytes = 0;
            }

            chunk.Add(claim);
            bytes += length;
        }

        if (chunk.Count > 0)
        {
            yield return chunk;
        }
    }
}
