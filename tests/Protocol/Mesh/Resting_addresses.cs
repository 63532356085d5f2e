namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>
/// A released address rests, and that is only a preference: whoever needs the last one gets it, and a container that starts again gets the one
/// it had (R4).
/// </summary>
public sealed class Resting_addresses
{
    private readonly StateMachineCluster _cluster = new(3);

    [Fact]
    public void The_only_address_of_a_subnet_is_had_again_at_once()
    {
        NetworkId id = _cluster.MakeNetwork(0, "tiny", "172.30.0.0/30");
        for (int start = 0; start < 5; start++)
        {
            EndpointBound bound = Assert.IsType<EndpointBound>(_cluster.Run(0, id, "tiny", $"c{start}"));
            Assert.Equal("172.30.0.2", Ipv4.ToText(bound.Address));
            End(0, $"c{start}");
        }

        Assert.Equal("172.30.0.2", Ipv4.ToText(Assert.IsType<EndpointBound>(_cluster.Run(1, id, "tiny", "elsewhere")).Address));
    }

    [Fact]
    public void One_that_rests_comes_after_all_free_ones_of_all_hosts()
    {
        NetworkId id = _cluster.MakeNetwork(0, "small", "172.30.0.0/28");
        Assert.IsType<EndpointBound>(_cluster.Run(1, id, "small", "other"));
        uint rested = Assert.IsType<EndpointBound>(_cluster.Run(0, id, "small", "first")).Address;
        End(0, "first");
        List<uint> given = [];
        for (int i = 0; i < 12; i++)
        {
            given.Add(Assert.IsType<EndpointBound>(_cluster.Run(0, id, "small", $"c{i}")).Address);
        }

        Assert.Equal(12, given.Distinct().Count());
        Assert.Equal(rested, given[^1]);
    }

    [Fact]
    public void What_rests_on_another_host_is_had_when_nothing_is_free_anywhere()
    {
        NetworkId id = _cluster.MakeNetwork(0, "small", "172.30.0.0/29");
        string[] names = ["a", "b", "c", "d", "e"];
        foreach (string name in names)
        {
            Assert.IsType<EndpointBound>(_cluster.Run(0, id, "small", name));
        }

        End(0, "c");
        Assert.IsType<EndpointBound>(_cluster.Run(2, id, "small", "late"));
        Refused refused = Assert.IsType<Refused>(_cluster.Run(1, id, "small", "too late"));
        Assert.Equal(
            "network small (172.30.0.0/29) has no free address: every owner was asked and has none "
            + "(of its 5 addresses, 5 are in use (4 on host1, 1 on host3))",
            refused.Reason);
    }

