namespace MeshNet.Protocol.Tests.Mesh;

public sealed class FormerSubnetTests
{
    private static readonly ImmutableSortedDictionary<string, string> None = StateMachineCluster.NoOptions;

    private readonly StateMachineCluster _cluster = new(3);

    [Fact]
    public void Docker_is_given_the_former_subnets_also_after_a_restart_and_while_a_host_is_off()
    {
        Up(0, "old");
        Down(0, "old");
        Up(0, "other");
        string before = Up(0, "shop").Actual;
        Down(0, "other");
        _cluster.Pass(TimeSpan.FromMinutes(2));
        _cluster.Stop(2);
        Down(0, "shop");
        _cluster.Start(_cluster.Nodes[0]);
        _cluster.Pass(TimeSpan.FromSeconds(5));
        Assert.Equal((before, before), Up(0, "shop"));
    }

    [Fact]
    public void The_networks_of_a_project_get_their_own_subnets_in_any_order()
    {
        string front = Up(0, "front").Actual;
        string back = Up(0, "back").Actual;
        Down(0, "front");
        Down(0, "back");
        Assert.Equal(back, Up(0, "back").Actual);
        Assert.Equal(front, Up(0, "front").Actual);
    }

    [Fact]
    public void They_also_do_if_each_was_offered_the_others_before_their_names_were_known()
    {
        string front = Up(0, "front").Actual;
        string back = Up(0, "back").Actual;
        Down(0, "front");
        Down(0, "back");
        Bind(0, "back");
        Bind(0, "front");
        Assert.Equal((back, front), (Name(0, "back"), Name(0, "front")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Another_host_gets_the_subnet_only_from_its_owner(bool isOwnerOff)
    {
        string before = Up(0, "shop").Actual;
        Up(1, "other");
        Down(0, "shop");
        if (isOwnerOff)
        {
            _cluster.Stop(0);
        }

        Assert.Equal(!isOwnerOff, Up(1, "shop").Actual == before);
    }

    [Fact]
    public void A_subnet_that_another_network_has_taken_stays_with_that_one()
    {
        string before = Up(0, "shop").Actual;
        Down(0, "shop");
        Assert.Equal((before, before), Up(0, "other"));
        (string shown, string actual) = Up(0, "shop");
        Assert.Equal(shown, actual);
        Assert.Empty(actual.Split(' ').Intersect(before.Split(' ')));
    }

    [Fact]
    public void The_command_line_knows_the_name_and_so_takes_only_that_ones_subnets()
    {
        string before = Create("shop");
        _cluster.Ask<Acknowledged>(0, new CloseNetwork("shop"));
        Assert.NotEqual(before, Create("other"));
        Assert.Equal(before, Create("shop"));

        string Create(string name)
        {
            _cluster.Ask<NetworkBound>(0, new CreateNetwork(name, "", false, None, None) { Ipv6 = "" });
            return SubnetsOf(0, name);
        }
    }

    /// <summary>Creates a dual-stack network as Compose does.</summary>
    private (string Shown, string Actual) Up(int host, string name) => (Bind(host, name), Name(host, name));

    private string Bind(int host, string name)
    {
        PoolGranted pool = _cluster.Ask<PoolGranted>(host, new RequestPool("", "", None, V6: false));
        Ipv6Subnet ipv6 = _cluster.Ask<Ipv6PoolGranted>(host, new RequestPool("", "", None, V6: true)).Subnet;
        BindNetwork bind = new(name, pool.Subnet, pool.Gateway, Internal: false, None) { Ipv6 = $"{ipv6}" };
        _cluster.Ask<NetworkBound>(host, bind);
        return $"{pool.Subnet} {ipv6}";
    }

    private string Name(int host, string name)
    {
        NameNetwork named = new(name, name, None.Add("com.docker.compose.network", name), NetworkTraits.None);
        _cluster.Ask<NetworkBound>(host, named);
        _cluster.Pass(TimeSpan.FromSeconds(1));
        return SubnetsOf(host, name);
    }

    private void Down(int host, string name)
    {
        _cluster.Ask<Acknowledged>(host, new UnbindNetwork(name));
        _cluster.Pass(TimeSpan.FromSeconds(2));
    }

    private string SubnetsOf(int host, string name)
    {
        IEnumerable<NetworkView> all = _cluster.Machine(host).View.Networks.Values;
        NetworkRecord record = all.Single(one => !one.Closing && one.Record.Name == name).Record;
        return $"{record.Subnet} {record.Ipv6}";
    }
}
