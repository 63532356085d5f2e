namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>Whose address a container without <c>--ip</c> may get: an unused one before a neighbour's, and never a fixed one.</summary>
public sealed class Fixed_addresses
{
    private const uint Subnet = 0xAC1E0000;

    private readonly StateMachineCluster _cluster = new(2);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_fixed_address_goes_to_nobody_else_while_its_container_exists(int asker)
    {
        NetworkId id = _cluster.MakeNetwork(0, "demo", "172.30.0.0/29");
        Fix(0, id, Subnet + 3);
        Run(0, id, "fixed", Subnet + 3);
        End(0, "fixed");
        _cluster.Pass(TimeSpan.FromMinutes(5));
        _cluster.StartFrom(_cluster.Nodes[0], _cluster.Copy(0));
        _cluster.Pass(TimeSpan.FromSeconds(3));

        Assert.Equal([2u, 4, 5, 6], Enumerable.Range(0, 4).Select(number => Run(asker, id, $"loose{number}") - Subnet).Order().ToArray());
        Assert.Contains("no free address", Assert.IsType<Refused>(_cluster.Run(asker, id, "demo", "late")).Reason, StringComparison.Ordinal);
        Assert.Equal(Subnet + 3, Run(0, id, "fixed", Subnet + 3));

        End(0, "fixed");
        Assert.Contains("1 kept as the --ip", Assert.IsType<Refused>(_cluster.Run(0, id, "demo", "late")).Reason, StringComparison.Ordinal);
        Fix(0, id);
        Assert.Equal(Subnet + 3, Run(asker, id, "late"));
    }

    [Fact]
    public void The_address_of_a_container_that_has_never_run_is_kept_by_the_host_that_owns_it()
    {
        NetworkId id = _cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        Fix(1, id, Subnet + 2);

        Assert.Equal(Subnet + 3, Run(0, id, "loose"));
        Assert.Equal(Subnet + 2, Run(1, id, "fixed", Subnet + 2));
    }

    [Fact]
    public void A_fixed_address_does_not_steer_the_automatic_ones()
    {
        NetworkId id = _cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        uint first = Run(0, id, "first");
        Run(0, id, "fixed", Subnet + 100);

        Assert.Equal(first + 1, Run(0, id, "second"));
    }

    [Fact]
    public void A_stopped_neighbours_address_comes_after_the_unused_ones_of_all_hosts()
    {
        NetworkId id = _cluster.MakeNetwork(0, "demo", "172.30.0.0/28");
        uint kept = Run(1, id, "stopped");
        End(1, "stopped");
        _cluster.Pass(TimeSpan.FromMinutes(5));

        uint[] given = [.. Enumerable.Range(0, 13).Select(number => Run(1, id, $"c{number}"))];

        Assert.Equal(12, Array.IndexOf(given, kept));
    }

    [Fact]
    public void A_container_is_known_by_its_name_after_a_boot_and_forgotten_once_it_has_another_address()
    {
        NetworkId id = _cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        Run(0, id, "web");
        Run(0, id, "db");
        End(0, "web");
        End(0, "db");
        _cluster.StartFrom(_cluster.Nodes[0], _cluster.Copy(0));
        _cluster.Pass(TimeSpan.FromSeconds(3));

        Assert.Equal("container-db", _cluster.Ask<FormerContainers>(0, new GetFormerContainers(id.ToString(), "db")).Named);
        Run(0, id, "db");
        Assert.Equal("container-web", Assert.Single(_cluster.Ask<FormerContainers>(0, new GetFormerContainers(id.ToString())).Containers));
    }

    [Fact]
    public void An_earlier_versions_record_of_use_has_no_fixed_addresses()
    {
        NetworkUse use = NetworkUse.Of(["web"]);

        Assert.Equal(use, NetworkUse.Decode(use.Encode().AsSpan(..^1)));
        Assert.NotEqual(use, NetworkUse.Decode((use with { Fixed = [Subnet] }).Encode()));
    }

    private void Fix(int host, NetworkId id, params ImmutableArray<uint> addresses) => _cluster.Ask<Acknowledged>(
        host, new ReportNetworkUses(ImmutableSortedDictionary<NetworkId, NetworkUse>.Empty.Add(id, NetworkUse.Of(["fixed"]) with { Fixed = addresses })));

    private uint Run(int host, NetworkId id, string name, uint? address = null) =>
        Assert.IsType<EndpointBound>(_cluster.Run(host, id, "demo", name, address)).Address;

    private void End(int host, string name) => _cluster.Ask<Acknowledged>(host, new DeleteEndpoint(StateMachineCluster.EndpointOf(name, host)));
}
