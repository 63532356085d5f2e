namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>Hosts that begin to leave before they hear of each other's leave name each other as successor (R21).</summary>
public sealed class Hosts_leave_together
{
    private static readonly TimeSpan Enough = TimeSpan.FromSeconds(20);

    /// <summary>Seed 0 loses no packet. With 41, the last acknowledgement is lost. With 230 and 324, the only voter is a host that has left.</summary>
    private static readonly ulong[] Seeds = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 41, 230, 324];

    [Theory]
    [InlineData(2, 2)]
    [InlineData(3, 2)]
    [InlineData(3, 3)]
    [InlineData(5, 3)]
    [InlineData(5, 4)]
    [InlineData(5, 5)]
    public void Every_leave_ends_and_the_hosts_that_stay_have_everything(int hosts, int leavers)
    {
        foreach (ulong seed in Seeds)
        {
            StateMachineCluster cluster = new(hosts);
            NetworkId network = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
            long[] leaves = LeaveUnheard(cluster, leavers);
            cluster.Faults = seed == 0 ? null : new SplitMix64(seed);
            for (TimeSpan end = cluster.Now + Enough; cluster.Now < end; cluster.Pass(TimeSpan.FromMilliseconds(100)))
            {
                // A daemon stops gossiping as soon as its leave is answered.
                Enumerable.Range(0, leavers).Where(host => cluster.IsUp(host) && cluster.Answer(leaves[host]) is not null).ToList().ForEach(cluster.Stop);
            }

            cluster.Faults = null;
            cluster.Pass(Enough);

            Assert.All(leaves, leave => Assert.True(cluster.Answer(leave) is Acknowledged, $"seed {seed}: {cluster.Answer(leave) ?? "no answer"}"));
            MeshStateMachine[] staying = [.. Enumerable.Range(leavers, hosts - leavers).Select(cluster.Machine)];
            Assert.All(staying, machine => Assert.Equal((staying.Length, true), (machine.View.Nodes.Count, machine.View.Networks.ContainsKey(network))));
            Assert.Equal(staying.Length == 0 ? 0 : 1 << 24, staying.Sum(machine => (long)machine.Ledger.Space(SpaceId.AutomaticPool).OwnedSize));
        }
    }

    [Theory]
    [InlineData(1, typeof(Refused))]
    [InlineData(2, typeof(Acknowledged))]
    public void A_host_whose_join_may_still_be_undone_is_no_successor(int members, Type answer)
    {
        StateMachineCluster cluster = new(members);
        NodeId joiner = new(0);
        cluster.Machine(0).SetPeers([joiner, .. cluster.Nodes.Skip(1)], cluster.Now);

        long leave = cluster.Send(0, LeaveMesh.Instance);
        cluster.Heal();
        cluster.Pass(Enough);

        Assert.IsType(answer, cluster.Answer(leave));
        Assert.Equal(1 << 24, (long)cluster.Machine(members - 1).Ledger.Space(SpaceId.AutomaticPool).OwnedSize);
    }

    [Fact]
    public void They_wait_without_writing_while_the_only_host_that_stays_is_unreachable()
    {
        StateMachineCluster cluster = new(3);
        long[] leaves = LeaveUnheard(cluster, 2);
        cluster.CutBetween([0, 1], [2]);
        cluster.Pass(Enough);
        ulong?[] before = GrantsTaken();
        cluster.Pass(Enough);
        Assert.Equal(before, GrantsTaken());
        Assert.All(leaves, leave => Assert.Null(cluster.Answer(leave)));

        cluster.Heal();
        cluster.Pass(Enough);
        Assert.All(leaves, leave => Assert.IsType<Acknowledged>(cluster.Answer(leave)));
        Assert.Equal(1UL << 24, cluster.Machine(2).Ledger.Space(SpaceId.AutomaticPool).OwnedSize);

        ulong?[] GrantsTaken() => [.. Enumerable.Range(0, 2).Select(i => cluster.Machine(i).Replicas.Own.Entry(RecordKey.GrantTaken(cluster.Nodes[1 - i]))?.Version.Value)];
    }

    /// <summary>The first hosts begin to leave while all packets are lost.</summary>
    private static long[] LeaveUnheard(StateMachineCluster cluster, int leavers)
    {
        cluster.Cut.UnionWith(cluster.Nodes.SelectMany(from => cluster.Nodes.Select(to => (from, to))));
        long[] leaves = [.. Enumerable.Range(0, leavers).Select(host => cluster.Send(host, LeaveMesh.Instance))];
        cluster.Cut.Clear();
        return leaves;
    }
}
