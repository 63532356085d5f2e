namespace MeshNet.Protocol.AdminCluster;

/// <summary>
/// Supervises this host's admin system so that those of all live hosts converge on one Akka.Cluster. SWIM membership decides which hosts
/// are alive, and Akka.Cluster follows it. There are five rules:
/// <list type="number">
/// <item>While no live host is in a cluster, the one with the lowest id founds one. All others join the largest there is.</item>
/// <item>Only a cluster's oldest live member downs dead members.</item>
/// <item>Of several clusters the largest stays. The members of the others restart, and join it.</item>
/// <item>An admin system that the others have evicted restarts.</item>
/// <item>Every restart has the same steps: down itself, terminate, start again.</item>
/// </list>
/// Every input takes the monotonic time and returns the effects to carry out, in order. <see cref="Advance"/> is due at <see cref="NextWakeUp"/>.
/// </summary>
public sealed class AdminSupervisor(AdminSupervisorOptions options, NodeId self)
{
    private readonly List<AdminSupervisorEffect> _effects = [];
    private readonly SortedSet<(NodeId Host, uint Start)> _downed = [];
    private SortedDictionary<(NodeId Host, uint Start), TimeSpan> _arrivals = [];
    private SortedDictionary<NodeId, AdminPosition> _others = [];
    private IReadOnlyList<AdminMember> _members = [];
    private AdminPosition _place;
    private bool _retired;
    private TimeSpan _now;
    private TimeSpan? _aloneSince;
    private TimeSpan? _elsewhereSince;
    private TimeSpan? _dividedSince;
    private TimeSpan? _stableSince;
    private TimeSpan? _joinAgainAt;
    private bool _hasConverged;
    private bool _isDivided;
    private int _joins;

    /// <summary>Null while only an input can change anything.</summary>
    public TimeSpan? NextWakeUp { get; private set; }

    /// <summary>Dead members, for Akka.Cluster's failure detector to report.</summary>
    public ImmutableSortedSet<NodeId> Unreachable { get; private set; } = [];

    /// <summary>The admin systems of all live hosts form one cluster and have had time to converge, so Akka.Cluster can idle.</summary>
    public bool IsCalm { get; private set; }

    /// <summary>The admin system runs and is in no cluster: after the daemon's start, and after each <see cref="AdminSupervisorEffect.Restart"/>.</summary>
    /// <param name="start">The uid of its unique address.</param>
    public IReadOnlyList<AdminSupervisorEffect> Started(TimeSpan now, uint start) => Run(now, () => Move(_retired ? AdminPosition.None : new(start, 0)));

    /// <summary>Takes the SWIM membership view, on every change.</summary>
    public IReadOnlyList<AdminSupervisorEffect> See(TimeSpan now, MembershipView view) => Run(now, () =>
    {
        SortedDictionary<NodeId, AdminPosition> others = new(view.Members.Values
            .Where(member => member.Id != self && member.Status is MemberStatus.Alive or MemberStatus.Suspect)
            .ToDictionary(member => member.Id, member => member.Admin));
        _stableSince = others.SequenceEqual(_others) ? _stableSince : null;
        _others = others;
    });

    /// <summary>Takes Akka.Cluster's state of this host's cluster, on every change.</summary>
    /// <param name="members">The oldest first.</param>
    /// <param name="hasConverged">All members are reachable and have seen this state.</param>
    public IReadOnlyList<AdminSupervisorEffect> See(TimeSpan now, IReadOnlyList<AdminMember> members, bool hasConverged) => Run(now, () =>
    {
        _dividedSince = members.SequenceEqual(_members) ? _dividedSince : null;
        _members = members;
        _hasConverged = hasConverged;
        _arrivals = new(members.ToDictionary(
            member => (member.Host, member.Start), member => _arrivals.GetValueOrDefault((member.Host, member.Start), now)));

        // Gossip can bring a removed member back, and it must then be downed again.
        _downed.IntersectWith(_arrivals.Keys);
    });

    /// <summary>The admin system terminated because others downed it, or a member reported its eviction.</summary>
    public IReadOnlyList<AdminSupervisorEffect> ShutOut(TimeSpan now) => Run(now, Restart);

