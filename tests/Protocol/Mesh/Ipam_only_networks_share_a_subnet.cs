namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>Other drivers' networks with one subnet take their addresses from one space, on whichever hosts they are (R17).</summary>
public sealed class Ipam_only_networks_share_a_subnet
{
    private const string Lan = "192.168.205.0/24";

    private static readonly Block Subnet = Block.TryParse(Lan, out Block parsed) ? parsed : default;

    private readonly StateMachineCluster _cluster = new(3);

    [Fact]
    public void Containers_never_get_one_address_twice_nor_a_hosts()
    {
        string[] pools = [Host(0), Host(1), Host(2)];
        Assert.Single(pools.Distinct());
        HashSet<uint> given = [];
        for (int i = 0; i < 30; i++)
        {
            Assert.True(given.Add(Address(i % 3, pools[i % 3])), $"address {i} was given twice");
        }

        Assert.DoesNotContain(given, address => address <= Subnet.Start + 3);
        Assert.Empty(_cluster.Machine(0).View.Networks);
    }

    [Fact]
    public void An_address_that_a_container_of_another_host_has_is_refused()
    {
        string pool = Host(0);
        Host(1);
        Ask<AddressGranted>(0, pool, Subnet.Start + 77);
        Assert.Contains("192.168.205.77 is in use on host1", Ask<Refused>(1, pool, Subnet.Start + 77).Reason, StringComparison.Ordinal);
        Assert.Equal(Subnet.Start + 78, Ask<AddressGranted>(1, pool, Subnet.Start + 78).Address);
        Assert.Equal(1, _cluster.Ask<AddressSpaceReport>(0, new GetAddressSpace(Lan)).Blocks.Sum(block => (int)block.Used));
    }

    [Fact]
    public void A_container_that_starts_before_the_engine_has_told_of_its_network_waits_for_that()
    {
        PoolGranted pool = Pool(0);
        long waiting = _cluster.Send(0, new RequestAddress(pool.PoolId, null, ForGateway: false));
        Assert.Null(_cluster.Answer(waiting));
        _cluster.Ask<NetworkBound>(0, new AdoptIpamOnlyNetwork("lan-0", Subnet, []));
        _cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.IsType<AddressGranted>(_cluster.Answer(waiting));
    }

    [Fact]
    public void A_container_on_one_that_could_not_be_taken_up_is_refused_with_where_to_look()
    {
        long waiting = _cluster.Send(0, new RequestAddress(Pool(0).PoolId, null, ForGateway: false));
        _cluster.Pass(TimeSpan.FromSeconds(11));
        Assert.Equal("meshnet could not adopt this network: see 'meshnet status'", Assert.IsType<Refused>(_cluster.Answer(waiting)).Reason);
    }

    [Fact]
    public void An_automatic_subnet_can_be_had_again_where_it_was_only_used()
    {
        PoolGranted pool = _cluster.Ask<PoolGranted>(0, new RequestPool("", "", StateMachineCluster.NoOptions, V6: false));
        RequestPool same = new(pool.Subnet.ToString(), "", StateMachineCluster.NoOptions, V6: false);
        _cluster.Ask<NetworkBound>(0, new AdoptIpamOnlyNetwork("lan-0", pool.Subnet, []));
        _cluster.Ask<PoolGranted>(1, same);
        _cluster.Ask<NetworkBound>(1, new AdoptIpamOnlyNetwork("lan-1", pool.Subnet, []));
        _cluster.Start(_cluster.Nodes[1]);
        Forget(0);
        Forget(1);
        Assert.Equal(pool.Subnet, _cluster.Ask<PoolGranted>(1, same).Subnet);
    }

    [Fact]
    public void What_is_refused_is_said_of_the_subnet_and_the_hosts()
    {
        string pool = Host(0);
        Assert.Equal("address 192.168.205.2 belongs to host host2: choose another --ip", Ask<Refused>(0, pool, Subnet.Start + 2).Reason);
        Assert.Equal("address 10.0.0.1 is outside of subnet 192.168.205.0/24: choose one in it", Ask<Refused>(0, pool, 0x0A000001).Reason);
        Assert.Equal(
            "subnet 192.168.205.0/25 overlaps another driver's network (192.168.205.0/24), created on host1: choose another --subnet, or remove that one",
            _cluster.Ask<Refused>(1, new RequestPool("192.168.205.0/25", "", StateMachineCluster.NoOptions, V6: false)).Reason);
    }

