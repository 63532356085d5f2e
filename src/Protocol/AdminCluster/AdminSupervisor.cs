namespace MeshNet.Protocol.AdminCluster;

/// <summary>
/// Supervises this host's admin system so that those of all live hosts converge on one Akka.Cluster. SWIM membership decides which hosts
/// are alive, and Akka.Cluster follows it. There are five rules:
/// <list type="number">
/// <item>While no live host is in a cluster, the one with the lowest id founds one. All others join the largest there is.</item>
/// <item>Only a cluster's oldest live member downs dead members: after a grace period, or once they keep somebody from joining.</item>
/// <item>Of several clusters the largest stays. The members of the others restart, and join it.</item>
/// <item>An admin system that the others have evicted restarts.</item>
/// <item>Every restart has the same steps: down itself, terminate, start again.</item>
/// </list>
/// In a large mesh this work must not add to an overload, so it is held down while membership changes or this host is slow, and the hosts then join one after another.
/// Every input takes the monotonic time and returns the effects to carry out, in order. <see cref="Advance"/> is due at <see cref="NextWakeUp"/>.
/// </summary>
public sealed class AdminSupervisor(AdminSupervisorOptions options, NodeId self)
{
    /// <summary>In a large mesh only so many members report the dead: each report becomes part of the state that all members gossip.</summary>
    private const int ObserversMax = 3;

    /// <summary>A wake-up that is later than this shows that the host is short of CPU time.</summary>
    private static readonly TimeSpan LagMax = TimeSpan.FromSeconds(1);

    /// <summary>Each suspicion extends the hold-down by this much. A large mesh always has some, and an overloaded one has many.</summary>
    private static readonly TimeSpan HoldPerSuspicion = TimeSpan.FromSeconds(1);

    private readonly List<AdminSupervisorEffect> _effects = [];
    private readonly HoldDownClock _clock = new();
    private readonly SortedSet<(NodeId Host, uint Start)> _downed = [];
    private SortedDictionary<(NodeId Host, uint Start), TimeSpan> _arrivals = [];
    private SortedList<NodeId, AdminPosition> _others = [];
    private SortedSet<NodeId> _suspects = [];
    private SortedSet<NodeId> _dead = [];
    private IReadOnlyList<AdminMember> _members = [];
    private AdminSupervisorOptions _timing = options.For(1);
    private AdminPosition _place;
    private AdminPosition _announced;
    private bool _retired;
    private TimeSpan? _waitingSince;
    private TimeSpan? _deadSince;
    private TimeSpan? _aloneSince;
    private TimeSpan? _elsewhereSince;
    private TimeSpan? _dividedSince;
    private TimeSpan? _stableSince;
    private TimeSpan? _joinAgainAt;
    private bool _hasConverged;
    private bool _isDivided;
    private bool _knowsCluster;
    private int _joins;
    private int _restarts;

    /// <summary>Null while only an input can change anything.</summary>
    public TimeSpan? NextWakeUp { get; private set; }

    /// <summary>Dead members, for Akka.Cluster's failure detector to report.</summary>
    public ImmutableSortedSet<NodeId> Unreachable { get; private set; } = [];

    /// <summary>The period of Akka.Cluster's timers. It is long during a hold-down, and once all live hosts form one cluster and have had time to converge.</summary>
    public TimeSpan Interval { get; private set; } = options.GossipInterval;

    private TimeSpan Now => _clock.Now;

    private bool IsSmall => _timing.HoldDown == TimeSpan.Zero;

    /// <summary>The admin system runs and is in no cluster: after the daemon's start, and after each <see cref="AdminSupervisorEffect.Restart"/>.</summary>
    /// <param name="start">The uid of its unique address.</param>
    public IReadOnlyList<AdminSupervisorEffect> Started(TimeSpan now, uint start) => Run(now, () => Move(_retired ? AdminPosition.None : new(start, 0)));

