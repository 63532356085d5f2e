namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>A network without an explicit subnet gets one that no host has a route to, in the size that was asked for.</summary>
public sealed class Automatic_subnets
{
    private StateMachineCluster _cluster = new(3);

    [Theory]
    [InlineData("10.0.0.0/8", "172.16.0.0/16")]
    [InlineData("10.0.0.0/9 10.128.0.0/9", "172.16.0.0/16")]
    [InlineData("10.0.0.0/8 172.16.0.0/12 192.168.0.0/16", "198.18.0.0/15")]
    public void Every_host_falls_back_to_another_pool_when_one_has_routes_to_all_of_the_first(string routes, string pool)
    {
        Route(routes);

        Block[] subnets = [.. Enumerable.Range(0, 30).Select(number => SubnetOf(number % 3, $"n{number}"))];

        Assert.All(subnets, subnet => Assert.True(subnet.PrefixLength == 24 && Parse(pool).Contains(subnet), $"{subnet}"));
        Assert.Equal(subnets.Length, subnets.Distinct().Count());
        Assert.Empty(_cluster.Machine(2).View.Conflicts);
    }

    [Fact]
    public void Pools_that_no_network_has_bound_yet_are_not_given_twice_and_are_free_again_after_their_release()
    {
        Route("10.0.0.0/8 198.18.0.0/15");
        PoolGranted[] halves = [_cluster.Ask<PoolGranted>(0, Pool("0.0.0.0/17")), _cluster.Ask<PoolGranted>(0, Pool("0.0.0.0/17"))];
        Assert.NotEqual(halves[0].Subnet, halves[1].Subnet);
        Assert.Contains("172.16.0.0/16 is full", _cluster.Ask<Refused>(0, Pool("")).Reason, StringComparison.Ordinal);

        _cluster.Ask<Acknowledged>(0, new ReleasePool(halves[0].PoolId));

        Assert.True(halves[0].Subnet.Contains(_cluster.Ask<PoolGranted>(0, Pool("")).Subnet));
    }

    [Fact]
    public void An_engine_that_rejects_every_subnet_is_refused_with_a_remedy_that_works()
    {
        PoolGranted[] held = [.. Enumerable.Range(0, 256).Select(_ => _cluster.Ask<PoolGranted>(0, Pool("")))];

        Assert.Contains("give --subnet", _cluster.Ask<Refused>(0, Pool("")).Reason, StringComparison.Ordinal);
        Assert.Equal(Parse("10.200.0.0/24"), _cluster.Ask<PoolGranted>(0, Pool("10.200.0.0/24")).Subnet);

        Array.ForEach(held, pool => _cluster.Ask<Acknowledged>(0, new ReleasePool(pool.PoolId)));
        Assert.Equal(24, _cluster.Ask<PoolGranted>(0, Pool("")).Subnet.PrefixLength);
    }

    [Fact]
    public void A_wide_route_within_the_pool_is_skipped()
    {
        Route("10.16.0.0/12 10.32.0.0/11");

        Assert.Equal(Parse("10.64.0.0/24"), SubnetOf(0, "demo"));
    }

    [Fact]
    public void When_no_pool_is_left_the_error_names_each_route_and_its_host()
    {
        Route("10.0.0.0/8 172.16.0.0/12 198.18.0.0/15");

        Assert.Equal(
            "no /24 is free: the automatic pool 10.0.0.0/8 overlaps 10.0.0.0/8 of interface tun0 on host3; the fallback pool 172.16.0.0/16 overlaps 172.16.0.0/12 of "
            + "interface tun0 on host3; the fallback pool 198.18.0.0/15 overlaps 198.18.0.0/15 of interface tun0 on host3: choose a subnet with --subnet",
            _cluster.Ask<Refused>(0, Pool("")).Reason);
    }

    [Fact]
    public void A_pool_that_the_operator_chose_is_never_left()
    {
        _cluster = new(3, new MeshSettings { AutomaticPool = Parse("10.200.0.0/16") });
        Route("10.0.0.0/8");

        Assert.Equal(
            "no /24 is free: the automatic pool 10.200.0.0/16 overlaps 10.0.0.0/8 of interface tun0 on host3: choose a subnet with --subnet",
            _cluster.Ask<Refused>(0, Pool("")).Reason);
    }

    [Fact]
    public void The_unspecified_address_asks_for_a_size()
    {
        Block[] subnets = [SubnetOf(1, "a", "0.0.0.0/26"), SubnetOf(1, "b"), SubnetOf(1, "c", "0.0.0.0/26"), SubnetOf(2, "d", "0.0.0.0/16")];

        Assert.Equal([26, 24, 26, 16], subnets.Select(subnet => (int)subnet.PrefixLength));
        Assert.All(subnets, subnet => Assert.True(MeshSettings.DefaultPool.Contains(subnet) && subnets.Count(subnet.Overlaps) == 1, $"{subnet}"));
        Ipv6Subnet ipv6 = _cluster.Ask<Ipv6PoolGranted>(0, Pool("::/80") with { V6 = true }).Subnet;
        Assert.Equal((0xfd, 80), ((int)(ipv6.Start >> 120), (int)ipv6.PrefixLength));
    }

    [Theory]
    [InlineData("0.0.0.0/0", "", "has an unusable size")]
    [InlineData("0.0.0.0/31", "", "has an unusable size")]
    [InlineData("0.0.0.0/24", "0.0.0.0/26", "is not in an explicit subnet")]
    public void A_size_that_cannot_work_is_refused(string subnet, string range, string reason) =>
        Assert.Contains(reason, _cluster.Ask<Refused>(0, Pool(subnet) with { SubPool = range }).Reason, StringComparison.Ordinal);

    private void Route(string routes)
    {
        _cluster.Ask<Acknowledged>(2, new DescribeHostSubnets(new([.. routes.Split(' ').Select(route => new TakenSubnet(Parse(route), "interface tun0"))])));
        _cluster.Pass(TimeSpan.FromSeconds(1));
    }

    private Block SubnetOf(int host, string name, string subnet = "")
    {
        NetworkId id = _cluster.MakeNetwork(host, name, subnet);
        return _cluster.Machine(host).View.Networks[id].Record.Subnet;
    }

    private static RequestPool Pool(string subnet) => new(subnet, "", StateMachineCluster.NoOptions, V6: false);

    private static Block Parse(string text) => Block.TryParse(text, out Block block) ? block : throw new FormatException(text);
}