    [Fact]
    public void The_space_ends_with_the_last_of_them_and_not_before()
    {
        string pool = Host(0);
        Host(1);
        Ask<AddressGranted>(1, pool, null);
        Forget(0);
        uint one = Address(1, pool);
        Host(2);
        Assert.NotEqual(one, Address(2, pool));
        Forget(1);
        Forget(2);
        for (int i = 0; i < 3; i++)
        {
            Assert.DoesNotContain(_cluster.Machine(i).Ledger.Spaces, space => space.Network.Value != 0 && _cluster.Machine(i).Ledger.Space(space).Owned.Count > 0
                && space != SpaceId.AutomaticPool && space != SpaceId.Vni);
        }

        Assert.NotEqual(pool, Pool(2).PoolId);
    }

    [Fact]
    public void A_network_of_ours_cannot_have_the_subnet_and_theirs_cannot_have_one_of_ours()
    {
        _cluster.Ask<Acknowledged>(0, new ReleasePool(Pool(0).PoolId));
        PoolGranted free = _cluster.Ask<PoolGranted>(0, new RequestPool("172.30.0.0/24", "", StateMachineCluster.NoOptions, V6: false));
        _cluster.Ask<NetworkBound>(0, new AdoptIpamOnlyNetwork("lan-0", free.Subnet, []));
        PoolGranted pool = _cluster.Ask<PoolGranted>(1, new RequestPool("172.30.0.0/24", "", StateMachineCluster.NoOptions, V6: false));
        BindNetwork bind = new("engine", pool.Subnet, pool.Gateway, Internal: false, StateMachineCluster.NoOptions);
        Assert.Contains("another driver's networks, such as one on host1", _cluster.Ask<Refused>(1, bind).Reason, StringComparison.Ordinal);
        _cluster.MakeNetwork(1, "demo", "172.31.0.0/24");
        Assert.Contains(
            "overlaps network demo",
            _cluster.Ask<Refused>(2, new RequestPool("172.31.0.0/24", "", StateMachineCluster.NoOptions, V6: false)).Reason,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Of_two_that_two_hosts_make_at_once_one_goes_over_to_the_other()
    {
        _cluster.CutBetween([0], [1, 2]);
        string here = Host(0);
        string there = Host(1);
        _cluster.Heal();
        _cluster.Pass(TimeSpan.FromSeconds(5));
        Assert.NotEqual(here, there);
        HashSet<uint> given = [];
        for (int i = 0; i < 10; i++)
        {
            Assert.True(given.Add(Address(0, here)));
            Assert.True(given.Add(Address(1, there)));
        }
    }

    [Fact]
    public void A_host_that_lost_its_store_keeps_the_addresses_that_its_containers_have()
    {
        _cluster.Ask<NetworkBound>(0, new AdoptIpamOnlyNetwork("lan-0", Subnet, []));
        _cluster.Ask<Acknowledged>(0, new ReconcileEngine(["lan-0"], [], [Subnet.Start + 1, Subnet.Start + 50], TimeSpan.FromHours(1)));
        PoolGranted pool = Pool(0);
        Assert.IsType<Refused>(_cluster.Ask(0, new RequestAddress(pool.PoolId, Subnet.Start + 50, ForGateway: false)));
    }

    [Fact]
    public void An_address_that_lapsed_while_its_container_ran_is_kept_again_and_one_released_since_the_list_is_not()
    {
        string pool = Host(0);
        uint fifty = Ask<AddressGranted>(0, pool, Subnet.Start + 50).Address;
        _cluster.Ask<Acknowledged>(0, new ReconcileEngine(["lan-0"], [], [], TimeSpan.FromHours(1)));
        _cluster.Ask<Acknowledged>(0, new ReconcileEngine(["lan-0"], [], [fifty], TimeSpan.FromHours(1)));
        Ask<Refused>(0, pool, fifty);

        TimeSpan listed = _cluster.Now;
        _cluster.Pass(TimeSpan.FromSeconds(1));
        _cluster.Ask<Acknowledged>(0, new ReleaseAddress(pool, fifty));
        _cluster.Ask<Acknowledged>(0, new ReconcileEngine(["lan-0"], [], [fifty], listed));
        Assert.Equal(fifty, Ask<AddressGranted>(0, pool, fifty).Address);
    }

    [Fact]
    public void A_host_that_lost_its_store_founds_the_space_with_its_network_s_gateway()
    {
        uint gateway = Subnet.Last - 1;
        _cluster.Ask<NetworkBound>(0, new AdoptIpamOnlyNetwork("lan-0", Subnet, [], gateway));
        string pool = Pool(1).PoolId;
        Assert.Equal(gateway, _cluster.Ask<AddressGranted>(1, new RequestAddress(pool, gateway, ForGateway: true)).Address);
        Ask<Refused>(0, pool, gateway);
    }

    [Fact]
    public void An_auxiliary_address_of_the_first_is_no_containers_anywhere()
    {
        PoolGranted pool = Pool(0);
        _cluster.Ask<AddressGranted>(0, new RequestAddress(pool.PoolId, Subnet.Start + 9, ForGateway: false));
        _cluster.Ask<NetworkBound>(0, new AdoptIpamOnlyNetwork("lan-0", Subnet, [KeyValuePair.Create("printer", "192.168.205.9")]));
        Assert.Equal(pool.PoolId, Pool(1).PoolId);
        Assert.Equal(Subnet.Start + 9, Ask<AddressGranted>(1, pool.PoolId, Subnet.Start + 9).Address);
        _cluster.Ask<NetworkBound>(1, new AdoptIpamOnlyNetwork("lan-1", Subnet, [KeyValuePair.Create("printer", "192.168.205.9")]));
        Ask<Refused>(1, pool.PoolId, Subnet.Start + 9);
        Assert.Contains("--aux-address printer=192.168.205.9", Ask<Refused>(0, pool.PoolId, Subnet.Start + 9).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_gateway_other_than_that_of_the_first_is_refused()
    {
        string pool = Host(0);
        Assert.IsType<Refused>(_cluster.Ask(1, new RequestAddress(pool, Subnet.Last - 1, ForGateway: true)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(5)]
    public void An_address_that_rests_or_rested_is_no_containers_while_a_host_has_it(int secondsOfRest)
    {
        StateMachineCluster cluster = StateMachineCluster.InHaste(3);
        PoolGranted pool = cluster.Ask<PoolGranted>(0, new RequestPool("192.168.205.0/29", "", StateMachineCluster.NoOptions, V6: false));
        cluster.Ask<NetworkBound>(0, new AdoptIpamOnlyNetwork("lan", pool.Subnet, []));
        uint four = pool.Subnet.Start + 4;
        Assert.Equal(four, Try(four)?.Address);
        cluster.Ask<Acknowledged>(0, new ReleaseAddress(pool.PoolId, four));
        cluster.Pass(TimeSpan.FromSeconds(secondsOfRest));
        int fourth = cluster.Join();
        cluster.Pass(TimeSpan.FromSeconds(3));
        uint[] rest = [Try(null)!.Address, Try(null)!.Address];
        Assert.Equal([four + 1, four + 2], rest);
        Assert.Null(Try(null));

        long leaving = cluster.Send(fourth, new LeaveMesh());
        cluster.Pass(TimeSpan.FromSeconds(10));
        Assert.IsType<Acknowledged>(cluster.Answer(leaving));
        Assert.Equal(four, Try(null)?.Address);

        AddressGranted? Try(uint? wanted)
        {
            long number = cluster.Send(0, new RequestAddress(pool.PoolId, wanted, ForGateway: false));
            cluster.Pass(TimeSpan.FromSeconds(3));
            return cluster.Answer(number) as AddressGranted;
        }
    }

    private string Host(int index)
    {
        PoolGranted pool = Pool(index);
        _cluster.Ask<NetworkBound>(index, new AdoptIpamOnlyNetwork($"lan-{index}", pool.Subnet, []));
        return pool.PoolId;
    }

    private PoolGranted Pool(int index) => _cluster.Ask<PoolGranted>(index, new RequestPool(Lan, "", StateMachineCluster.NoOptions, V6: false));

    private void Forget(int index)
    {
        _cluster.Pass(TimeSpan.FromSeconds(1));
        _cluster.Ask<Acknowledged>(index, new ReconcileEngine([], [], [], TimeSpan.FromHours(1)));
        _cluster.Pass(TimeSpan.FromSeconds(1));
    }

    private uint Address(int index, string pool) => Ask<AddressGranted>(index, pool, null).Address;

    private T Ask<T>(int index, string pool, uint? address)
    {
        long number = _cluster.Send(index, new RequestAddress(pool, address, ForGateway: false));
        _cluster.Pass(TimeSpan.FromSeconds(3));
        return Assert.IsType<T>(_cluster.Answer(number));
    }
}
