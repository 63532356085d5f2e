namespace MeshNet.Protocol.Tests.Mesh;

public sealed class Networks_end
{
    [Fact]
    public void A_search_that_begins_anew_gives_no_network_the_number_0()
    {
        StateMachineCluster cluster = new(1, new MeshSettings { VniStart = 1 << 24 });
        Assert.Equal(1u, Make(cluster, "demo").Vni);
    }

    [Fact]
    public void Numbers_of_networks_that_have_ended_are_used_last_and_their_subnets_first()
    {
        StateMachineCluster cluster = new(1);
        List<uint> vnis = [];
        List<Block> subnets = [];
        for (int i = 0; i < 5; i++)
        {
            string name = $"short-lived-{i}";
            NetworkRecord record = Make(cluster, name);
            vnis.Add(record.Vni);
            subnets.Add(record.Subnet);
            cluster.Ask<Acknowledged>(0, new UnbindNetwork($"engine-0-{name}"));
            Assert.Empty(cluster.Machine(0).View.Networks);
        }

        Assert.Equal(Enumerable.Range(0, 5).Select(i => new MeshSettings().VniStart + (uint)i), vnis);
        Assert.Single(subnets.Distinct());
    }

    [Fact]
    public void What_is_asked_of_a_network_that_is_not_there_is_refused_as_such()
    {
        StateMachineCluster cluster = new(1);
        Assert.Equal(RefusalCode.NotFound, cluster.Ask<Refused>(0, new CloseNetwork("demo")).Code);
        Assert.Equal(RefusalCode.NotFound, cluster.Ask<Refused>(0, new GetAddressSpace("demo")).Code);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_removal_waits_for_the_other_engines_for_a_bounded_time(bool isFollowed)
    {
        StateMachineCluster cluster = new(2);
        NetworkId id = cluster.MakeNetwork(0, "demo");
        cluster.Ask<Acknowledged>(0, new UnbindNetwork("engine-0-demo"));

        long request = cluster.Send(0, new AwaitPeers(id));
        cluster.Pass(TimeSpan.FromSeconds(0.5));
        Assert.Null(cluster.Answer(request));

        if (isFollowed)
        {
            cluster.Ask<Acknowledged>(1, new UnbindNetwork("engine-1-demo"));
        }

        cluster.Pass(TimeSpan.FromSeconds(isFollowed ? 0.2 : 1));
        Assert.IsType<Acknowledged>(cluster.Answer(request));
    }

    /// <summary>dockerd hides a network that it removes from its lists before it tells the driver.</summary>
    [Fact]
    public void A_removal_counts_although_a_list_without_the_network_was_faster()
    {
        StateMachineCluster cluster = new(1);
        NetworkId id = cluster.MakeNetwork(0, "demo");
        cluster.Pass(TimeSpan.FromSeconds(11));
        cluster.Ask<Acknowledged>(0, new ReconcileEngine([], [], [], cluster.Now));
        Assert.False(cluster.Machine(0).View.Networks[id].Closing);

        cluster.Ask<Acknowledged>(0, new UnbindNetwork("engine-0-demo"));

        Assert.Empty(cluster.Machine(0).View.Networks);
    }

    [Fact]
    public void After_a_restart_numbers_and_subnets_go_on_behind_those_in_use()
    {
        StateMachineCluster cluster = new(1);
        cluster.MakeNetwork(0, "first");
        NetworkRecord last = Make(cluster, "last");
        cluster.Ask<Acknowledged>(0, new UnbindNetwork("engine-0-first"));

        cluster.Start(cluster.Nodes[0]);
        NetworkRecord next = Make(cluster, "next");

        Assert.Equal(last.Vni + 1, next.Vni);
        Assert.Equal(last.Subnet.Last + 1, Make(cluster, "new").Subnet.Start);
    }

    [Fact]
    public void Endpoints_are_found_again_after_a_restart()
    {
        StateMachineCluster cluster = new(1);
        NetworkId id = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        EndpointBound created = Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "web"));

        cluster.Start(cluster.Nodes[0]);

        Assert.Equal(created, cluster.Ask<EndpointBound>(0, new JoinEndpoint(created.Endpoint, "web", "container-web")));
        cluster.Ask<Acknowledged>(0, new DeleteEndpoint(created.Endpoint));
        Assert.Empty(cluster.Machine(0).View.Networks[id].Endpoints);
        cluster.Ask<Refused>(0, new JoinEndpoint(created.Endpoint, "web", "container-web"));
    }

    private static NetworkRecord Make(StateMachineCluster cluster, string name)
    {
        NetworkId id = cluster.MakeNetwork(0, name);
        return cluster.Machine(0).View.Networks[id].Record;
    }
}
