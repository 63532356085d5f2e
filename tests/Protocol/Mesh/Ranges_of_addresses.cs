namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>
/// Docker's <c>--ip-range</c>: containers get addresses out of it on every host, and others only by their number (<c>--ip</c>).
/// </summary>
public sealed class Ranges_of_addresses
{
    private static readonly Block s_range = new(0xAC1E0040, 28);

    private readonly StateMachineCluster _cluster = new(3);

    [Fact]
    public void Every_host_gives_out_what_is_in_the_range_until_it_is_used_up()
    {
        NetworkId demo = Make("172.30.0.64/28");
        HashSet<uint> given = [];
        object answer = new();
        for (int count = 0; answer is not Refused; count++)
        {
            answer = _cluster.Ask(count % 3, new RequestAddress(demo.ToString(), null, ForGateway: false));
            Assert.True(answer is Refused || (given.Add(((AddressGranted)answer).Address) && count < 16));
        }

        Assert.All(given, address => Assert.True(s_range.Contains(address)));
        Assert.Equal(16, given.Count);
        Assert.Contains("no free address in its range 172.30.0.64/28", ((Refused)answer).Reason, StringComparison.Ordinal);
        Assert.Contains("of its 16 addresses", ((Refused)answer).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void An_address_outside_is_given_to_who_asks_for_it_on_any_host()
    {
        NetworkId demo = Make("172.30.0.64/28");
        for (int host = 0; host < 3; host++)
        {
            uint wanted = 0xAC1E00C8 + (uint)host;
            Assert.Equal(wanted, _cluster.Ask<AddressGranted>(host, new RequestAddress(demo.ToString(), wanted, ForGateway: false)).Address);
        }
    }

    [Theory]
    [InlineData("172.30.0.0/24", "172.31.0.0/28", "--ip-range 172.31.0.0/28 is not in 172.30.0.0/24")]
    [InlineData("172.30.0.0/24", "172.30.0.70/28", "is not a part of an IPv4 subnet in CIDR notation")]
    [InlineData("", "172.30.0.64/28", "add --subnet")]
    public void A_range_that_cannot_be_is_refused_in_words(string subnet, string range, string words)
    {
        Assert.Contains(words, _cluster.Ask<Refused>(0, new RequestPool(subnet, range, StateMachineCluster.NoOptions, V6: false)).Reason, StringComparison.Ordinal);
        CreateNetwork create = new("demo", subnet, Internal: false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions) { Range = range };
        Assert.Contains(words, _cluster.Ask<Refused>(0, create).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_range_of_ipv6_is_refused_with_what_to_give_instead() => Assert.Contains(
        "--ip-range fd00:1::100/120 is not possible: IPv6 addresses are derived from IPv4 addresses",
        _cluster.Ask<Refused>(0, new RequestPool("fd00:1::/64", "fd00:1::100/120", StateMachineCluster.NoOptions, V6: true)).Reason,
        StringComparison.Ordinal);

    [Fact]
    public void Networks_of_other_drivers_have_a_range_on_each_host()
    {
        for (int host = 0; host < 3; host++)
        {
            Block range = new(0xAC1E0000 + (64u * (uint)host), 28);
            PoolGranted pool = _cluster.Ask<PoolGranted>(host, new RequestPool("172.30.0.0/24", range.ToString(), StateMachineCluster.NoOptions, V6: false));
            _cluster.Ask<NetworkBound>(host, new AdoptIpamOnlyNetwork($"lan-{host}", pool.Subnet, []) { Range = range });
            for (int container = 0; container < 4; container++)
            {
                Assert.True(range.Contains(_cluster.Ask<AddressGranted>(host, new RequestAddress(pool.PoolId, null, ForGateway: false)).Address));
            }
        }
    }

    private NetworkId Make(string range)
    {
        PoolGranted pool = _cluster.Ask<PoolGranted>(0, new RequestPool("172.30.0.0/24", range, StateMachineCluster.NoOptions, V6: false));
        _cluster.Ask<NetworkBound>(0, new BindNetwork("engine-0-demo", pool.Subnet, pool.Gateway, Internal: false, StateMachineCluster.NoOptions));
        return _cluster.Ask<NetworkBound>(0, new NameNetwork("engine-0-demo", "demo", StateMachineCluster.NoOptions, NetworkTraits.None)).Network;
    }
}
