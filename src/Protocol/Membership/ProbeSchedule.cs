namespace MeshNet.Protocol.Membership;

/// <summary>
/// Picks the next probe target, alternating between a shuffled round-robin of all members (SWIM's bound on the time between this node's probes of a member) and this
/// node's successors in the id ring (a tighter bound on the time between probes by any node).
/// </summary>
internal sealed class ProbeSchedule(SwimContext context)
{
    private const int SkipsMax = 3;

    private readonly List<NodeId> _round = [];
    private bool _ringIsNext;
    private int _ringStep;
    private int _skips;

    public Member? Next()
    {
        IReadOnlyList<Member> reachable = context.Table.Reachable;
        if (reachable.Count == 0)
        {
            return null;
        }

        _ringIsNext = !_ringIsNext;
        return (_ringIsNext ? NextInRing() : null) ?? NextInRound(reachable);
    }

    /// <summary>Members that their relays watch send no routine probes, so the ring closes without them.</summary>
    /// <returns>Null if this node has no successor.</returns>
    public Member? NextInRing()
    {
        MemberTable table = context.Table;
        IReadOnlyList<Member> ring = table.OutboundOnly.Count == 0
            ? table.Reachable
            : [.. table.Reachable.Where(member => !table.IsWatched(member))];
        int successors = Math.Min(context.Options.RingSuccessors, ring.Count);
        if (successors == 0)
        {
            return null;
        }

        _ringStep = (_ringStep + 1) % successors;
        return ring[(IndexAfterSelf(ring) + _ringStep) % ring.Count];
    }

    /// <summary>Leaves out the next turn if it is the round-robin's, three times in four. The ring's bound still holds.</summary>
    public bool TrySkipRound()
    {
        if (!_ringIsNext || context.Options.RingSuccessors == 0)
        {
            return false;
        }

        _skips = (_skips + 1) % (SkipsMax + 1);
        _ringIsNext = _skips == 0;
        return _skips > 0;
    }

    /// <summary>The first member whose id is above this node's; the list is in the order of ids and without this node.</summary>
    private int IndexAfterSelf(IReadOnlyList<Member> reachable)
    {
        int low = 0;
        int high = reachable.Count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (reachable[middle].Id > context.Identity.Id)
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        return low;
    }

    private Member NextInRound(IReadOnlyList<Member> reachable)
    {
        while (true)
        {
            if (_round.Count == 0)
            {
                _round.AddRange(reachable.Select(member => member.Id));
                context.Random.Shuffle(_round);
            }

            NodeId id = _round[^1];
            _round.RemoveAt(_round.Count - 1);
            if (context.Table.TryGet(id, out MemberEntry entry) && entry.IsReachable)
            {
                return entry.Member;
            }
        }
    }
}
