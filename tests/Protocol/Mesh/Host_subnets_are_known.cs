namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>What a host has already, no network of the mesh gets, on whichever host it is made (R17).</summary>
public sealed class Host_subnets_are_known
{
    private readonly StateMachineCluster _cluster = new(3);

    public Host_subnets_are_known() => Describe(2, ("10.9.0.0/16", "interface wg0"), ("172.18.0.0/16", "network docker_gwbridge (driver bridge)"));

    [Theory]
    [InlineData("10.9.3.0/24", "subnet 10.9.3.0/24 overlaps 10.9.0.0/16 of interface wg0 on host3: choose another --subnet")]
    [InlineData("172.16.0.0/12", "subnet 172.16.0.0/12 overlaps 172.18.0.0/16 of network docker_gwbridge (driver bridge) on host3: choose another --subnet")]
    [InlineData("192.168.0.0/16", "subnet 192.168.0.0/16 overlaps the underlay: host1 has the address 192.168.205.1 in it: choose another --subnet")]
    public void A_subnet_that_a_host_has_is_refused_with_the_host_and_its_holder(string subnet, string reason)
    {
        PoolGranted pool = _cluster.Ask<PoolGranted>(0, new RequestPool(subnet, "", StateMachineCluster.NoOptions, V6: false));
        BindNetwork bind = new("engine", pool.Subnet, pool.Gateway, Internal: false, StateMachineCluster.NoOptions);
        Assert.Equal(reason, _cluster.Ask<Refused>(0, bind).Reason);
        _cluster.Ask(0, new ReleasePool(pool.PoolId));
        Assert.Equal(reason, _cluster.Ask<Refused>(0, new CreateNetwork("demo", subnet, false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions)).Reason);
    }

    [Theory]
    [InlineData("127.5.0.0/24", "loopback")]
    [InlineData("169.254.7.0/24", "link-local")]
    [InlineData("224.0.1.0/24", "multicast")]
    [InlineData("255.255.255.0/24", "reserved")]
    [InlineData("0.0.5.0/24", "this network")]
    public void A_subnet_that_no_container_can_use_is_refused(string subnet, string use) =>
        Assert.Contains(use, _cluster.Ask<Refused>(0, new RequestPool(subnet, "", StateMachineCluster.NoOptions, V6: false)).Reason, StringComparison.Ordinal);

    [Fact]
    public void A_bridge_does_not_keep_its_subnet_from_a_network_of_its_own_name()
    {
        Describe(2, ("10.8.0.0/24", "network proxy (driver bridge)"));
        CreateNetwork create =
            new("other", "10.8.0.0/24", false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions);
        _cluster.Ask<Refused>(0, create);
        _cluster.Ask<NetworkBound>(0, create with { Name = "proxy" });
    }

    [Fact]
    public void Automatic_subnets_pass_over_what_any_host_has()
    {
        Describe(2, [.. Enumerable.Range(0, 40).Where(number => number % 2 == 0).Select(number => ($"10.0.{number}.0/24", "interface wg0"))]);
        for (int i = 0; i < 12; i++)
        {
            NetworkId made = _cluster.MakeNetwork(i % 3, $"net{i}");
            Block subnet = _cluster.Machine(0).View.Networks[made].Record.Subnet;
            Assert.DoesNotContain(_cluster.Machine(0).View.Taken[_cluster.Nodes[2]].Subnets, taken => taken.Subnet.Overlaps(subnet));
        }
    }

    [Fact]
    public void A_route_that_comes_later_is_a_problem_of_its_host_and_goes_with_the_route()
    {
        _cluster.MakeNetwork(0, "demo", "10.61.0.0/24");
        Describe(1, ("10.61.0.0/16", "interface wg0"));
        Assert.StartsWith(
            "network demo (10.61.0.0/24) overlaps 10.61.0.0/16 of interface wg0 on this host",
            Assert.Single(_cluster.Machine(1).View.Conflicts).Message,
            StringComparison.Ordinal);
        Assert.Empty(_cluster.Machine(0).View.Conflicts);
        Describe(1);
        Assert.Empty(_cluster.Machine(1).View.Conflicts);
    }