    /// <summary>Takes the SWIM membership view, on every change.</summary>
    public IReadOnlyList<AdminSupervisorEffect> See(TimeSpan now, MembershipView view) => Run(now, () =>
    {
        SortedList<NodeId, AdminPosition> others = new(view.Members.Count);
        SortedSet<NodeId> suspects = [];
        _dead = [];
        foreach (Member member in view.Members.Values.Where(member => member.Id != self && member.Status != MemberStatus.Left))
        {
            if (member.Status == MemberStatus.Dead)
            {
                _dead.Add(member.Id);
                continue;
            }

            others.Add(member.Id, member.Admin);
            if (member.Status == MemberStatus.Suspect)
            {
                suspects.Add(member.Id);
            }
        }

        // The dead count, because an overloaded host takes most of the mesh for dead.
        _timing = options.For(1 + others.Count + _dead.Count);
        bool isSameHosts = others.Keys.SequenceEqual(_others.Keys);
        _clock.Hold(isSameHosts ? HoldPerSuspicion * suspects.Except(_suspects).Count() : _timing.HoldDown, _timing.HoldDown);
        _deadSince = isSameHosts ? _deadSince : null;
        _stableSince = isSameHosts && others.Values.SequenceEqual(_others.Values) ? _stableSince : null;
        (_others, _suspects) = (others, suspects);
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
            member => (member.Host, member.Start), member => _arrivals.GetValueOrDefault((member.Host, member.Start), Now)));

        // Gossip can bring a downed member back, even before this host has seen it removed, and it must then be downed again.
        _downed.IntersectWith(members.Where(member => member.Status != AdminMemberStatus.Down).Select(member => (member.Host, member.Start)));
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
        _clock.Advance(now);
        if (now - NextWakeUp > LagMax)
        {
            _clock.Hold(_timing.HoldDown, _timing.HoldDown);
        }

        input();
        NextWakeUp = null;
        if (_clock.IsHeld)
        {
            Interval = _timing.IdleInterval;
            WakeUp(Now);
        }
        else
        {
            Decide();
        }

