using System.Text;
using MeshNet.Protocol.AdminCluster;

namespace MeshNet.Protocol.Tests.AdminCluster;

/// <summary>
/// Hosts under virtual time, on links that can be cut. Membership is not run here but imitated: each host comes to see the truth after a
/// time of its own, so that views disagree for seconds.
/// </summary>
internal sealed class AdminSupervisorMesh(ulong seed, AdminSupervisorSabotage broken = AdminSupervisorSabotage.None)
{
    private readonly PriorityQueue<Action, (TimeSpan At, long Order)> _events = new();
    private readonly SortedSet<(NodeId, NodeId)> _cuts = [];
    private readonly StringBuilder _log = new();
    private long _order;

    public AdminSupervisorSabotage Broken { get; } = broken;

    public AdminSupervisorOptions Options { get; } = broken == AdminSupervisorSabotage.DivisionIsIgnored ? new() { Timeout = TimeSpan.FromDays(1) } : new();

    public SplitMix64 Random { get; } = new(seed);

    public TimeSpan Now { get; private set; }

    /// <summary>When it last changed who lives, or what a host holds of that.</summary>
    public TimeSpan AgreedAt { get; private set; }

    public List<AdminSupervisorHost> Hosts { get; } = [];

    public string Log => _log.ToString();

    public void Note(string what) => _log.AppendLine(CultureInfo.InvariantCulture, $"{Now.TotalSeconds,6:0.0} s  {what}");

    public TimeSpan Between(double secondsMin, double secondsMax) =>
        TimeSpan.FromSeconds(secondsMin + ((secondsMax - secondsMin) * Random.NextFraction()));

    public AdminSupervisorHost Add()
    {
        // Ids are not in the order in which hosts come.
        AdminSupervisorHost host = new(this, new NodeId(((UInt128)Random.Next(1000) * 1000) + (UInt128)Hosts.Count));
        Hosts.Add(host);
        return host;
    }

    /// <summary>Does something on a host, unless its power is cut before; a frozen host does it once it goes on.</summary>
    public void After(AdminSupervisorHost host, TimeSpan delay, Action action)
    {
        int life = host.Life;
        After(delay, () =>
        {
            if (host.Life == life && host.IsFrozen)
            {
                host.WhenResumed(action);
            }
            else if (host.Life == life && host.IsOn)
            {
                action();
            }
        });
    }

    public void After(TimeSpan delay, Action action) => _events.Enqueue(action, (Now + delay, _order++));

    public void RunFor(TimeSpan time)
    {
        TimeSpan end = Now + time;
        while (_events.TryPeek(out _, out (TimeSpan At, long Order) next) && next.At <= end)
        {
            Now = next.At;
            _events.Dequeue()();
        }

        Now = end;
    }

    /// <summary>From admin system to admin system. Streams need both ways of a link.</summary>
    public void Send(AkkaNode from, NodeId to, Action<AkkaNode> message)
    {
        AdminSupervisorHost target = Hosts.Single(host => host.Id == to);
        if (from.HasEnded || !IsLinked(from.Self.Host, to) || (target.IsFrozen && Random.Next(2) == 0))
        {
            return;
        }

        After(target, Between(0.001, Random.Next(20) == 0 ? 0.5 : 0.01), () =>
        {
            if (target.Admin is { } admin && IsLinked(from.Self.Host, to))
            {
                message(admin);
            }
        });
    }

    public void Cut(AdminSupervisorHost one, AdminSupervisorHost other)
    {
        _cuts.Add((one.Id, other.Id));
        _cuts.Add((other.Id, one.Id));
    }

    public bool HasCuts => _cuts.Count > 0;

    public void Heal()
    {
        _cuts.Clear();
        LinksChanged();
    }

