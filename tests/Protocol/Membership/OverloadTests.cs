using MeshNet.Protocol.Membership;

namespace MeshNet.Protocol.Tests.Membership;

/// <summary>The parts that keep a slow mesh from making itself slower. The simulator's overload scenarios test them together.</summary>
public sealed class OverloadTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void Lag_worsens_local_health_only_while_it_lasts()
    {
        Lag lag = new();
        LocalHealth health = new(max: 8, lag);
        lag.Observe(TimeSpan.Zero, Lag.Noticeable * 0.9, members: 100);
        lag.Observe(TimeSpan.Zero, Lag.Stale * 0.9, SmallMesh.MembersMax);
        Assert.Equal(0, health.Score);

        lag.Observe(TimeSpan.Zero, Lag.Noticeable * 3, members: 100);
        lag.Advance(Second);
        Assert.Equal(3, health.Score);

        lag.Advance(2 * Second);
        Assert.Equal(0, health.Score);
    }

    [Theory]
    [InlineData(0, MemberStatus.Suspect)]
    [InlineData(2, MemberStatus.Alive)]
    public void A_suspicion_that_has_waited_long_is_dropped(int seconds, MemberStatus expected)
    {
        SwimCluster cluster = SwimCluster.Formed(1, 3);
        (SwimNode hearer, SwimNode accuser, SwimNode suspect) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        MemberNews news = new([new MemberClaim(hearer.View.Members[suspect.Id] with { Status = MemberStatus.Suspect }, accuser.Id)]);

        hearer.Do(swim => swim.Receive(cluster.Now, accuser.Id, accuser.StartNonce, accuser.Address, news, seconds * Second));

        Assert.Equal(expected, hearer.StatusOf(suspect));
    }

    [Fact]
    public void A_mesh_that_stays_behind_finds_a_dead_host_and_no_other()
    {
        SwimCluster cluster = SwimCluster.Formed(2, 8);
        cluster.Nodes.ForEach(node => (node.InboundDelay, node.SeesDelay) = (3 * Second, true));
        cluster.RunFor(60 * Second);
        cluster.Nodes[0].Crash();

        Assert.True(cluster.RunUntil(() => cluster.AllSee(cluster.Nodes[0], MemberStatus.Dead), 120 * Second));
        Assert.All(cluster.Nodes.SelectMany(node => node.Deaths), death => Assert.Equal(cluster.Nodes[0].Id, death.Id));
    }

    [Fact]
    public void A_silent_host_of_100_is_sent_few_datagrams_and_its_death_costs_few()
    {
        SwimCluster cluster = SwimCluster.Formed(3, 100);
        SwimNode silent = cluster.Nodes[0];
        int toSilent = 0;
        cluster.Cut = (from, to) => (to == silent && ++toSilent > 0) || from == silent;
        long before = cluster.Nodes.Sum(node => node.DatagramsSent);

        cluster.RunFor(8 * Second);

        Assert.True(cluster.AllSee(silent, MemberStatus.Dead));
        Assert.InRange(toSilent, 1, 300);
        Assert.InRange(cluster.Nodes.Sum(node => node.DatagramsSent) - before, 1, 100 * ((8 * 4) + 10));
    }

    [Theory]
    [InlineData(64, 1)]
    [InlineData(59, 3)]
    [InlineData(8, 9)]
    public void Forwarding_grows_with_the_members_that_a_push_leaves_out(int pushLimit, int datagramsPerMemberMax)
    {
        SwimCluster cluster = SwimCluster.Formed(4, 62, SwimOptions.Default with { PushToAllUpTo = pushLimit });
        cluster.RunFor(20 * Second);
        SwimNode source = cluster.Nodes[0];
        int news = 0;
        cluster.Cost = message =>
        {
            news += message is MemberNews ? 1 : 0;
            return TimeSpan.Zero;
        };

        source.Do(swim => swim.MoveAdmin(cluster.Now, new AdminPosition(1, 1)));
        cluster.RunFor(Second);

        Assert.All(cluster.Nodes, node => Assert.Equal(new AdminPosition(1, 1), node.Published!.Members[source.Id].Admin));
        // Each is counted when it is sent and when it is received.
        Assert.InRange(news / 2, 61, 62 * datagramsPerMemberMax);
    }

    [Fact]
    public void A_flood_of_updates_is_forwarded_few_times_and_still_reaches_all()
    {
        SwimCluster cluster = SwimCluster.Formed(6, 20, SwimOptions.Default with { PushToAllUpTo = 2 });
        (SwimNode hearer, SwimNode teller) = (cluster.Nodes[0], cluster.Nodes[1]);
        Member gone = teller.View.Members[teller.Id] with { Status = MemberStatus.Left };
        MemberNews flood = new([.. Enumerable.Range(1, 1000).Select(id => new MemberClaim(gone with { Id = new NodeId((UInt128)id), Address = new(id, 7947) }))]);
        int forwarded = 0;
        cluster.Cost = message =>
        {
            forwarded += message is MemberNews news ? news.Claims.Count : 0;
            return TimeSpan.Zero;
        };

        hearer.Do(swim => swim.Receive(cluster.Now, teller.Id, teller.StartNonce, teller.Address, flood));
        cluster.RunFor(20 * Second);

        Assert.All(cluster.Nodes, node => Assert.Equal(1020, node.View.Members.Count));
        // Each is counted when it is sent and when it is received. A single update is forwarded eight times.
        Assert.InRange(forwarded / 2, 1, 20 * 1000 * 6);
    }

    /// <summary>Above 64 members an earlier version tells a few and counts on each of them to forward.</summary>
    [Fact]
    public void Hosts_that_rely_on_forwarding_are_heard_in_time_by_those_that_do_not_forward()
    {
        SwimCluster cluster = SwimCluster.Formed(5, 80);
        SwimNode earlier = cluster.Nodes[0];
        earlier.Options = SwimOptions.Default with { PushToAllUpTo = 1, Sabotage = Protocol.Mesh.Sabotage.IgnoreOverload };
        earlier.Crash();
        earlier.Start();
        cluster.RunFor(20 * Second);

        earlier.Stall(2 * Second);
        cluster.RunFor(10 * Second);

        Assert.True(earlier.View.Members[earlier.Id].Incarnation.Refutations > 0);
        Assert.True(cluster.AllSeeAllAlive());
        Assert.All(cluster.Nodes, node => Assert.Empty(node.Deaths));
    }
}
