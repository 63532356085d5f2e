using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>A network with several IPv4 subnets is one space: each address has one owner, whichever subnet it is in.</summary>
public sealed class Networks_with_several_subnets
{
    private static readonly string[] s_two = ["172.30.0.0/29", "172.31.0.0/29"];

    private readonly StateMachineCluster _cluster = new(3);

    [Fact]
    public void Every_host_gives_out_all_of_both_subnets_and_no_address_twice()
    {
        NetworkId demo = Make(s_two);
        SortedSet<string> given = new(StringComparer.Ordinal);
        for (int count = 0; count < 10; count++)
        {
            Assert.True(given.Add(Assert.IsType<EndpointBound>(_cluster.Run(count % 3, demo, "demo", $"c{count}")).AddressText));
        }

        Assert.Equal(
            Enumerable.Range(2, 5).Select(last => $"172.30.0.{last}").Concat(Enumerable.Range(2, 5).Select(last => $"172.31.0.{last}")), given);
        for (int host = 0; host < 3; host++)
        {
            string refusal = Assert.IsType<Refused>(_cluster.Run(host, demo, "demo", "more")).Reason;
            Assert.StartsWith("network demo (172.30.0.0/29, 172.31.0.0/29) has no free address", refusal, StringComparison.Ordinal);
            Assert.Contains("of its 10 addresses, 10 are in use", refusal, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void The_first_subnet_is_used_up_before_the_next()
    {
        NetworkId demo = Make(s_two);
        string[] given = [.. Enumerable.Range(0, 7).Select(count => Assert.IsType<EndpointBound>(_cluster.Run(0, demo, "demo", $"c{count}")).AddressText)];
        Assert.Equal(
            ["172.30.0.2", "172.30.0.3", "172.30.0.4", "172.30.0.5", "172.30.0.6", "172.31.0.2", "172.31.0.3"], given);
    }

    /// <summary>dockerd asks the first pool it has, whatever is left in it, and gives an address back to the pool that it asked.</summary>
    [Fact]
    public void A_pool_gives_addresses_of_the_next_and_takes_them_back()
    {
        PoolGranted[] pools = Pools(s_two);
        NetworkId demo = Bind(pools);
        RequestAddress any = new(pools[0].PoolId, null, ForGateway: false);
        AddressGranted[] granted = [.. Enumerable.Range(0, 6).Select(_ => _cluster.Ask<AddressGranted>(0, any))];
        Assert.Equal(("172.31.0.2", "172.31.0.0/29"), (Ipv4.ToText(granted[5].Address), granted[5].Subnet.ToString()));

        _cluster.Ask<Acknowledged>(0, new ReleaseAddress(pools[0].PoolId, granted[5].Address));
        _cluster.Ask<Acknowledged>(0, new ReleaseAddress(pools[1].PoolId, granted[0].Address));
        for (int host = 0; host < 2; host++)
        {
            uint wanted = granted[5 - (5 * host)].Address;
            Assert.Equal(wanted, _cluster.Ask<AddressGranted>(host, new RequestAddress(host == 0 ? pools[1].PoolId : demo.ToString(), wanted, ForGateway: false)).Address);
        }
    }

    [Fact]
    public void Each_subnet_has_its_gateway_its_range_and_its_auxiliary_addresses_on_every_host()
    {
        PoolGranted[] pools = Pools(["172.30.0.0/24", "172.31.0.0/24"], ["172.30.0.64/30", "172.31.0.128/30"]);
        uint gateway = pools[1].Subnet.Start + 9;
        Assert.Equal(gateway, _cluster.Ask<AddressGranted>(0, new RequestAddress(pools[1].PoolId, gateway, ForGateway: true)).Address);
        Assert.Equal(gateway + 1, _cluster.Ask<AddressGranted>(0, new RequestAddress(pools[1].PoolId, gateway + 1, ForGateway: false)).Address);
        NetworkId demo = Bind(pools, gateway, StateMachineCluster.NoOptions.Add("printer", "172.31.0.10"));
        Mirror(1, demo);

        HashSet<string> given = [.. Enumerable.Range(0, 8).Select(count => Assert.IsType<EndpointBound>(_cluster.Run(count % 2, demo, "demo", $"c{count}")).AddressText)];
        Assert.Equal(
            Enumerable.Range(64, 4).Select(last => $"172.30.0.{last}").Concat(Enumerable.Range(128, 4).Select(last => $"172.31.0.{last}")).Order(StringComparer.Ordinal),
            given.Order(StringComparer.Ordinal));
        for (int host = 0; host < 2; host++)
        {
            Assert.Contains(
                "it is the gateway of 172.31.0.0/24", Assert.IsType<Refused>(_cluster.Run(host, demo, "demo", "thief", gateway)).Reason, StringComparison.Ordinal);
            Assert.Contains(
                "is reserved for printer", Assert.IsType<Refused>(_cluster.Run(host, demo, "demo", "thief", gateway + 1)).Reason, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("172.31.0.0/24", "subnet 172.31.0.0/24 overlaps network demo (172.30.0.0/29, 172.31.0.0/29), created on host1")]
    [InlineData("172.30.0.0/15", "subnet 172.30.0.0/15 overlaps network demo (172.30.0.0/29, 172.31.0.0/29), created on host1")]
    public void No_other_network_gets_any_of_them(string subnet, string words)
    {
        Make(s_two);
        Assert.StartsWith(words, _cluster.Ask<Refused>(1, new RequestPool(subnet, "", StateMachineCluster.NoOptions, V6: false)).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void One_that_a_host_has_already_is_refused_and_all_go_back()
    {
        _cluster.Ask<Acknowledged>(2, new DescribeHostSubnets(new([new(Parse("172.31.0.0/16"), "interface wg0")])));
        PoolGranted[] pools = Pools(s_two);
        Assert.StartsWith(
            "subnet 172.31.0.0/29 overlaps 172.31.0.0/16 of interface wg0 on host3", _cluster.Ask<Refused>(0, Binding(pools)).Reason, StringComparison.Ordinal);
        foreach (PoolGranted pool in pools)
        {
            _cluster.Ask<Acknowledged>(0, new ReleasePool(pool.PoolId));
        }

        _cluster.Ask<Acknowledged>(2, new DescribeHostSubnets(new([])));
        Make(s_two);
    }

    [Fact]
    public void All_of_them_are_free_again_when_the_network_has_ended()
    {
        NetworkId demo = Make(["10.200.0.0/24", "10.201.0.0/24"]);
        for (int host = 0; host < 3; host++)
        {
            _cluster.Ask<Acknowledged>(host, new UnbindNetwork($"engine-{host}-demo"));
        }

        _cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.Null(_cluster.Machine(2).View.Networks.GetValueOrDefault(demo));
        _cluster.MakeNetwork(1, "one", "10.200.0.0/24");
        _cluster.MakeNetwork(2, "two", "10.201.0.0/24");
    }

    [Fact]
    public void A_host_that_starts_again_goes_on_where_it_was()
    {
        NetworkId demo = Make(s_two);
        HashSet<string> given = [.. Enumerable.Range(0, 6).Select(count => Assert.IsType<EndpointBound>(_cluster.Run(0, demo, "demo", $"c{count}")).AddressText)];
        _cluster.StartFrom(_cluster.Nodes[0], _cluster.Copy(0));
        _cluster.Pass(TimeSpan.FromSeconds(3));
        for (int count = 6; count < 10; count++)
        {
            Assert.True(given.Add(Assert.IsType<EndpointBound>(_cluster.Run(0, demo, "demo", $"c{count}")).AddressText));
        }

        Assert.IsType<Refused>(_cluster.Run(0, demo, "demo", "more"));
    }

    [Fact]
    public void One_subnet_of_ipv6_serves_both_and_names_lead_to_either()
    {
        NetworkId demo = Make(["172.30.0.0/24", "172.31.0.0/24"], ipv6: "fd00:1::/64");
        EndpointBound one = Attach("one", "172.30.0.5");
        EndpointBound two = Attach("two", "172.31.0.5");
        Assert.Equal(("fd00:1::5/64", "fd00:1::105/64"), (one.Ipv6, two.Ipv6));

        NameTable names = NameTable.Build(_cluster.Machine(1).View, [demo]);
        Assert.Equal([two.Address], names.Find(new("two", DnsType.A, DnsClass.Internet)).Addresses.AsEnumerable());
        Assert.Equal([two.Address], names.Find(new("two", DnsType.Aaaa, DnsClass.Internet)).Addresses.AsEnumerable());
        Assert.Equal(NameAnswerKind.Pointer, names.Find(new("5.0.31.172.in-addr.arpa", DnsType.Ptr, DnsClass.Internet)).Kind);
        PoolGranted[] pools = Pools(["172.28.0.0/24", "172.29.0.0/16"]);
        Assert.Contains(
            "has fewer addresses than 172.28.0.0/24, 172.29.0.0/16",
            _cluster.Ask<Refused>(0, Binding(pools) with { EngineNetworkId = "other", Ipv6 = "fd00:2::/112" }).Reason,
            StringComparison.Ordinal);
    }

    private EndpointBound Attach(string name, string address) => _cluster.Ask<EndpointBound>(0, new AttachContainer(
        "demo", StateMachineCluster.EndpointOf(name, 0), name, name.PadRight(64, 'c'), [], Ipv4.TryParse(address, out uint parsed) ? parsed : null, Mac: null));

    private NetworkId Make(string[] subnets, string? ipv6 = null)
    {
        NetworkId demo = Bind(Pools(subnets), ipv6: ipv6);
        Mirror(1, demo);
        Mirror(2, demo);
        return demo;
    }

    [Fact]
    public void The_command_line_makes_one_as_docker_does()
    {
        CreateNetwork create = new("demo", s_two[1], Internal: false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions)
        {
            Further = [s_two[0]],
            Range = "172.31.0.4/30",
            Auxiliary = StateMachineCluster.NoOptions.Add("printer", "172.30.0.2"),
        };
        NetworkId demo = _cluster.Ask<NetworkBound>(0, create).Network;
        foreach (int host in Enumerable.Range(0, 3))
        {
            Mirror(host, demo);
        }

        string[] given = [.. Enumerable.Range(0, 5).Select(count => Assert.IsType<EndpointBound>(_cluster.Run(count % 3, demo, "demo", $"c{count}")).AddressText)];
        Assert.Equal(["172.30.0.3", "172.30.0.4", "172.30.0.5", "172.30.0.6"], given[..4].Order(StringComparer.Ordinal));
        Assert.Matches(@"^172\.31\.0\.[456]$", given[4]);
    }

    [Fact]
    public void One_that_cannot_be_had_gives_the_others_back()
    {
        Make(s_two);
        CreateNetwork create = new("other", "172.29.0.0/24", Internal: false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions) { Further = ["172.31.0.0/24"] };
        Assert.Contains("172.31.0.0/24 overlaps network demo", _cluster.Ask<Refused>(0, create).Reason, StringComparison.Ordinal);
        _cluster.Ask<NetworkBound>(0, create with { Further = [] });
    }

    private PoolGranted[] Pools(string[] subnets, string[]? ranges = null) =>
    [
        .. subnets.Select((subnet, index) => _cluster.Ask<PoolGranted>(0, new RequestPool(subnet, ranges?[index] ?? "", StateMachineCluster.NoOptions, V6: false))),
    ];

    private NetworkId Bind(PoolGranted[] pools, uint? gateway = null, ImmutableSortedDictionary<string, string>? auxiliary = null, string? ipv6 = null)
    {
        BindNetwork bind = Binding(pools) with { Auxiliary = auxiliary ?? StateMachineCluster.NoOptions, Ipv6 = ipv6 };
        _cluster.Ask<NetworkBound>(0, gateway is { } chosen ? bind with { Further = [new(pools[1].Subnet, chosen)] } : bind);
        return _cluster.Ask<NetworkBound>(0, new NameNetwork("engine-0-demo", "demo", StateMachineCluster.NoOptions, NetworkTraits.None)).Network;
    }

    private static BindNetwork Binding(PoolGranted[] pools) => new("engine-0-demo", pools[0].Subnet, pools[0].Gateway, Internal: false, StateMachineCluster.NoOptions)
    {
        Further = [.. pools.Skip(1).Select(pool => new NetworkSubnet(pool.Subnet, pool.Gateway))],
    };

    /// <summary>As the engine of another host makes the network.</summary>
    private void Mirror(int host, NetworkId demo)
    {
        _cluster.Ask<Acknowledged>(host, new ExpectMirror(demo));
        NetworkRecord record = _cluster.Machine(host).View.Networks[demo].Record;
        PoolGranted[] pools = [.. record.Parts.Select(part => _cluster.Ask<PoolGranted>(host, new RequestPool($"{part.Subnet}", "", StateMachineCluster.NoOptions, V6: false)))];
        Assert.Equal(record.Parts.Select(part => part.Gateway), pools.Select(pool => pool.Gateway));
        _cluster.Ask<NetworkBound>(host, Binding(pools) with { EngineNetworkId = $"engine-{host}-demo" });
    }

    private static Block Parse(string text) => Block.TryParse(text, out Block block) ? block : throw new FormatException(text);
}
