namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>Compose creates a network on host 1 while an engine before 25 is creating its mirror there.</summary>
public sealed class MirrorRaceTests
{
    private const string Mirror = "mirror";

    private static readonly ImmutableSortedDictionary<string, string> s_none = StateMachineCluster.NoOptions;

    private readonly StateMachineCluster _cluster = new(2);
    private readonly NetworkId _shop;
    private readonly string _subnet;
    private readonly PoolGranted _pool;

    public MirrorRaceTests()
    {
        _shop = Create("default");
        _subnet = _cluster.Machine(1).View.Networks[_shop].Record.Subnet.ToString();
        _cluster.Ask<Acknowledged>(1, new ExpectMirror(_shop) { MayRace = true });
        Assert.Empty(_cluster.Ask<RacingMirrors>(1, new BeginCreation(_subnet)).Networks);
        _pool = _cluster.Ask<PoolGranted>(1, new RequestPool(_subnet, "", s_none, V6: false));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_hidden_mirror_gives_way_and_its_network_stays_open(bool isFixed)
    {
        string pool = isFixed ? _subnet : "";
        long request = Withdraw(pool, shown: []);
        Bind();
        Assert.Null(_cluster.Answer(request));

        _cluster.Ask<Acknowledged>(1, new ReportMirror(_shop, Mirror));
        Assert.Equal(Mirror, Assert.Single(Withdrawn(request)));
        _cluster.Ask<Acknowledged>(1, new UnbindNetwork(Mirror));
        _cluster.Ask<PoolGranted>(1, new RequestPool(pool, "", s_none, V6: false));
        Assert.False(_cluster.Machine(0).View.Networks[_shop].Closing);
    }

    [Fact]
    public void The_mirror_is_refused_if_the_user_came_first()
    {
        long request = Withdraw(_subnet, shown: []);
        Bind();
        _cluster.Ask<AddressGranted>(1, new RequestAddress(_pool.PoolId, null, ForGateway: false));
        Assert.IsType<Refused>(_cluster.Answer(request));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_shown_mirror_gives_way_only_if_the_project_has_no_other_network(bool hasOther)
    {
        Bind();
        _cluster.Ask<Acknowledged>(1, new ReportMirror(_shop, Mirror));
        long request = Withdraw("", shown: [_shop]);
        Assert.Null(_cluster.Answer(request));

        if (hasOther)
        {
            Create("back");
        }

        Assert.IsType<EndpointBound>(_cluster.Run(0, _shop, "default", "web"));
        Assert.Equal(hasOther, Withdrawn(request).IsEmpty);
    }

    [Fact]
    public void No_mirror_is_begun_while_a_creation_holds_the_pool_of_its_name()
    {
        long request = _cluster.Send(1, new ExpectMirror(_shop));
        Assert.Null(_cluster.Answer(request));
        Bind();
        Assert.IsType<Acknowledged>(_cluster.Answer(request));
    }

    private NetworkId Create(string name)
    {
        ImmutableSortedDictionary<string, string> labels = s_none.Add("com.docker.compose.network", name);
        PoolGranted pool = _cluster.Ask<PoolGranted>(0, new RequestPool("", "", s_none, V6: false));
        _cluster.Ask<NetworkBound>(0, new BindNetwork($"engine-0-{name}", pool.Subnet, pool.Gateway, false, s_none));
        return _cluster.Ask<NetworkBound>(0, new NameNetwork($"engine-0-{name}", name, labels, default)).Network;
    }

    private void Bind() =>
        _cluster.Ask<NetworkBound>(1, new BindNetwork(Mirror, _pool.Subnet, _pool.Gateway, Internal: false, s_none));

    private long Withdraw(string pool, ImmutableArray<NetworkId> shown)
    {
        Assert.Equal(_shop, Assert.Single(_cluster.Ask<RacingMirrors>(1, new BeginCreation(pool)).Networks).Network);
        return _cluster.Send(1, new WithdrawMirrors(pool, [_shop], shown));
    }

    private ImmutableArray<string> Withdrawn(long request) =>
        Assert.IsType<MirrorsWithdrawn>(_cluster.Answer(request)).EngineNetworkIds;
}