    /// <summary>This host leaves the mesh, or was removed from it.</summary>
    public IReadOnlyList<AdminSupervisorEffect> Retire(TimeSpan now) => Run(now, () =>
    {
        if (!_retired)
        {
            _retired = true;
            Move(AdminPosition.None);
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
        if (_place != AdminPosition.None && !_retired)
        {
            if (_members.Any(IsSelf))
            {
                Supervise();
            }
            else
            {
                JoinOrFound();
            }
        }

        Unreachable = [.. _members.Where(member => !IsLive(member)).Select(member => member.Host)];
        AdminSupervisorEffect[] taken = [.. _effects];
        _effects.Clear();
        return taken;
    }

    /// <summary>Rule 1, for a host that is in no cluster.</summary>
    private void JoinOrFound()
    {
        uint partition = Largest();
        if (partition != 0)
        {
            _aloneSince = null;
            Join(partition);
        }
        else if (HasHeldFor(ref _aloneSince, _others.All(other => other.Key > self || other.Value == AdminPosition.None), options.Settle))
        {
            _aloneSince = null;
            _effects.Add(new AdminSupervisorEffect.Found());
        }
    }

    /// <summary>Tries the members of a partition in turn, since some may be unreachable.</summary>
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

    /// <summary>Rules 2 and 3, for a host that is in a cluster.</summary>
    private void Supervise()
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

        IsCalm = HasHeldFor(ref _stableSince, _hasConverged && IsWhole(), options.Calm);
        if (HasHeldFor(ref _elsewhereSince, Largest() != _place.Partition, options.Settle))
        {
            Restart();
        }
    }

    private bool IsWhole()
    {
        AdminPosition[] others = [.. _others.Values.Where(place => place != AdminPosition.None)];
        return others.All(place => place.Partition == _place.Partition)
            && others.Length + 1 == _members.Count
            && _members.All(member => member.Status == AdminMemberStatus.Up && IsLive(member));
    }

    /// <summary>
    /// A partition is named after its oldest member's uid. But Akka.Cluster ignores gossip from unknown hosts, so member lists can diverge for good. Each distinct
    /// list then counts as a partition, named by a hash of its members.
    /// </summary>
    private uint Name(AdminMember[] live)
    {
        uint name = _isDivided ? _place.Partition : live[0].Start;
        IEnumerable<NodeId> hosts = _others.Where(other => other.Value.Partition == name).Select(other => other.Key).Append(self);
        bool isWhole = hosts.Order().SequenceEqual(live.Select(member => member.Host).Order());
        _isDivided = HasHeldFor(ref _dividedSince, !isWhole, options.Timeout);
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
        if (_place != AdminPosition.None)
        {
            Move(AdminPosition.None);
            _effects.Add(new AdminSupervisorEffect.Restart());
        }
    }

    private void Move(AdminPosition place)
    {
        if (_place.Start != place.Start)
        {
            _downed.Clear();
            _aloneSince = null;
            _elsewhereSince = null;
            _dividedSince = null;
            _stableSince = null;
            _isDivided = false;
            _joinAgainAt = null;
        }

        if (_place != place)
        {
            _place = place;
            _effects.Add(new AdminSupervisorEffect.Announce(place));
        }
    }

    /// <summary>The partition with the most hosts, ties going to the lower name; 0 if there is none.</summary>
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
        || (_others.TryGetValue(member.Host, out AdminPosition place) && (place.Start == member.Start || IsInGracePeriod(member)));

    /// <summary>Grace period: a new member can appear in Akka.Cluster before SWIM has announced its uid.</summary>
    private bool IsInGracePeriod(AdminMember member)
    {
        TimeSpan graceEnd = _arrivals[(member.Host, member.Start)] + options.Settle;
        if (graceEnd <= _now)
        {
            return false;
        }

        WakeUp(graceEnd);
        return true;
    }

    /// <summary>True once the condition has held for the given time.</summary>
    private bool HasHeldFor(ref TimeSpan? since, bool condition, TimeSpan time)
    {
        since = condition ? since ?? _now : null;
        if (since + time <= _now)
        {
            return true;
        }

        WakeUp(since + time);
        return false;
    }

    private void WakeUp(TimeSpan? at) => NextWakeUp = at < NextWakeUp || NextWakeUp is null ? at : NextWakeUp;
}
