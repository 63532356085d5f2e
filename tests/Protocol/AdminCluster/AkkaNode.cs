using MeshNet.Protocol.AdminCluster;

namespace MeshNet.Protocol.Tests.AdminCluster;

/// <summary>What an admin system needs of its host.</summary>
internal interface IAkkaHost
{
    NodeId Id { get; }

    AdminSupervisor AdminSupervisor { get; }

    TimeSpan Now { get; }

    SplitMix64 Random { get; }

    /// <summary>Does something in a while, unless the host's power is cut before.</summary>
    void After(TimeSpan delay, Action action);

    /// <summary>From admin system to admin system, if both ways between the hosts are open.</summary>
    void Send(AkkaNode from, NodeId to, Action<AkkaNode> message);

    void HearOfMembers();

    void HearOfQuarantine();

    void HearOfEnd();

    /// <summary>Does what the steward wants.</summary>
    void Carry(AdminSupervisorEffect effect);

    /// <summary>Does all of it, and asks the steward again when that is due.</summary>
    void Obey(AdminSupervisor supervisor, IReadOnlyList<AdminSupervisorEffect> effects)
    {
        foreach (AdminSupervisorEffect effect in effects)
        {
            Carry(effect);
        }

        if (supervisor.NextWakeUp is { } due)
        {
            After(due > Now ? due - Now : TimeSpan.Zero, () =>
            {
                if (supervisor.NextWakeUp <= Now)
                {
                    Obey(supervisor, supervisor.Advance(Now));
                }
            });
        }
    }
}

/// <summary>
/// Akka.Cluster as it was measured, of one admin system. Joiners stay out while somebody unreachable is not declared down, two clusters
/// never become one, a member ignores that it is told to join, and who was declared down ends and is never let in again.
/// </summary>
internal sealed class AkkaNode(IAkkaHost host, uint start)
{
    /// <summary>As admin.conf sets it.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    private readonly SortedSet<Incarnate> _quarantined = [];
    private TimeSpan _beatAt;
    private TimeSpan _talkedAt;
    private NodeId? _joining;
    private int _ticksAsDown;

    public Incarnate Self { get; } = new(host.Id, start);

    public AkkaGossip Gossip { get; private set; } = AkkaGossip.Empty;

    /// <summary>As the steward hears of them: the oldest first.</summary>
    public AdminMember[] Members => [.. Gossip.Members
        .OrderBy(member => member.Value.Age)
        .Select(member => new AdminMember(member.Key.Host, member.Key.Start, StatusOf(member.Key)))];

    public bool HasConverged => Gossip.HasConverged(Self) && !Gossip.Unreachable.Any();

    public bool HasEnded { get; private set; }

    private bool IsMember => !Gossip.Members.IsEmpty;

    private bool IsDown => IsMember && Gossip.Members[Self].Status == AkkaStatus.Down;

    public void Begin()
    {
        host.After(Tick * host.Random.NextFraction(), Beat);
        host.After(Tick * host.Random.NextFraction(), Talk);
    }

    public void End() => HasEnded = true;

    public void Join(NodeId target)
    {
        if (IsMember || HasEnded)
        {
            return;
        }

        if (target == host.Id)
        {
            Change(Gossip with { Members = Gossip.Members.Add(Self, new AkkaMember(AkkaStatus.Up, 1)) });
            return;
        }

        _joining = target;
        host.Send(this, target, other => other.Admit(this));
    }

    public void Down(NodeId target)
    {
        Incarnate[] meant = [.. Gossip.Members.Keys.Where(member => member.Host == target && Gossip.Members[member].Status != AkkaStatus.Down)];
        foreach (Incarnate member in meant)
        {
            Change(Gossip with
            {
                Members = Gossip.Members.SetItem(member, Gossip.Members[member] with { Status = AkkaStatus.Down }),
                Seen = Gossip.Seen.Remove(member),
            });
            if (member != Self)
            {
                Tell(member);
            }
        }

        if (meant.Contains(Self))
        {
            Gossip.Members.Keys.Where(member => member != Self).Take(5).ToList().ForEach(Tell);
        }
    }

    private void Admit(AkkaNode joiner)
    {
        if (!IsMember || IsDown)
        {
            return;
        }

        Incarnate[] former = [.. Gossip.Members.Keys.Where(member => member.Host == joiner.Self.Host)];
        if (former.Length > 0 && former[0] != joiner.Self)
        {
            // It has to come again once its former start is gone.
            if (Gossip.Members[former[0]].Status != AkkaStatus.Down)
            {
                Change(Gossip.Observe(Self, Gossip.Observations.GetValueOrDefault(Self)?.Unreachable.Add(former[0]) ?? [former[0]]));
                Down(joiner.Self.Host);
            }

            return;
        }

        if (former.Length == 0)
        {
            Change(Gossip with { Members = Gossip.Members.Add(joiner.Self, new AkkaMember(AkkaStatus.Joining)) });
        }

        AkkaGossip welcome = Gossip;
        host.Send(this, joiner.Self.Host, other => other.Enter(this, joiner.Self, welcome));
    }

    private void Enter(AkkaNode from, Incarnate meant, AkkaGossip gossip)
    {
        if (!IsMember && meant == Self && _joining == from.Self.Host)
        {
            Take(gossip);
            Tell(from.Self);
        }
    }

    private void Beat()
    {
        if (IsDue(ref _beatAt) && IsMember && !HasEnded)
        {
            Observe();
            Lead();
            EndWhenDown();
        }

        Again(Tick, Beat);
    }

