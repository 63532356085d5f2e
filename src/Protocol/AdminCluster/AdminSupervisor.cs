namespace MeshNet.Protocol.AdminCluster;

/// <summary>
/// Decides the life of this host's admin system, so that the admin systems of all live hosts come to be one Akka.Cluster. Membership says who
/// lives; Akka.Cluster is told. There are five rules:
/// <list type="number">
/// <item>While no live host is in a cluster, the one with the lowest id founds one. All others join the largest there is.</item>
/// <item>A cluster's first live member, and no other, declares down who does not live any more.</item>
/// <item>Of several clusters the largest stays. The members of the others restart, and join it.</item>
/// <item>An admin system that the others have shut out restarts.</item>
/// <item>A restart is always the same: declare oneself down, end, begin anew.</item>
/// </list>
/// Every input takes the monotonic time and gives the effects to carry out, in order. <see cref="Advance"/> is due at <see cref="NextWakeUp"/>.
/// </summary>
public sealed class AdminSupervisor(AdminSupervisorOptions options, NodeId self)
{
    private readonly List<AdminSupervisorEffect> _effects = [];
    private readonly SortedSet<(NodeId Host, uint Start)> _downed = [];
    private SortedDictionary<(NodeId Host, uint Start), TimeSpan> _arrivals = [];
    private SortedDictionary<NodeId, AdminPlace> _others = [];
    private IReadOnlyList<AdminMember> _members = [];
    private AdminPlace _place;
    private bool _retired;
    private TimeSpan _now;
    private TimeSpan? _aloneSince;
    private TimeSpan? _elsewhereSince;
    private TimeSpan? _dividedSince;
    private TimeSpan? _calmSince;
    private TimeSpan? _joinAgainAt;
    private bool _hasConverged;
    private bool _isDivided;
    private int _joins;

    /// <summary>Null while only an input can change anything.</summary>
    public TimeSpan? NextWakeUp { get; private set; }

    /// <summary>Members that do not live any more: what Akka.Cluster's failure detector has to say.</summary>
    public ImmutableSortedSet<NodeId> Unreachable { get; private set; } = [];

    /// <summary>The admin systems of all live hosts are one cluster, and have had time to agree on that: Akka.Cluster has nothing to do.</summary>
    public bool IsCalm { get; private set; }

    /// <summary>The admin system runs and is in no cluster: after the daemon's start, and after each <see cref="AdminSupervisorEffect.Restart"/>.</summary>
    /// <param name="start">The uid of its unique address.</param>
    public IReadOnlyList<AdminSupervisorEffect> Started(TimeSpan now, uint start) => Run(now, () => Move(_retired ? AdminPlace.None : new(start, 0)));

    /// <summary>What membership sees, at each change.</summary>
    public IReadOnlyList<AdminSupervisorEffect> See(TimeSpan now, MembershipView view) => Run(now, () =>
    {
        SortedDictionary<NodeId, AdminPlace> others = new(view.Members.Values
            .Where(member => member.Id != self && member.Status is MemberStatus.Alive or MemberStatus.Suspect)
            .ToDictionary(member => member.Id, member => member.Admin));
        _calmSince = others.SequenceEqual(_others) ? _calmSince : null;
        _others = others;
    });

    /// <summary>What Akka.Cluster says of this host's cluster, at each change.</summary>
    /// <param name="members">The oldest first.</param>
    /// <param name="hasConverged">All of them are reached, and have seen this very state.</param>
    public IReadOnlyList<AdminSupervisorEffect> See(TimeSpan now, IReadOnlyList<AdminMember> members, bool hasConverged) => Run(now, () =>
    {
        _dividedSince = members.SequenceEqual(_members) ? _dividedSince : null;
        _members = members;
        _hasConverged = hasConverged;
        _arrivals = new(members.ToDictionary(
            member => (member.Host, member.Start), member => _arrivals.GetValueOrDefault((member.Host, member.Start), now)));

        // A member that was removed may come back with the news of another, and has to be removed again.
        _downed.IntersectWith(_arrivals.Keys);
    });

    /// <summary>The admin system has ended, as it does when others declare it down, or one of them tells it that it was shut out.</summary>
    public IReadOnlyList<AdminSupervisorEffect> ShutOut(TimeSpan now) => Run(now, Restart);

    /// <summary>This host leaves the mesh, or was removed from it.</summary>
    public IReadOnlyList<AdminSupervisorEffect> Retire(TimeSpan now) => Run(now, () =>
    {
        if (!_retired)
        {
            _retired = true;
            Move(AdminPlace.None);
            _effects.Add(new AdminSupervisorEffect.End());
        }
    });

    /// <summary>Does what is due.</summary>
    public IReadOnlyList<AdminSupervisorEffect> Advance(TimeSpan now) => Run(now, () => { });

    private AdminSupervisorEffect[] Run(TimeSpan now, Action input)
    {
        _now = now;
        input();
        NextWakeUp = null;
        IsCalm = false;
        if (_place != AdminPlace.None && !_retired)
        {
            if (_members.Any(IsSelf))
            {
                Keep();
            }
            else
            {
                Seek();
            }
        }

        Unreachable = [.. _members.Where(member => !IsLive(member)).Select(member => member.Host)];
        AdminSupervisorEffect[] taken = [.. _effects];
        _effects.Clear();
        return taken;
    }