        AdminSupervisorEffect[] taken = [.. _effects];
        _effects.Clear();
        return taken;
    }

    private void Decide()
    {
        Interval = _timing.GossipInterval;
        AdminMember[] live = [.. _members.Where(member => member.Status < AdminMemberStatus.Quarantined && IsLive(member))];
        if (_place != AdminPosition.None && !_retired)
        {
            if (_members.Any(IsSelf))
            {
                Supervise(live);
            }
            else
            {
                JoinOrFound();
            }
        }

        bool isObserver = IsSmall || live.Take(ObserversMax).Any(IsSelf);
        Unreachable = [.. _members.Where(member => isObserver && !IsLive(member)).Select(member => member.Host)];
    }

    /// <summary>Rule 1, for a host that is in no cluster.</summary>
    private void JoinOrFound()
    {
        uint partition = Largest();
        if (_knowsCluster != (partition != 0))
        {
            (_knowsCluster, _waitingSince, _aloneSince) = (partition != 0, null, null);
        }

        if (!HasHeldFor(ref _waitingSince, true, Turn()))
        {
            return;
        }

        if (_knowsCluster)
        {
            Join(partition);
            return;
        }

        Announce();
        if (HasHeldFor(ref _aloneSince, _others.All(other => other.Key > self || other.Value == AdminPosition.None), _timing.Settle))
        {
            _aloneSince = null;
            _effects.Add(new AdminSupervisorEffect.Found());
        }
    }

    /// <summary>How long this host waits before it joins or founds. The uid is random, so this spreads the hosts evenly, over more time after restarts.</summary>
    private TimeSpan Turn() => new BackOff(2 * _timing.HoldDown, 8 * _timing.HoldDown).After(_restarts + 1) * (SplitMix64.Mix(_place.Start) / (double)ulong.MaxValue);

    /// <summary>Tries the members of a partition in turn, since some may be unreachable. The oldest is first: joins through one member need no merging.</summary>
    private void Join(uint partition)
    {
        if (_joinAgainAt is null || _joinAgainAt <= Now)
        {
            if (_joins > 0)
            {
                // The cluster may still have this host's previous uid, and removes it once it knows of the new one.
                Announce();
            }

            NodeId[] hosts = [.. _others.Where(other => other.Value.Partition == partition).OrderBy(other => other.Value.Start != partition).Select(other => other.Key)];
            _effects.Add(new AdminSupervisorEffect.Join(hosts[_joins++ % hosts.Length]));
            _joinAgainAt = Now + _timing.JoinTimeout;
        }

        WakeUp(_joinAgainAt);
    }

    /// <summary>Rules 2 and 3, for a host that is in a cluster.</summary>
    private void Supervise(AdminMember[] live)
    {
        _joinAgainAt = null;
        if (live.Length == 0)
        {
            return;
        }

        Move(_place with { Partition = Name(live) });
        if (IsSelf(live[0]) && !MayWaitForTheDead())
        {
            DownTheDead();
        }

        if (HasHeldFor(ref _stableSince, _hasConverged && IsWhole(), _timing.Calm))
        {
            (Interval, _restarts) = (_timing.IdleInterval, 0);
        }

        if (HasHeldFor(ref _elsewhereSince, Largest() != _place.Partition, _timing.Settle))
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

        // Without this, a lone member would take its former name back at once, before the host that it does not know has had time to restart.
        bool isNameTaken = _isDivided && _others.Any(other => other.Value.Partition == live[0].Start && live.All(member => member.Host != other.Key));
        _isDivided = HasHeldFor(ref _dividedSince, !isWhole || isNameTaken, _timing.Timeout);
        return _isDivided ? (uint)live.Aggregate(0UL, (hash, member) => hash ^ SplitMix64.Mix(member.Start)) : live[0].Start;
    }

    /// <summary>An unreachable member only keeps Akka.Cluster from admitting and removing others.</summary>
    private bool MayWaitForTheDead() =>
        !HasHeldFor(ref _deadSince, _members.Any(member => _dead.Contains(member.Host)), _timing.DownGrace)
        && _members.All(member => member.Status == AdminMemberStatus.Up && (IsLive(member) || _dead.Contains(member.Host)));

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
            _restarts++;
            _effects.Add(new AdminSupervisorEffect.Restart());
        }
    }

    private void Move(AdminPosition place)
    {
        if (_place.Start != place.Start)
        {
            _downed.Clear();
            _joins = 0;
            _waitingSince = null;
            _deadSince = null;
            _aloneSince = null;
            _elsewhereSince = null;
            _dividedSince = null;
            _stableSince = null;
            _isDivided = false;
            _joinAgainAt = null;
        }

        // An announcement costs every host some work, so a large mesh hears of the steps on the way into a cluster only where they matter.
        _place = place;
        if (IsSmall || _retired || place.Partition != 0)
        {
            Announce();
        }
    }

    private void Announce()
    {
        if (_announced != _place)
        {
            _announced = _place;
            _effects.Add(new AdminSupervisorEffect.Announce(_place));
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
        TimeSpan graceEnd = _arrivals[(member.Host, member.Start)] + _timing.Settle;
        if (graceEnd <= Now)
        {
            return false;
        }

        WakeUp(graceEnd);
        return true;
    }

    /// <summary>True once the condition has held for the given time.</summary>
    private bool HasHeldFor(ref TimeSpan? since, bool condition, TimeSpan time)
    {
        since = condition ? since ?? Now : null;
        if (since + time <= Now)
        {
            return true;
        }

        WakeUp(since + time);
        return false;
    }

    private void WakeUp(TimeSpan? time)
    {
        TimeSpan? at = time is { } held ? _clock.MonotonicAt(held) : null;
        NextWakeUp = at < NextWakeUp || NextWakeUp is null ? at : NextWakeUp;
    }
}