    private void Talk()
    {
        if (IsDue(ref _talkedAt) && IsMember && !HasEnded)
        {
            Spread();
            if (Hurries())
            {
                Again(Tick / 3, SpreadAgain);
                Again(Tick * 2 / 3, SpreadAgain);
            }
        }

        Again(Tick, Talk);

        bool Hurries() => Gossip.Members.Values.Any(member => member.Status == AkkaStatus.Down) || Gossip.Seen.Count < Gossip.Members.Count / 2;

        void SpreadAgain()
        {
            if (!HasEnded && Hurries())
            {
                Spread();
            }
        }
    }

    /// <summary>SleepingScheduler stretches a periodic timer to the supervisor's interval.</summary>
    private bool IsDue(ref TimeSpan last)
    {
        bool isDue = host.Now - last > host.AdminSupervisor.Interval - (Tick / 2);
        last = isDue ? host.Now : last;
        return isDue;
    }

    private void Again(TimeSpan after, Action action)
    {
        if (!HasEnded)
        {
            host.After(after, action);
        }
    }

    /// <summary>The failure detector says what the steward says.</summary>
    private void Observe()
    {
        ImmutableSortedSet<Incarnate> unreachable =
            [.. Gossip.Members.Keys.Where(member => member != Self && (host.AdminSupervisor.Unreachable.Contains(member.Host) || _quarantined.Contains(member)))];
        if (!unreachable.SetEquals(Gossip.Observations.GetValueOrDefault(Self)?.Unreachable ?? []))
        {
            Change(Gossip.Observe(Self, unreachable));
        }
    }

    private void Spread()
    {
        Incarnate[] reachable = [.. Gossip.Members.Keys.Where(member => member != Self && !Gossip.IsUnreachableFor(Self, member))];
        Incarnate[] behind = [.. reachable.Where(member => !Gossip.Seen.Contains(member))];
        Incarnate[] targets = behind.Length > 0 && host.Random.NextFraction() < 0.8 ? behind : reachable;
        if (targets.Length > 0)
        {
            Tell(targets[host.Random.Next(targets.Length)]);
        }
    }

    private void Tell(Incarnate member)
    {
        AkkaGossip told = Gossip;
        if (!_quarantined.Contains(member))
        {
            host.Send(this, member.Host, other => other.Hear(this, member, told));
        }
    }

    private void Hear(AkkaNode from, Incarnate meant, AkkaGossip told)
    {
        if (_quarantined.Contains(from.Self))
        {
            host.Send(this, from.Self.Host, other => other.HearOfQuarantine(from.Self));
            return;
        }

        if (meant != Self || !IsMember || !Gossip.Members.ContainsKey(from.Self) || Gossip.IsUnreachableFor(Self, from.Self) || !told.Members.ContainsKey(Self))
        {
            return;
        }

        bool isNewer = told.IsAheadOf(Gossip);
        bool isOlder = Gossip.IsAheadOf(told);
        Take(isNewer && isOlder ? told.Merge(Gossip) : isNewer ? told : isOlder ? Gossip : told with { Seen = told.Seen.Union(Gossip.Seen) });
        if (isOlder || !told.Seen.Contains(Self))
        {
            Tell(from.Self);
        }
    }

    private void HearOfQuarantine(Incarnate meant)
    {
        if (meant == Self && !HasEnded)
        {
            host.HearOfQuarantine();
        }
    }

    private void Lead()
    {
        Incarnate[] eligible = [.. Gossip.Members.Keys
            .Where(member => member == Self || (Gossip.Members[member].Status != AkkaStatus.Down && !Gossip.Unreachable.Contains(member)))];
        Incarnate leader = eligible.Where(member => Gossip.Members[member].Status == AkkaStatus.Up).FirstOrDefault(eligible[0]);
        if (leader != Self || !Gossip.HasConverged(Self))
        {
            return;
        }

        Incarnate[] removed = [.. Gossip.Unreachable.Where(member => member != Self && Gossip.Members[member].Status == AkkaStatus.Down)];
        Incarnate[] joined = [.. Gossip.Members.Keys.Where(member => Gossip.Members[member].Status == AkkaStatus.Joining)];
        if (removed.Length + joined.Length > 0)
        {
            int age = Gossip.Members.Values.Select(member => member.Age).Where(age => age < int.MaxValue).Append(0).Max();
            AkkaGossip rest = Gossip.Without(removed);
            Change(rest with
            {
                Members = rest.Members.SetItems(joined.Select(member => KeyValuePair.Create(member, new AkkaMember(AkkaStatus.Up, ++age)))),
            });
        }
    }

    private void EndWhenDown()
    {
        if (IsDown && (++_ticksAsDown > 4 || Gossip.Members.Keys
            .Where(member => Gossip.Members[member].Status == AkkaStatus.Down)
            .All(member => Gossip.Seen.Contains(member) || Gossip.Unreachable.Contains(member))))
        {
            End();
            host.HearOfEnd();
        }
    }

    private AdminMemberStatus StatusOf(Incarnate member) => Gossip.Members[member].Status switch
    {
        AkkaStatus.Down => AdminMemberStatus.Down,
        _ when _quarantined.Contains(member) => AdminMemberStatus.Quarantined,
        AkkaStatus.Joining => AdminMemberStatus.Joining,
        _ => AdminMemberStatus.Up,
    };

    private void Change(AkkaGossip gossip) => Take(gossip.ChangedBy(Self));

    private void Take(AkkaGossip gossip)
    {
        bool wasDown = IsDown;
        _quarantined.UnionWith(Gossip.Members.Keys.Where(member => !gossip.Members.ContainsKey(member)));
        Gossip = gossip with { Seen = gossip.Seen.Add(Self) };
        if (!wasDown && IsDown)
        {
            host.After(TimeSpan.FromMilliseconds(100), EndWhenDown);
        }

        host.HearOfMembers();
    }
}
