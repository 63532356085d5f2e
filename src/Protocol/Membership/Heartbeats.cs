using MeshNet.Protocol.Paths;

namespace MeshNet.Protocol.Membership;

/// <summary>
/// A host that is not open sends each of its relays a link probe every second. These heartbeats and their answers stand
/// in for routine probes: each end of such a pair probes the other when one is late.
/// </summary>
internal sealed class Heartbeats(SwimContext context)
{
    private readonly SortedSet<(TimeSpan At, NodeId Partner)> _byTime = [];
    private SortedDictionary<NodeId, TimeSpan> _lateAt = [];
    private ulong _followedHash;
    private SwimEffect.Vouch? _vouched;

    public TimeSpan? NextDue => _byTime.Count == 0 ? null : _byTime.Min.At + context.Lag.Grace;

    private TimeSpan NextDeadline
    {
        get
        {
            TimeSpan routine = context.Options.ProbeInterval;
            TimeSpan interval = routine > LinkProbes.Interval ? routine : LinkProbes.Interval;
            return context.Now + context.Health.Stretch(interval + context.Options.ProbeTimeout);
        }
    }

    public void Hear(NodeId from)
    {
        if (_lateAt.ContainsKey(from))
        {
            Postpone(from);
        }
    }

    /// <summary>The partners whose heartbeat or answer is late. Each is late again after another interval.</summary>
    public List<Member> TakeLate()
    {
        FollowTable();
        List<Member> late = [];
        while (NextDue <= context.Now)
        {
            NodeId partner = _byTime.Min.Partner;
            late.Add(context.Table.Find(partner)!);
            Postpone(partner);
        }

        return late;
    }

    /// <summary>The transport sends and answers the heartbeats, and must stop that if membership hangs.</summary>
    /// <param name="nextRun">When membership runs again at the latest.</param>
    public void Vouch(TimeSpan nextRun)
    {
        if (_lateAt.Count == 0)
        {
            return;
        }

        SwimEffect.Vouch vouch = new(context.Table.Hash, nextRun + context.Options.ProbeInterval);
        if (vouch != _vouched)
        {
            _vouched = vouch;
            context.Vouch(vouch);
        }
    }

    private void Postpone(NodeId partner)
    {
        _byTime.Remove((_lateAt[partner], partner));
        _lateAt[partner] = NextDeadline;
        _byTime.Add((_lateAt[partner], partner));
    }

    private void FollowTable()
    {
        MemberTable table = context.Table;
        if (_followedHash == table.Hash)
        {
            return;
        }

        _followedHash = table.Hash;
        IEnumerable<Member> partners = table.Self.IsOutboundOnly
            ? table.Reachable.Where(table.Self.IsWatchedBy)
            : table.OutboundOnly.Where(member => member.IsWatchedBy(table.Self));
        SortedDictionary<NodeId, TimeSpan> former = _lateAt;
        _lateAt = [];
        _byTime.Clear();
        foreach (Member partner in partners)
        {
            _lateAt[partner.Id] = former.GetValueOrDefault(partner.Id, NextDeadline);
            _byTime.Add((_lateAt[partner.Id], partner.Id));
        }
    }
}
