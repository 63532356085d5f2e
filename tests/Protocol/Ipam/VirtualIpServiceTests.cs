using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Ipam;
using MeshNet.Protocol.Tests.Mesh;

namespace MeshNet.Protocol.Tests.Ipam;

public sealed class VirtualIpServiceTests
{
    private const int Addresses = 29;

    private static readonly TimeSpan s_settle = TimeSpan.FromSeconds(15);

    private readonly StateMachineCluster _cluster = new(3);
    private readonly NetworkId _id;
    private uint _containers;

    public VirtualIpServiceTests()
    {
        _id = _cluster.MakeNetwork(0, "demo", "172.30.0.0/27");
        // Every host gets a block, so that it can allocate in a partition.
        Assert.All([0, 1, 2], host => Assert.NotNull(Attach(host)));
    }

    [Fact]
    public void All_hosts_use_one_address_which_stays_through_a_restart_and_a_move_of_the_service()
    {
        Want(1, "web");
        uint vip = Resolve(1);
        Want(1);
        _cluster.Start(_cluster.Nodes[1]);
        _cluster.Pass(s_settle);
        Want(2, "web");
        _cluster.Pass(VirtualIpService.KeepTime + s_settle);

        Assert.All([0, 1, 2], host => Assert.Equal(vip, Resolve(host)));
        Refused refused = Assert.IsType<Refused>(_cluster.Run(0, _id, "demo", "fixed", vip));
        Assert.Contains("virtual IP of web", refused.Reason, StringComparison.Ordinal);
        AssertOnlyTheseAreSetAside([vip], 0, 1, 2);
    }

    [Fact]
    public void After_a_partition_all_hosts_answer_alike_and_both_addresses_still_work()
    {
        _cluster.CutBetween([0], [1, 2]);
        Want(0, "web");
        Want(2, "web");
        uint[] both = [Resolve(0), Resolve(2)];
        Assert.Empty(Fill(0, 1, 2).Intersect(both));

        _cluster.Heal();
        _cluster.Pass(s_settle);

        Assert.All([1, 2], host => Assert.Equal(Resolve(0), Resolve(host)));
        Assert.Equal(both.Order(), new NameTable([Names(1)]).VirtualIps.Select(vip => vip.Address));
        AssertOnlyTheseAreSetAside(both, 0, 1, 2);
    }

    [Fact]
    public void An_address_is_kept_for_an_unreachable_host_that_may_have_started_the_service()
    {
        Want(0, "web");
        uint vip = Resolve(0);
        Want(0);
        _cluster.CutBetween([2], [0, 1]);
        Want(2, "web");
        _cluster.Pass(2 * VirtualIpService.KeepTime);
        _cluster.Heal();
        _cluster.Pass(s_settle);

        Assert.Equal(vip, Resolve(0));
        AssertOnlyTheseAreSetAside([vip], 0, 1, 2);
    }

