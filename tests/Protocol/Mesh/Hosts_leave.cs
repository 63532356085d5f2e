namespace MeshNet.Protocol.Tests.Mesh;

public sealed class Hosts_leave
{
    [Fact]
    public void A_host_that_leaves_hands_its_blocks_and_networks_to_an_heir()
    {
        StateMachineCluster cluster = new(3);
        NetworkId id = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        Assert.IsType<EndpointBound>(cluster.Run(1, id, "demo", "a"));
        long leave = cluster.Send(0, LeaveMesh.Instance);
        cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.IsType<Acknowledged>(cluster.Answer(leave));
        cluster.Cut.UnionWith([(cluster.Nodes[0], cluster.Nodes[1]), (cluster.Nodes[0], cluster.Nodes[2])]);
        cluster.SetPeers(1, 2);
        cluster.SetPeers(2, 1);
        Assert.All([1, 2], i =>
        {
            Assert.DoesNotContain(cluster.Nodes[0], cluster.Machine(i).View.Nodes.Keys);
            Assert.Equal(cluster.Nodes[1], cluster.Machine(i).View.Networks[id].Owner);
        });
        for (int i = 0; i < 250; i++)
        {
            Assert.IsType<EndpointBound>(cluster.Run(1 + (i % 2), id, "demo", $"c{i}"));
        }

        NetworkId another = cluster.MakeNetwork(2, "another");
        Assert.Contains(another, cluster.Machine(1).View.Networks.Keys);
    }

    /// <summary>It was itself the heir of another that left at the same time.</summary>
    [Fact]
    public void An_heir_takes_over_the_networks_that_a_leaving_host_inherits_later()
    {
        StateMachineCluster cluster = new(1);
        NodeId leaver = new(99);
        MeshStateMachine machine = cluster.Machine(0);
        LogVersion named = new(1, 1), inherited = new(1, 2);
        byte[] leaving = new LeavingRecord(cluster.Nodes[0], LogVersion.Zero).Encode();
        machine.Receive(leaver, new LogDelta(leaver, LogVersion.Zero, named, Reset: false, [new LogEntry(RecordKey.Leaving, named, leaving)]), cluster.Now);

        NetworkId id = new(7);
        Block subnet = new(0xAC1E0000, 24);
        byte[] network = new NetworkRecord(
            "demo", 1, subnet, subnet.Start + 1, 4711, 1450, Internal: false, FromPool: false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions).Encode();
        machine.Receive(leaver, new LogDelta(leaver, named, inherited, Reset: false, [new LogEntry(RecordKey.Network(id), inherited, network)]), cluster.Now);

        Assert.Equal(network, machine.Replicas.Own.Value(RecordKey.Network(id)));
    }

    [Fact]
    public void Removing_a_host_that_has_left_succeeds_and_decides_nothing()
    {
        StateMachineCluster cluster = new(3);
        long leave = cluster.Send(2, LeaveMesh.Instance);
        cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.IsType<Acknowledged>(cluster.Answer(leave));
        EpochReport before = cluster.Ask<EpochReport>(0, GetEpoch.Instance);

        NodesRemoved answer = cluster.Ask<NodesRemoved>(0, new RemoveNodes([cluster.Nodes[2].ToString()], AssertOff: true));

        Assert.Contains("has left the mesh already", answer.ToString(), StringComparison.Ordinal);
        Assert.Equal(before.Voters.ToArray(), cluster.Ask<EpochReport>(0, GetEpoch.Instance).Voters.ToArray());
        Assert.Empty(cluster.Ask<EpochReport>(0, GetEpoch.Instance).Removals);
    }

    [Fact]
    public void A_host_with_containers_does_not_leave()
    {
        StateMachineCluster cluster = new(2);
        NetworkId id = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "a"));
        Assert.Equal("this host still has containers on networks of the mesh (a): remove them, then try again", cluster.Ask<Refused>(0, LeaveMesh.Instance).Reason);
    }

    [Fact]
    public void A_host_that_has_left_says_so_for_as_long_as_it_runs_and_after_a_restart()
    {
        StateMachineCluster cluster = StateMachineCluster.InHaste(3);
        long leave = cluster.Send(0, LeaveMesh.Instance);
        cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.IsType<Acknowledged>(cluster.Answer(leave));

        // Longer than tombstones are kept.
        cluster.Pass(TimeSpan.FromSeconds(40));
        Assert.All(Enumerable.Range(0, 3), i => Assert.True(cluster.Machine(i).Replicas.HasLeft(cluster.Nodes[0])));
        LogVersion left = cluster.Machine(0).Replicas.Own.Watermark;

        cluster.Start(cluster.Nodes[0]);
        cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.Equal(left, cluster.Machine(0).Replicas.Own.Watermark);
        Assert.All(Enumerable.Range(0, 3), i => Assert.True(cluster.Machine(i).Replicas.HasLeft(cluster.Nodes[0])));
        Refused refused = cluster.Ask<Refused>(0, new RequestPool("", "", StateMachineCluster.NoOptions, V6: false));
        Assert.Equal("this host has left the mesh: to come back, run 'meshnet join'", refused.Reason);
        cluster.Ask<Acknowledged>(0, new UnbindNetwork("a network that Docker removes"));
    }

    [Fact]
    public void A_host_that_has_left_has_no_say_in_the_end_of_a_network()
    {
        StateMachineCluster cluster = StateMachineCluster.InHaste(3);
        NetworkId id = cluster.MakeNetwork(1, "demo", "172.30.0.0/24");
        cluster.Send(0, LeaveMesh.Instance);
        cluster.Pass(TimeSpan.FromSeconds(3));
        LogVersion left = cluster.Machine(0).Replicas.Own.Watermark;

        cluster.Ask<Acknowledged>(1, new UnbindNetwork("engine-1-demo"));
        Assert.True(cluster.Machine(0).View.Networks[id].Closing);
        cluster.Ask<Acknowledged>(2, new UnbindNetwork("engine-2-demo"));
        cluster.Pass(TimeSpan.FromSeconds(3));

        Assert.All(Enumerable.Range(0, 3), i => Assert.Empty(cluster.Machine(i).View.Networks));
        Assert.Equal(left, cluster.Machine(0).Replicas.Own.Watermark);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void What_was_granted_to_a_host_is_taken_back_when_the_first_word_of_it_is_that_it_has_left(bool reset)
    {
        StateMachineCluster cluster = new(1);
        NodeId leaver = new(99);
        MeshStateMachine machine = cluster.Machine(0);
        // A store of 0.2.0 can hold a grant to a host without a log.
        machine.Ledger.Grant(SpaceId.AutomaticPool, new MeshSettings().AutomaticPool.Upper, leaver, 1);
        cluster.Pass(TimeSpan.FromMilliseconds(100));
        Assert.Single(machine.Replicas.Own.OfKind(RecordKind.Grant));

        LogVersion end = new(1, 5);
        machine.Receive(leaver, new LogDelta(leaver, LogVersion.Zero, end, reset, [new LogEntry(RecordKey.Node, end, null)]), cluster.Now);

        Assert.Empty(machine.Replicas.Own.OfKind(RecordKind.Grant));
        LogEntry whole = Assert.Single(machine.Replicas.Own.OfKind(RecordKind.Block), entry => entry.Key.SpaceId == SpaceId.AutomaticPool);
        Assert.Equal("10.0.0.0/8", whole.Key.BlockValue.ToString());
    }
}