    [Fact]
    public void Exhaustion_names_what_is_reserved_and_who_holds_the_rest_out_of_reach()
    {
        NetworkId id = _cluster.MakeNetwork(0, "small", "172.30.0.0/29");
        Assert.IsType<EndpointBound>(_cluster.Run(0, id, "small", "a"));
        Assert.IsType<EndpointBound>(_cluster.Run(1, id, "small", "b"));
        _cluster.CutBetween([1], [0, 2]);
        object last = _cluster.Run(1, id, "small", "c");
        for (int i = 0; last is EndpointBound; i++)
        {
            last = _cluster.Run(1, id, "small", $"c{i}");
        }

        string reason = Assert.IsType<Refused>(last).Reason;
        Assert.Contains("host1 may have a free one but cannot be reached", reason, StringComparison.Ordinal);
        Assert.Contains("are in use", reason, StringComparison.Ordinal);
        Assert.Contains("held by host1, which cannot be reached", reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_static_address_moves_to_another_host_in_the_moment_of_its_release()
    {
        NetworkId id = _cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        for (int move = 0; move < 6; move++)
        {
            string name = $"c{move}";
            EndpointBound bound = Assert.IsType<EndpointBound>(_cluster.Run(move % 3, id, "demo", name, 0xAC1E0063));
            Assert.Equal("172.30.0.99", Ipv4.ToText(bound.Address));
            Assert.Contains(name, Assert.IsType<Refused>(_cluster.Run((move + 1) % 3, id, "demo", "too-early", 0xAC1E0063)).Reason, StringComparison.Ordinal);
            End(move % 3, name);
        }
    }

    [Fact]
    public void A_container_has_its_own_address_again_after_minutes_and_after_a_boot_unless_somebody_took_it()
    {
        NetworkId id = _cluster.MakeNetwork(0, "demo", "172.30.0.0/29");
        uint mine = Assert.IsType<EndpointBound>(_cluster.Run(0, id, "demo", "web")).Address;
        uint other = Assert.IsType<EndpointBound>(_cluster.Run(0, id, "demo", "db")).Address;
        End(0, "db");
        End(0, "web");
        _cluster.Pass(TimeSpan.FromMinutes(5));
        _cluster.StartFrom(_cluster.Nodes[0], _cluster.Copy(0));
        _cluster.Pass(TimeSpan.FromSeconds(3));

        // The last of the three that were never used, so that the released ones come next.
        Assert.IsType<EndpointBound>(_cluster.Run(0, id, "demo", "new"));
        Assert.Equal(mine, _cluster.Ask<AddressGranted>(0, new RequestAddress(id.ToString(), null, false, "container-web")).Address);
        Assert.Equal("container-db", Assert.Single(_cluster.Ask<FormerContainers>(0, new GetFormerContainers(id.ToString())).Containers));

        Assert.IsType<EndpointBound>(_cluster.Run(0, id, "demo", "taker", other));
        Assert.NotEqual(other, _cluster.Ask<AddressGranted>(0, new RequestAddress(id.ToString(), null, false, "container-db")).Address);
    }

    [Fact]
    public void A_labelled_container_has_its_own_address_again()
    {
        NetworkId id = _cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        AttachContainer attach = new("demo", StateMachineCluster.EndpointOf("labelled", 0), "labelled", "container-labelled", [], null);
        uint mine = _cluster.Ask<EndpointBound>(0, attach).Address;
        End(0, "labelled");
        Assert.NotEqual(mine, Assert.IsType<EndpointBound>(_cluster.Run(0, id, "demo", "other")).Address);
        Assert.Empty(_cluster.Ask<FormerContainers>(0, new GetFormerContainers(id.ToString())).Containers);
        Assert.Equal(mine, _cluster.Ask<EndpointBound>(0, attach).Address);
    }

    [Fact]
    public void An_address_of_a_container_that_is_gone_is_like_any_other()
    {
        NetworkId id = _cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        Assert.IsType<EndpointBound>(_cluster.Run(0, id, "demo", "web"));
        Assert.IsType<EndpointBound>(_cluster.Run(0, id, "demo", "db"));
        End(0, "web");
        End(0, "db");
        _cluster.Ask<Acknowledged>(0, new ForgetContainer("container-web"));
        Assert.Equal("container-db", Assert.Single(_cluster.Ask<FormerContainers>(0, new GetFormerContainers(id.ToString())).Containers));

        _cluster.Pass(TimeSpan.FromMinutes(1));
        _cluster.Ask<Acknowledged>(0, new ReconcileEngine(["engine-0-demo"], [], [], _cluster.Now) { Containers = [] });
        Assert.Empty(_cluster.Ask<FormerContainers>(0, new GetFormerContainers(id.ToString())).Containers);
    }

    [Theory]
    [InlineData(false, true, true)]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    public void A_successor_inherits_unless_a_policy_may_still_admit_its_predecessor(
        bool hasPolicy, bool isCut, bool inherits)
    {
        NetworkId id = _cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        uint former = Assert.IsType<EndpointBound>(_cluster.Run(0, id, "demo", "web")).Address;
        _cluster.Ask<EndpointBound>(1, new AttachContainer("demo", new(9), "db", "container-db", [], null)
        {
            Allow = hasPolicy ? [AllowRule.Everything with { From = "trusted" }] : null,
        });
        if (isCut)
        {
            _cluster.CutBetween([1], [.. Enumerable.Range(0, _cluster.Nodes.Count).Where(host => host != 1)]);
        }

        End(0, "web");
        _cluster.Ask<Acknowledged>(0, new ForgetContainer("container-web"));
        _cluster.Pass(TimeSpan.FromMinutes(5));
        long start = _cluster.Send(0, new RequestAddress(id.ToString(), null, false, "successor") { Name = "web" });
        _cluster.Pass(TimeSpan.FromSeconds(2));

        Assert.Equal(inherits, Assert.IsType<AddressGranted>(_cluster.Answer(start)).Address == former);
    }

    [Theory]
    [InlineData(false, true, true)]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    public void Containers_that_boot_together_share_their_addresses_unless_a_policy_may_still_admit_one(
        bool hasPolicy, bool isCut, bool shares)
    {
        NetworkId id = _cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        string[] names = ["stopped", "web", "api"];
        uint[] former = [.. names.Select(name => ((EndpointBound)_cluster.Run(0, id, "demo", name)!).Address)];
        _cluster.Ask<EndpointBound>(1, new AttachContainer("demo", new(9), "db", "container-db", [], null)
        {
            Allow = hasPolicy ? [AllowRule.Everything with { From = "api" }] : null,
        });
        if (isCut)
        {
            _cluster.CutBetween([1], [.. Enumerable.Range(0, _cluster.Nodes.Count).Where(host => host != 1)]);
        }

        Array.ForEach(names, name => End(0, name));
        RequestAddress request = new(id.ToString(), null, false) { Candidates = ["container-web", "container-api"] };
        long[] starts = [_cluster.Send(0, request), _cluster.Send(0, request)];
        _cluster.Pass(TimeSpan.FromSeconds(3));

        uint[] granted = [.. starts.Select(start => Assert.IsType<AddressGranted>(_cluster.Answer(start)).Address)];
        Assert.Equal(shares ? former[1..] : [], granted.Intersect(former));
    }

    [Fact]
    public void The_report_shows_on_all_hosts_what_rests()
    {
        NetworkId id = _cluster.MakeNetwork(0, "demo", "172.30.0.0/28");
        for (int i = 0; i < 8; i++)
        {
            Assert.IsType<EndpointBound>(_cluster.Run(0, id, "demo", $"failed{i}"));
            End(0, $"failed{i}");
        }

        Assert.All([0, 1], host => Assert.Equal((8UL, 8UL), Sum(host)));
        Assert.All([0, 1], host => Assert.Equal(new AddressUse("demo", 0, 0, RecentlyReleased: 8, Free: 5), Assert.Single(_cluster.Machine(host).AddressUse)));
        _cluster.Pass(TimeSpan.FromSeconds(31));
        Assert.IsType<EndpointBound>(_cluster.Run(0, id, "demo", "lives"));
        Assert.Equal(new AddressUse("demo", Here: 1, Used: 1, 0, Free: 12), Assert.Single(_cluster.Machine(0).AddressUse));
        Assert.Equal(new AddressUse("demo", Here: 0, Used: 1, 0, Free: 12), Assert.Single(_cluster.Machine(1).AddressUse));
        End(0, "lives");
        _cluster.Pass(TimeSpan.FromSeconds(31));
        Assert.All([0, 1], host => Assert.Equal((0UL, 0UL), Sum(host)));
    }

    private (ulong Used, ulong RecentlyReleased) Sum(int host)
    {
        ImmutableArray<OwnedBlock> blocks = _cluster.Ask<AddressSpaceReport>(host, new GetAddressSpace("demo")).Blocks;
        return (blocks.Aggregate(0UL, (sum, block) => sum + block.Used), blocks.Aggregate(0UL, (sum, block) => sum + block.RecentlyReleased));
    }

    private void End(int host, string name) => _cluster.Ask<Acknowledged>(host, new DeleteEndpoint(StateMachineCluster.EndpointOf(name, host)));
}
