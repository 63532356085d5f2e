namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>The engine's calls for a mirror carry no mark: they are known because this host has announced them (R15).</summary>
public sealed class Mirrors_are_expected
{
    private static readonly RequestPool SameSubnet = new("172.30.0.0/24", "", StateMachineCluster.NoOptions, V6: false);

    private readonly StateMachineCluster _cluster = new(2);
    private readonly NetworkId _demo;

    public Mirrors_are_expected()
    {
        PoolGranted pool = _cluster.Ask<PoolGranted>(0, SameSubnet);
        _cluster.Ask<NetworkBound>(0, new BindNetwork("engine-0-demo", pool.Subnet, pool.Gateway, Internal: false, StateMachineCluster.NoOptions));
        _demo = _cluster.Ask<NetworkBound>(0, new NameNetwork("engine-0-demo", "demo", StateMachineCluster.NoOptions, NetworkTraits.Attachable)).Network;
    }

    [Fact]
    public void A_daemon_that_dies_between_the_announcement_and_each_of_the_engines_calls_knows_them_in_its_next_life()
    {
        _cluster.Ask<Acknowledged>(1, new ExpectMirror(_demo));
        Restart();
        PoolGranted pool = _cluster.Ask<PoolGranted>(1, SameSubnet);
        Restart();
        Assert.Equal(_demo, _cluster.Ask<NetworkBound>(1, Bind(pool)).Network);
        Restart();
        Assert.Equal(_demo, _cluster.Ask<NetworkBound>(1, Bind(pool)).Network);
        Assert.IsType<EndpointBound>(_cluster.Run(1, _demo, "demo", "web"));
        Assert.Equal(NetworkTraits.Attachable, _cluster.Machine(1).View.Networks[_demo].Record.Traits);
    }

    [Fact]
    public void After_the_mirror_is_bound_the_subnet_is_anothers()
    {
        _cluster.Mirror(1, "demo", _demo);
        Assert.Contains("overlaps network demo", _cluster.Ask<Refused>(1, SameSubnet).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void What_is_expected_of_a_network_that_ends_is_forgotten()
    {
        _cluster.Ask<Acknowledged>(1, new ExpectMirror(_demo));
        _cluster.Ask(0, new UnbindNetwork("engine-0-demo"));
        _cluster.Pass(TimeSpan.FromSeconds(3));
        _cluster.Ask<Acknowledged>(1, new ReconcileEngine([], [], [], TimeSpan.Zero));
        Assert.NotEqual(_demo.ToString(), _cluster.Ask<PoolGranted>(1, SameSubnet).PoolId.Split('@')[0]);
    }

    [Fact]
    public void A_draft_that_equals_a_network_of_the_mesh_becomes_its_mirror_with_the_pool_that_docker_knows()
    {
        StateMachineCluster cluster = new(2);
        cluster.CutBetween([0], [1]);
        PoolGranted pool = cluster.Ask<PoolGranted>(1, SameSubnet);
        cluster.Ask<NetworkBound>(1, new BindNetwork("engine-1-demo", pool.Subnet, pool.Gateway, Internal: false, StateMachineCluster.NoOptions));
        NetworkId demo = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        cluster.Heal();
        cluster.Pass(TimeSpan.FromSeconds(3));

        Assert.Equal(demo, cluster.Ask<NetworkBound>(1, new AdoptNetwork("engine-1-demo", demo)).Network);
        AddressGranted granted = cluster.Ask<AddressGranted>(1, new RequestAddress(pool.PoolId, null, ForGateway: false));
        EndpointBound bound = cluster.Ask<EndpointBound>(1, new BindAddress("engine-1-demo", StateMachineCluster.EndpointOf("web", 1), granted.Address, Mac: null));
        Assert.Equal(demo, bound.Network);
        Assert.Single(cluster.Machine(1).View.Networks);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    public void A_mirror_that_Docker_refused_is_not_mistaken_for_the_next_one_with_its_subnet(int refused, int next)
    {
        StateMachineCluster cluster = new(3);
        cluster.Pass(TimeSpan.FromSeconds(15));
        cluster.CutBetween([0], [1, 2]);
        cluster.CutBetween([1], [2]);
        NetworkId[] networks =
            [cluster.MakeNetwork(0, "one", SameSubnet.Pool), cluster.MakeNetwork(1, "two", SameSubnet.Pool)];
        cluster.Heal();
        cluster.Pass(TimeSpan.FromSeconds(3));

        cluster.Ask<Acknowledged>(2, new ExpectMirror(networks[refused]));
        cluster.Ask<Acknowledged>(2, new ExpectMirror(networks[next]));
        cluster.Stop(2);
        cluster.Start(cluster.Nodes[2]);
        PoolGranted pool = cluster.Ask<PoolGranted>(2, SameSubnet);
        Assert.Equal(networks[next], cluster.Ask<NetworkBound>(2, Bind(pool)).Network);

        cluster.Mirror(2, "retried", networks[refused]);
        Assert.Equal(networks[refused], cluster.Machine(2).View.Bindings["engine-2-retried"]);
    }

    private void Restart()
    {
        _cluster.Stop(1);
        _cluster.Start(_cluster.Nodes[1]);
    }

    private static BindNetwork Bind(PoolGranted pool) => new("engine-1-demo", pool.Subnet, pool.Gateway, Internal: false, StateMachineCluster.NoOptions);
}
