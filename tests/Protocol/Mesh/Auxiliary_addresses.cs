namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>What a user keeps for something outside of Docker is nobody's on any host, as long as the network lives.</summary>
public sealed class Auxiliary_addresses
{
    private const uint Router = 0xAC1E0005;
    private readonly StateMachineCluster _cluster = new(3);

    [Fact]
    public void Nobody_gets_them_on_any_host_and_whoever_asks_is_told_their_name()
    {
        NetworkId id = Make(("router", "172.30.0.5"), ("printer", "172.30.0.6"));
        _cluster.Pass(TimeSpan.FromMinutes(5));
        _cluster.StartFrom(_cluster.Nodes[1], _cluster.Copy(1));
        _cluster.Pass(TimeSpan.FromSeconds(3));
        for (int host = 1; host < 3; host++)
        {
            _cluster.Mirror(host, "demo", id);
        }

        HashSet<uint> given = [];
        for (int i = 0; i < 11; i++)
        {
            given.Add(Assert.IsType<EndpointBound>(_cluster.Run(i % 3, id, "demo", $"c{i}")).Address);
        }

        Assert.Equal(11, given.Count);
        Assert.DoesNotContain(Router, given);
        Assert.DoesNotContain(Router + 1, given);
        for (int host = 0; host < 3; host++)
        {
            Assert.Contains("has no free address", Assert.IsType<Refused>(_cluster.Run(host, id, "demo", "more")).Reason, StringComparison.Ordinal);
            Assert.Equal(
                "address 172.30.0.5 is reserved for router, which is outside of Docker: the network was created with --aux-address router=172.30.0.5",
                Assert.IsType<Refused>(_cluster.Run(host, id, "demo", "thief", Router)).Reason);
            string[] reserved = [.. _cluster.Ask<AddressSpaceReport>(host, new GetAddressSpace("demo")).Blocks.SelectMany(block => block.Reserved)];
            Assert.Equal(["172.30.0.1 gateway", "172.30.0.5 router", "172.30.0.6 printer"], reserved);
        }
    }

    [Fact]
    public void Docker_takes_them_for_each_mirror_before_it_makes_it()
    {
        NetworkId id = Make(("router", "172.30.0.5"));
        Assert.Equal(Router, _cluster.Ask<AddressGranted>(1, new RequestAddress(id.ToString(), Router, ForGateway: false)).Address);
        _cluster.Mirror(1, "demo", id);
        Assert.IsType<Refused>(_cluster.Ask(1, new RequestAddress(id.ToString(), Router, ForGateway: false)));
    }

    [Theory]
    [InlineData("172.30.0.1", "--aux-address b=172.30.0.1 is the gateway of 172.30.0.0/28: choose another address")]
    [InlineData("172.30.0.0", "--aux-address b=172.30.0.0 is the first or the last address of 172.30.0.0/28: choose another address")]
    [InlineData("172.30.9.9", "--aux-address b=172.30.9.9 is outside of the subnet 172.30.0.0/28: choose an address in it")]
    [InlineData("172.30.0.5", "--aux-address b=172.30.0.5 is the address of --aux-address a as well: each name needs one of its own")]
    public void What_cannot_be_kept_is_refused_in_words(string second, string reason)
    {
        PoolGranted pool = _cluster.Ask<PoolGranted>(0, new RequestPool("172.30.0.0/28", "", StateMachineCluster.NoOptions, V6: false));
        BindNetwork bind = new("engine-0-demo", pool.Subnet, pool.Gateway, Internal: false, StateMachineCluster.NoOptions)
        {
            Auxiliary = StateMachineCluster.NoOptions.Add("a", "172.30.0.5").Add("b", second),
        };
        Assert.Equal(reason, _cluster.Ask<Refused>(0, bind).Reason);
    }

    [Fact]
    public void One_that_docker_asks_for_under_two_names_is_refused_when_it_asks_again()
    {
        PoolGranted pool = _cluster.Ask<PoolGranted>(0, new RequestPool("172.30.0.0/28", "", StateMachineCluster.NoOptions, V6: false));
        RequestAddress router = new(pool.PoolId, Router, ForGateway: false);
        _cluster.Ask<AddressGranted>(0, router);
        Assert.Equal(
            "address 172.30.0.5 is requested twice: each --aux-address needs an address of its own", _cluster.Ask<Refused>(0, router).Reason);
    }

    private NetworkId Make(params (string Name, string Address)[] auxiliary)
    {
        PoolGranted pool = _cluster.Ask<PoolGranted>(0, new RequestPool("172.30.0.0/28", "", StateMachineCluster.NoOptions, V6: false));
        foreach ((_, string address) in auxiliary)
        {
            Assert.True(Ipv4.TryParse(address, out uint parsed));
            _cluster.Ask<AddressGranted>(0, new RequestAddress(pool.PoolId, parsed, ForGateway: false));
        }

        BindNetwork bind = new("engine-0-demo", pool.Subnet, pool.Gateway, Internal: false, StateMachineCluster.NoOptions)
        {
            Auxiliary = StateMachineCluster.NoOptions.AddRange(auxiliary.Select(one => KeyValuePair.Create(one.Name, one.Address))),
        };
        _cluster.Ask<NetworkBound>(0, bind);
        return _cluster.Ask<NetworkBound>(0, new NameNetwork("engine-0-demo", "demo", StateMachineCluster.NoOptions, NetworkTraits.None)).Network;
    }
}
