namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>A container's IPv6 address goes with its IPv4 address, so whoever owns the one owns the other, on any host.</summary>
public sealed class Addresses_of_both_families
{
    private readonly StateMachineCluster _cluster = new(2);

    [Fact]
    public void The_address_that_docker_asks_for_second_goes_with_the_first_on_every_host()
    {
        NetworkId demo = Make("demo", "fd00:1::/64");
        _cluster.Mirror(1, "demo", demo);
        HashSet<string> given = [];
        for (int host = 0; host < 2; host++)
        {
            uint address = _cluster.Ask<AddressGranted>(host, new RequestAddress(demo.ToString(), null, ForGateway: false)).Address;
            IPAddress second = _cluster.Ask<Ipv6AddressGranted>(host, new RequestIpv6Address(Subnet("fd00:1::/64"), null)).Address;
            EndpointBound bound = _cluster.Ask<EndpointBound>(host, Bind(host, "web", address) with { Ipv6 = second });

            Assert.Equal($"fd00:1::{address & 0xff:x}/64", bound.Ipv6);
            Assert.Equal(bound.Ipv6, $"{second}/64");
            Assert.True(given.Add(bound.Ipv6));
        }
    }

    [Fact]
    public void Without_a_subnet_of_the_users_a_network_gets_a_unique_local_one()
    {
        NetworkRecord[] records = [.. new[] { Make("one", ""), Make("two", "") }.Select(id => _cluster.Machine(1).View.Networks[id].Record)];
        Assert.All(records, record => Assert.Equal((0xfd, 64), ((int)(record.Ipv6!.Value.Start >> 120), (int)record.Ipv6.Value.PrefixLength)));
        Assert.NotEqual(records[0].Ipv6, records[1].Ipv6);
    }

    [Fact]
    public void An_address_that_goes_with_another_is_refused_with_the_option_that_works()
    {
        NetworkId demo = Make("demo", "fd00:1::/64");
        uint address = _cluster.Ask<AddressGranted>(0, new RequestAddress(demo.ToString(), 0xAC1E0002, ForGateway: false)).Address;
        const string Reason = "address fd00:1::9 is paired with 172.30.0.9: add --ip 172.30.0.9, or leave out --ip6";

        Assert.Equal(Reason, _cluster.Ask<Refused>(0, new RequestIpv6Address(Subnet("fd00:1::/64"), IPAddress.Parse("fd00:1::9"))).Reason);
        Assert.Equal(Reason, _cluster.Ask<Refused>(0, Bind(0, "web", address) with { Ipv6 = IPAddress.Parse("fd00:1::9") }).Reason);
        Assert.Contains(
            "pairs with no address of 172.30.0.0/24",
            _cluster.Ask<Refused>(0, new RequestIpv6Address(Subnet("fd00:1::/64"), IPAddress.Parse("fd00:1::abcd"))).Reason,
            StringComparison.Ordinal);
        Assert.Equal("fd00:1::2", $"{_cluster.Ask<Ipv6AddressGranted>(0, new RequestIpv6Address(Subnet("fd00:1::/64"), IPAddress.Parse("fd00:1::2"))).Address}");
    }

    [Theory]
    [InlineData("fd00:1::/120", "", "fewer addresses than 172.30.0.0/16")]
    [InlineData("fe80::/64", "", "cannot be used for containers")]
    [InlineData("fd00:1::5/64", "", "is not an IPv6 subnet")]
    [InlineData("fd00:2::/48", "", "overlaps fd00:2::/64 of network other")]
    [InlineData("fd00:1::/64", "1200", "an MTU of at least 1280 bytes, not 1200")]
    public void A_subnet_that_cannot_be_is_refused_in_words(string subnet, string mtu, string words)
    {
        Make("other", "fd00:2::/64");
        ImmutableSortedDictionary<string, string> options = mtu.Length == 0 ? StateMachineCluster.NoOptions : StateMachineCluster.NoOptions.Add("mtu", mtu);
        Refused refused = _cluster.Ask<Refused>(
            0, new CreateNetwork("demo", "172.30.0.0/16", Internal: false, StateMachineCluster.NoOptions, options) { Ipv6 = subnet });
        Assert.Contains(words, refused.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_gateways_are_at_the_same_place_of_both_subnets()
    {
        PoolGranted pool = _cluster.Ask<PoolGranted>(0, new RequestPool("172.30.0.0/24", "", StateMachineCluster.NoOptions, V6: false));
        BindNetwork bind = new("engine", pool.Subnet, pool.Subnet.Start + 254, Internal: false, StateMachineCluster.NoOptions)
        {
            Ipv6 = "fd00:1::/64",
            Ipv6Gateway = IPAddress.Parse("fd00:1::1"),
        };
        Assert.EndsWith("give --subnet fd00:1::/64 --gateway fd00:1::fe", _cluster.Ask<Refused>(0, bind).Reason, StringComparison.Ordinal);
        _cluster.Ask<NetworkBound>(0, bind with { Ipv6Gateway = IPAddress.Parse("fd00:1::fe") });
    }

    [Fact]
    public void Of_two_networks_that_took_one_subnet_on_two_sides_of_a_cut_the_second_takes_no_containers()
    {
        _cluster.CutBetween([0], [1]);
        Make("one", "fd00:1::/64", host: 0);
        _cluster.Pass(TimeSpan.FromSeconds(1));
        NetworkId two = Make("two", "fd00:1::/64", host: 1, ipv4: "172.31.0.0/24");
        _cluster.Heal();
        _cluster.Pass(TimeSpan.FromSeconds(3));
        Refused refused = Assert.IsType<Refused>(_cluster.Run(1, two, "two", "web"));
        Assert.Contains("network two (172.31.0.0/24, fd00:1::/64) overlaps network one (172.30.0.0/24, fd00:1::/64)", refused.Reason, StringComparison.Ordinal);
        Assert.Equal(two, _cluster.Machine(0).View.Networks.Values.Single(network => network.SubnetLoses).Id);
    }

    private NetworkId Make(string name, string ipv6, int host = 0, string ipv4 = "172.30.0.0/24")
    {
        string engine = $"engine-{host}-{name}";
        string subnet = name is "one" or "demo" || host > 0 ? ipv4 : "";
        PoolGranted pool = _cluster.Ask<PoolGranted>(host, new RequestPool(subnet, "", StateMachineCluster.NoOptions, V6: false));
        _cluster.Ask<NetworkBound>(host, new BindNetwork(engine, pool.Subnet, pool.Gateway, Internal: false, StateMachineCluster.NoOptions) { Ipv6 = ipv6 });
        return _cluster.Ask<NetworkBound>(host, new NameNetwork(engine, name, StateMachineCluster.NoOptions, NetworkTraits.None)).Network;
    }

    private static BindAddress Bind(int host, string name, uint address) =>
        new($"engine-{host}-demo", StateMachineCluster.EndpointOf(name, host), address, Mac: null);

    private static Ipv6Subnet Subnet(string text) => Ipv6Subnet.TryParse(text, out Ipv6Subnet subnet) ? subnet : throw new FormatException(text);
}