    [Fact]
    public void An_unused_address_goes_to_a_container_only_after_every_host_has_heard_of_its_end()
    {
        Want(0, "web");
        uint vip = Resolve(0);
        Want(0);
        // Membership has not noticed this cut, so the first host retires the address.
        _cluster.Cut.UnionWith(_cluster.Nodes.Select(node => (node, _cluster.Nodes[2])));
        _cluster.Pass(VirtualIpService.KeepTime + s_settle + s_settle);
        Assert.DoesNotContain(vip, Fill(0));

        _cluster.Heal();
        _cluster.Pass(s_settle);
        Assert.Contains(vip, Fill(0));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_address_stays_after_the_host_that_chose_it_has_left_or_was_removed(bool leaves)
    {
        Want(2, "web");
        Want(1, "web");
        uint vip = Resolve(2);
        if (leaves)
        {
            _cluster.Ask<Acknowledged>(2, new DeleteEndpoint(new(3)));
            _cluster.Send(2, LeaveMesh.Instance);
            _cluster.Pass(s_settle);
            _cluster.Stop(2);
        }
        else
        {
            Remove(2);
        }

        _cluster.Start(_cluster.Nodes[0]);
        int newcomer = _cluster.Join(_cluster.Machine(0).View.Secret);
        _cluster.Pass(s_settle);
        Assert.All([0, 1, newcomer], host => Assert.Equal(vip, Resolve(host)));
        AssertOnlyTheseAreSetAside([vip], 0, 1);
    }

    /// <summary>A successor of 0.3.0 cannot read the address's record, and goes by the acknowledgements.</summary>
    [Fact]
    public void The_acknowledgement_of_a_removal_claims_the_address()
    {
        Want(1, "web");
        Remove(2, assertOff: false);

        byte[] seen = _cluster.Machine(1).Replicas.Own.Value(RecordKey.RemovalSeen(_cluster.Nodes[2]))!;
        Assert.Contains(RemovalSeen.Decode(seen).Owned, claim => claim.Block == Block.Single(Resolve(1)));
    }

    [Fact]
    public void A_service_in_a_full_network_gets_the_next_free_address()
    {
        uint last = Fill(0)[^1];
        Want(1, "web");
        Assert.Equal("web", Assert.Single(VirtualIpService.Missing(Network(1), _cluster.Nodes[1])));

        EndpointView ending = Network(0).Endpoints.Values.Single(endpoint => endpoint.Address == last);
        _cluster.Ask<Acknowledged>(0, new DeleteEndpoint(ending.Id));
        _cluster.Pass(s_settle);
        Assert.Equal(last, Resolve(2));
    }

    [Fact]
    public void No_hosts_virtual_IP_is_a_containers_address_under_random_partitions_restarts_and_lost_messages()
    {
        SplitMix64 random = new(1);
        _cluster.Faults = random;
        for (int step = 0; step < 400; step++)
        {
            int host = random.Next(3);
            Disturb(host, random);
            _cluster.Pass(TimeSpan.FromSeconds(random.Next(25) == 0 ? 610 : 1));

            IEnumerable<int> hosts = Enumerable.Range(0, 3);
            uint[] vips = [.. hosts.SelectMany(one => Network(one).VirtualIps, (_, vip) => vip.Address)];
            Assert.Empty(hosts.SelectMany(Own, (_, endpoint) => endpoint.Address).Intersect(vips));
        }
    }

    private void Disturb(int host, SplitMix64 random)
    {
        switch (random.Next(8))
        {
            case 0: _cluster.CutBetween([host], [(host + 1) % 3, (host + 2) % 3]); break;
            case 1 or 2: _cluster.Heal(); break;
            case 3: _cluster.Start(_cluster.Nodes[host]); break;
            case 4: Want(host, $"web{random.Next(6)}"); break;
            case 5 when Own(host).FirstOrDefault() is { } own: _cluster.Send(host, new DeleteEndpoint(own.Id)); break;
            default: Attach(host); break;
        }
    }

    /// <summary>Hosts of 0.3.0 know only blocks, so the addresses must be in none.</summary>
    private void AssertOnlyTheseAreSetAside(uint[] vips, params int[] hosts)
    {
        Assert.Empty(Fill(hosts).Intersect(vips));
        Assert.Equal(Addresses - vips.Length, Network(0).Endpoints.Values.Count());
        Assert.DoesNotContain(
            _cluster.Machine(0).Owners.Claims(SpaceId.Of(_id)), claim => vips.Any(claim.Block.Contains));
    }

    private void Remove(int host, bool assertOff = true)
    {
        _cluster.Stop(host);
        _cluster.Send(0, new RemoveNodes([$"host{host + 1}"], assertOff));
        _cluster.Pass(s_settle);
    }

    private void Want(int host, params ImmutableArray<string> names)
    {
        NetworkUse use = NetworkUse.Of(["web1"]) with { VirtualIps = names };
        ReportNetworkUses report = new(ImmutableSortedDictionary<NetworkId, NetworkUse>.Empty.Add(_id, use));
        _cluster.Ask<Acknowledged>(host, report);
    }

    private uint? Attach(int host)
    {
        _containers++;
        string name = $"c{_containers}";
        long request = _cluster.Send(host, new AttachContainer("demo", new(_containers), name, name, ["web"], null));
        for (int second = 0; second < 30 && _cluster.Answer(request) is null; second++)
        {
            _cluster.Pass(TimeSpan.FromSeconds(1));
        }

        return (_cluster.Answer(request) as EndpointBound)?.Address;
    }

    /// <summary>Starts containers until the hosts get no more addresses.</summary>
    private uint[] Fill(params int[] hosts) =>
    [
        .. hosts.SelectMany(host => Enumerable.Repeat(host, Addresses).Select(Attach).TakeWhile(got => got is not null))
            .OfType<uint>(),
    ];

    private NetworkView Network(int host) => _cluster.Machine(host).View.Networks[_id];

    private IEnumerable<EndpointView> Own(int host) =>
        Network(host).Endpoints.Values.Where(endpoint => endpoint.Owner == _cluster.Nodes[host]);

    private NetworkNames Names(int host) => new(Network(host));

    private uint Resolve(int host) =>
        Assert.Single(new NameTable([Names(host)]).Find(new("web", DnsType.A, DnsClass.Internet)).Addresses);
}
