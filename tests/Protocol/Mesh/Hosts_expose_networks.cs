namespace MeshNet.Protocol.Tests.Mesh;

public sealed class Hosts_expose_networks
{
    private readonly StateMachineCluster _cluster = new(3);
    private readonly NetworkId _demo;

    public Hosts_expose_networks()
    {
        CreateNetwork create = new("demo", "172.30.0.0/24", false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions);
        _demo = _cluster.Ask<NetworkBound>(0, create).Network;
        _cluster.Pass(TimeSpan.FromSeconds(2));
    }

    [Fact]
    public void The_address_stays_over_a_restart_and_a_listing_of_the_engine_until_it_is_withdrawn()
    {
        EndpointBound own = _cluster.Ask<EndpointBound>(1, new ExposeNetwork("DEMO", Allow: []));
        _cluster.Stop(1);
        _cluster.Start(_cluster.Nodes[1]);
        _cluster.Pass(TimeSpan.FromSeconds(5));
        _cluster.Ask<Acknowledged>(1, new ReconcileEngine([], [], [], _cluster.Now));

        Assert.Equal(own, _cluster.Ask<EndpointBound>(1, new ExposeNetwork("demo")));
        Assert.True(Assert.Single(Endpoints(2)) is { IsHost: true, Record.Allow.IsEmpty: true });
        Assert.IsType<Refused>(_cluster.Ask(2, new AttachContainer("demo", new(1), "web", "container", [], own.Address)));

        _cluster.Ask<Acknowledged>(1, new UnexposeNetwork("demo"));
        _cluster.Ask<Acknowledged>(1, new UnexposeNetwork("demo"));
        Assert.Empty(Endpoints(2));
    }

    [Fact]
    public void Two_requests_at_once_give_one_endpoint()
    {
        long[] requests = [_cluster.Send(1, new ExposeNetwork("demo")), _cluster.Send(1, new ExposeNetwork("demo"))];
        _cluster.Pass(TimeSpan.FromSeconds(2));

        Assert.Equal(Assert.IsType<EndpointBound>(_cluster.Answer(requests[0])), _cluster.Answer(requests[1]));
        Assert.Single(Endpoints(0));
    }

    [Fact]
    public void What_cannot_be_done_is_refused_with_the_remedy()
    {
        _cluster.Ask<EndpointBound>(1, new ExposeNetwork("demo", IPAddress.Parse("172.30.0.9")));
        _cluster.Ask<Acknowledged>(2, new DescribeHostSubnets(new([new(new Block(0xAC1E0000, 16), "interface wg0")])));

        Refuses(1, new ExposeNetwork("other"), "network other not found");
        Refuses(1, new UnexposeNetwork("other"), "network other not found");
        Refuses(1, new ExposeNetwork("demo", IPAddress.Parse("172.30.0.10")), "first run 'meshnet network unexpose demo'");
        Refuses(0, new ExposeNetwork("demo", IPAddress.Parse("172.31.0.9")), "is outside of network demo");
        Refuses(0, new ExposeNetwork("demo", IPAddress.Parse("172.30.0.9")), "is in use by host.");
        Refuses(2, new ExposeNetwork("demo"), "overlaps 172.30.0.0/16 of interface wg0");
        Refuses(0, new CloseNetwork("demo"), "run 'meshnet network unexpose demo' there");
        Refuses(1, LeaveMesh.Instance, "still exposes networks (demo)");
    }

    [Fact]
    public void Commands_take_the_id_that_the_list_of_networks_prints()
    {
        string id = $"{_demo}"[..12];

        _cluster.Ask<EndpointBound>(1, new ExposeNetwork(id));
        _cluster.Ask<AddressSpaceReport>(1, new GetAddressSpace(id));
        _cluster.Ask<Acknowledged>(1, new UnexposeNetwork(id));
        Refuses(1, new CloseNetwork(id[..2]), "not found");
        _cluster.Ask<Acknowledged>(1, new CloseNetwork(id));
    }

    [Fact]
    public void A_network_that_was_removed_behind_a_partition_ends_the_exposure()
    {
        _cluster.Ask<EndpointBound>(1, new ExposeNetwork("demo"));
        _cluster.Ask<Acknowledged>(1, new UnexposeNetwork("demo"));
        _cluster.CutBetween([1], [0, 2]);
        _cluster.Ask<EndpointBound>(1, new ExposeNetwork("demo"));
        _cluster.Ask<Acknowledged>(0, new CloseNetwork("demo"));
        _cluster.Heal();
        _cluster.Pass(TimeSpan.FromSeconds(15));

        Assert.All([0, 1, 2], host => Assert.False(_cluster.Machine(host).View.Networks.ContainsKey(_demo)));
    }

    private IEnumerable<EndpointView> Endpoints(int host) => _cluster.Machine(host).View.Networks[_demo].Endpoints.Values;

    private void Refuses(int host, IMeshRequest request, string reason) => Assert.Contains(reason, _cluster.Ask<Refused>(host, request).Reason, StringComparison.Ordinal);
}