    [Fact]
    public void What_a_host_had_that_has_left_is_free()
    {
        _cluster.Send(2, LeaveMesh.Instance);
        _cluster.Pass(TimeSpan.FromSeconds(20));
        Assert.DoesNotContain(_cluster.Nodes[2], _cluster.Machine(0).View.Taken.Keys);
    }

    [Theory]
    [InlineData("fd12:3456:789a:1::/64", "subnet fd12:3456:789a:1::/64 overlaps fd12:3456::/32 of interface wg0 on host2: choose another --subnet")]
    [InlineData("fd00:8::/32", "subnet fd00:8::/32 overlaps fd00:8::/64 of network web (driver bridge) on host2: choose another --subnet")]
    public void A_network_does_not_get_an_ipv6_subnet_that_a_host_has(string subnet, string reason)
    {
        DescribeIpv6("fd12:3456::/32", "interface wg0", "fd00:8::/64", "network web (driver bridge)");
        PoolGranted pool = _cluster.Ask<PoolGranted>(0, new RequestPool("10.61.0.0/24", "", StateMachineCluster.NoOptions, V6: false));
        BindNetwork bind = new("engine", pool.Subnet, pool.Gateway, Internal: false, StateMachineCluster.NoOptions) { Ipv6 = subnet };
        Assert.Equal(reason, _cluster.Ask<Refused>(0, bind).Reason);
        _cluster.Ask(0, new ReleasePool(pool.PoolId));
        Assert.Equal(reason, _cluster.Ask<Refused>(0, CreateWithIpv6(subnet)).Reason);
    }

    [Fact]
    public void An_ipv6_subnet_at_random_passes_over_what_any_host_has()
    {
        // Half of all unique local addresses: of eight draws one would fail but for one time in 256.
        DescribeIpv6("fd00::/9", "interface wg0", "fe00::/9", "interface wg1");
        for (int i = 0; i < 8; i++)
        {
            NetworkId made = _cluster.Ask<NetworkBound>(0, CreateWithIpv6("") with { Name = $"net{i}", Subnet = "" }).Network;
            Assert.Equal(0xfd8, (int)(_cluster.Machine(0).View.Networks[made].Record.Ipv6!.Value.Start >> 116) & 0xff8);
        }
    }

    [Fact]
    public void A_route_of_ipv6_that_comes_later_is_a_problem_of_its_host()
    {
        _cluster.Ask<NetworkBound>(0, CreateWithIpv6("fd00:8::/64"));
        DescribeIpv6("fd00:8::/48", "interface wg0");
        Assert.StartsWith(
            "network demo (fd00:8::/64) overlaps fd00:8::/48 of interface wg0 on this host",
            Assert.Single(_cluster.Machine(1).View.Conflicts).Message,
            StringComparison.Ordinal);
        Assert.Empty(_cluster.Machine(0).View.Conflicts);
    }

    private static CreateNetwork CreateWithIpv6(string subnet) =>
        new("demo", "10.61.0.0/24", Internal: false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions) { Ipv6 = subnet };

    private void Describe(int index, params (string Subnet, string Holder)[] subnets) => _cluster.Ask<Acknowledged>(
        index, new DescribeHostSubnets(new([.. subnets.Select(taken => new TakenSubnet(Parse(taken.Subnet), taken.Holder))])));

    private void DescribeIpv6(params string[] subnetsAndHolders) => _cluster.Ask<Acknowledged>(1, new DescribeHostSubnets(new([])
    {
        Ipv6 =
        [
            .. subnetsAndHolders.Chunk(2).Select(taken => new TakenIpv6Subnet(
                Ipv6Subnet.TryParse(taken[0], out Ipv6Subnet subnet) ? subnet : throw new FormatException(taken[0]), taken[1])),
        ],
    }));

    private static Block Parse(string text) => Block.TryParse(text, out Block block) ? block : throw new FormatException(text);
}