    /// <summary>Each host finds out in its own time.</summary>
    public void LinksChanged()
    {
        AgreedAt = Now;
        foreach (AdminSupervisorHost observer in Hosts.Where(host => host.IsOn))
        {
            foreach (AdminSupervisorHost subject in Hosts.Where(host => host != observer))
            {
                bool dies = Truth(observer, subject) == MemberStatus.Dead;
                After(observer, dies ? Between(3, 8) : Between(0.05, 1.5), () => Look(observer, subject));
            }
        }
    }

    /// <summary>One host is wrong about another for some time.</summary>
    public void Doubt(AdminSupervisorHost observer, AdminSupervisorHost subject, TimeSpan time)
    {
        After(observer, TimeSpan.Zero, () => Believe(observer, subject, MemberStatus.Dead));
        After(observer, time, () => Look(observer, subject));
    }

    /// <summary>News of an admin system's place goes to all that can be reached; now and then it is lost, and repaired later.</summary>
    public void Spread(AdminSupervisorHost host)
    {
        (AdminPosition place, int number) = (host.Place, host.Announcements);
        foreach (AdminSupervisorHost other in Hosts.Where(other => other != host && other.IsOn))
        {
            After(other, Random.Next(20) == 0 ? Between(0.1, 2) : Between(0.001, 0.02), () =>
            {
                if (AreConnected(host, other) && other.Sight.TakePlace(host.Id, place, number))
                {
                    other.HearOfHosts();
                }
            });
        }
    }

    /// <summary>All live hosts, and nobody else, are members of one cluster, and none of them waits for anything.</summary>
    public bool IsClean() => IsTogether() && Hosts.Where(host => host.IsLive).All(host => host.Admin!.Gossip.Members.Count == Hosts.Count(one => one.IsLive));

    /// <summary>All live hosts are members of one cluster, up and reachable. Dead ones may still be members too.</summary>
    public bool IsTogether()
    {
        AdminSupervisorHost[] live = [.. Hosts.Where(host => host.IsLive)];
        SortedSet<Incarnate> expected = [.. live.Where(host => host.Admin is not null).Select(host => host.Admin!.Self)];
        return expected.Count == live.Length && live.All(host =>
            expected.All(one => host.Admin!.Gossip.Members.GetValueOrDefault(one)?.Status == AkkaStatus.Up) && !expected.Overlaps(host.Admin!.Gossip.Unreachable));
    }

    private void Look(AdminSupervisorHost observer, AdminSupervisorHost subject)
    {
        MemberStatus? truth = Truth(observer, subject);
        if (observer.Sight.StatusOf(subject.Id) != truth)
        {
            Believe(observer, subject, truth);
        }
        else if (truth == MemberStatus.Alive && observer.Sight.TakePlace(subject.Id, subject.Place, subject.Announcements))
        {
            observer.HearOfHosts();
        }
    }

    private void Believe(AdminSupervisorHost observer, AdminSupervisorHost subject, MemberStatus? status)
    {
        AgreedAt = Now;
        observer.Sight.Take(subject, status);
        observer.HearOfHosts();
    }

    private MemberStatus? Truth(AdminSupervisorHost observer, AdminSupervisorHost subject) =>
        subject.IsGone ? null : AreConnected(observer, subject) ? MemberStatus.Alive : MemberStatus.Dead;

    /// <summary>Membership asks third hosts too: it takes a cut through the whole mesh to part two hosts.</summary>
    private bool AreConnected(AdminSupervisorHost one, AdminSupervisorHost other)
    {
        if (_cuts.Count == 0 || !one.IsOn || !other.IsOn || other.IsFrozen)
        {
            return one.IsOn && other is { IsOn: true, IsFrozen: false };
        }

        List<AdminSupervisorHost> reached = [one];
        for (int i = 0; i < reached.Count; i++)
        {
            reached.AddRange(Hosts.Where(host => host.IsOn && !host.IsFrozen && IsLinked(reached[i].Id, host.Id) && !reached.Contains(host)).ToList());
        }

        return reached.Contains(other);
    }

    private bool IsLinked(NodeId one, NodeId other) => !_cuts.Contains((one, other));
}