    /// <summary>Rule 1, of a host that is in no cluster.</summary>
    private void Seek()
    {
        uint partition = Largest();
        if (partition != 0)
        {
            _aloneSince = null;
            Join(partition);
        }
        else if (HasLongBeen(ref _aloneSince, _others.All(other => other.Key > self || other.Value == AdminPlace.None), options.Settle))
        {
            _aloneSince = null;
            _effects.Add(new AdminSupervisorEffect.Found());
        }
    }

    /// <summary>Asks the members of an island in turn: the way to one of them may be cut.</summary>
    private void Join(uint partition)
    {
        if (_joinAgainAt is null || _joinAgainAt <= _now)
        {
            NodeId[] hosts = [.. _others.Where(other => other.Value.Partition == partition).Select(other => other.Key)];
            _effects.Add(new AdminSupervisorEffect.Join(hosts[_joins++ % hosts.Length]));
            _joinAgainAt = _now + options.JoinTimeout;
        }

        WakeUp(_joinAgainAt);
    }

    /// <summary>Rules 2 and 3, of a host that is in a cluster.</summary>
    private void Keep()
    {
        _joinAgainAt = null;
        AdminMember[] live = [.. _members.Where(member => member.Status < AdminMemberStatus.Quarantined && IsLive(member))];
        if (live.Length == 0)
        {
            return;
        }

        Move(_place with { Partition = Name(live) });
        if (IsSelf(live[0]))
        {
            DownTheDead();
        }

        IsCalm = HasLongBeen(ref _calmSince, _hasConverged && IsWhole(), options.Calm);
        if (HasLongBeen(ref _elsewhereSince, Largest() != _place.Partition, options.Settle))
        {
            Restart();
        }
    }

    private bool IsWhole()
    {
        AdminPlace[] others = [.. _others.Values.Where(place => place != AdminPlace.None)];
        return others.All(place => place.Partition == _place.Partition)
            && others.Length + 1 == _members.Count
            && _members.All(member => member.Status == AdminMemberStatus.Up && IsLive(member));
    }

    /// <summary>
    /// An island has the name of its first member's start. But Akka.Cluster ignores the gossip of hosts that it does not know, so members may know
    /// different ones for ever. They are several islands then, each with a name made of whom it knows.
    /// </summary>
    private uint Name(AdminMember[] live)
    {
        uint name = _isDivided ? _place.Partition : live[0].Start;
        IEnumerable<NodeId> company = _others.Where(other => other.Value.Partition == name).Select(other => other.Key).Append(self);
        bool isWhole = company.Order().SequenceEqual(live.Select(member => member.Host).Order());
        _isDivided = HasLongBeen(ref _dividedSince, !isWhole, options.Timeout);
        return _isDivided ? (uint)live.Aggregate(0UL, (hash, member) => hash ^ SplitMix64.Mix(member.Start)) : live[0].Start;
    }

    private void DownTheDead()
    {
        foreach (AdminMember member in _members)
        {
            bool isLost = member.Status == AdminMemberStatus.Quarantined || !IsLive(member);
            if (isLost && member.Status != AdminMemberStatus.Down && _downed.Add((member.Host, member.Start)))
            {
                _effects.Add(new AdminSupervisorEffect.Down(member.Host));
            }
        }
    }

    private void Restart()
    {
        if (_place != AdminPlace.None)
        {
            Move(AdminPlace.None);
            _effects.Add(new AdminSupervisorEffect.Restart());
        }
    }

    private void Move(AdminPlace place)
    {
        if (_place.Start != place.Start)
        {
            _downed.Clear();
            _aloneSince = null;
            _elsewhereSince = null;
            _dividedSince = null;
            _calmSince = null;
            _isDivided = false;
            _joinAgainAt = null;
        }

        if (_place != place)
        {
            _place = place;
            _effects.Add(new AdminSupervisorEffect.Announce(place));
        }
    }

    /// <summary>The island with the most hosts, of equals the one with the lower name; 0 if there is none.</summary>
    private uint Largest() => _others.Values.Append(_place)
        .Where(place => place.Partition != 0)
        .CountBy(place => place.Partition)
        .OrderByDescending(partition => partition.Value)
        .ThenBy(partition => partition.Key)
        .Select(partition => partition.Key)
        .FirstOrDefault();

    private bool IsSelf(AdminMember member) => member.Host == self && member.Start == _place.Start;

    private bool IsLive(AdminMember member) =>
        IsSelf(member)
        || (_others.TryGetValue(member.Host, out AdminPlace place) && (place.Start == member.Start || MayBeNews(member)));

    /// <summary>Who has just come in may be a member before membership has brought the news of its start.</summary>
    private bool MayBeNews(AdminMember member)
    {
        TimeSpan newsDue = _arrivals[(member.Host, member.Start)] + options.Settle;
        if (newsDue <= _now)
        {
            return false;
        }

        WakeUp(newsDue);
        return true;
    }

    /// <summary>True once this has been so for as long.</summary>
    private bool HasLongBeen(ref TimeSpan? since, bool isSo, TimeSpan time)
    {
        since = isSo ? since ?? _now : null;
        if (since + time <= _now)
        {
            return true;
        }

        WakeUp(since + time);
        return false;
    }

    private void WakeUp(TimeSpan? at) => NextWakeUp = at < NextWakeUp || NextWakeUp is null ? at : NextWakeUp;
}
