using MeshNet.Actors.Driver;
using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Tests.Driver;

/// <summary>What hosts with different path MTUs plan. This host is the first, and its peers are numbered from 2.</summary>
public sealed class NarrowPathsTests
{
    [Theory]
    [InlineData(1450, "192.0.2.3 1400", 1500, 1500, 1400)]
    [InlineData(1450, "192.0.2.2 1400, 192.0.2.3 1400", 1400, 1500, 1500)]
    [InlineData(1450, "", 9000, 9000, 1500, 1500, 1500)]
    [InlineData(1350, "", 1500, 1400)]
    [InlineData(1350, "192.0.2.5 1280", 1500, 1500, 1400, 1400, 1280)]
    public void Containers_get_the_MTU_of_most_hosts_and_narrower_paths_a_route(int expected, string routes, params int[] hosts)
    {
        MeshView view = View(hosts);

        Assert.Equal((expected, routes), (Mtu(view), Routes(view)));
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public void A_narrow_path_between_two_wide_hosts_limits_only_them_whichever_has_measured_it(int measuring, int other)
    {
        MeshView view = With(View([1500, 1500, 1500]), measuring, MeasuredMtus.Of(1500, new Dictionary<NodeId, int> { [Mesh.Node(other)] = 1400 }));

        Assert.Equal((1450, "192.0.2.2 1400"), (Mtu(view), Routes(view)));
        Assert.Equal("", Routes(view with { Self = Mesh.Node(3) }));
    }

    [Fact]
    public void An_IPv6_underlay_and_direct_mode_keep_the_smallest_MTU()
    {
        MeshView view = View([1500, 1500, 1400], prefix: "2001:db8::");

        Assert.Equal((1330, ""), (Mtu(view), Routes(view)));
        Assert.Equal(1400, Mtu(View([1500, 1500, 1400], options: "mode=direct")));
    }

    [Theory]
    [InlineData(1300, 1300)]
    [InlineData(1420, 1420)]
    [InlineData(9000, 1450)]
    public void A_networks_own_MTU_counts_up_to_that_of_most_hosts(int wished, int expected) => Assert.Equal(expected, Mtu(View([1500, 1500, 1400], wished)));

    [Fact]
    public void The_tunnel_has_a_route_to_a_narrow_host_whose_own_tunnel_needs_none()
    {
        MeshView view = View([1500, 1500, 1400]) with { Secret = new(new byte[ClusterSecret.Length]) };
        NetworkView demo = view.Networks[Mesh.Demo];
        view = view with { Networks = view.Networks.SetItem(Mesh.Demo, demo with { Record = demo.Record with { Traits = NetworkTraits.Encrypted } }) };

        TunnelPlan wide = new TunnelPlanner(view, TunnelChoices.None).Plan(7949)!;
        TunnelPlan narrow = new TunnelPlanner(view with { Self = Mesh.Node(3) }, TunnelChoices.None).Plan(7949)!;

        Assert.Equal((1370, 1420, (IPAddress.Parse("192.0.2.3"), 1320)), (Mtu(view), wide.Mtu, Assert.Single(wide.Narrow)));
        Assert.Equal((1320, 0), (narrow.Mtu, narrow.Narrow.Length));
    }

    [Fact]
    public void A_host_with_too_many_narrow_paths_lists_the_narrowest_and_lowers_the_rest()
    {
        MeasuredMtus paths = MeasuredMtus.Of(1500, Enumerable.Range(0, 100).ToDictionary(Mesh.Node, number => 1300 + number));

        Assert.Equal((MeasuredMtus.NarrowMax, 1300 + MeasuredMtus.NarrowMax, 1305), (paths.Narrow.Count, paths.To(Mesh.Node(99)), paths.To(Mesh.Node(5))));
    }

    private static MeshView View(int[] hosts, int wished = 0, string prefix = "192.0.2.", params string[] options)
    {
        int[] numbers = [.. Enumerable.Range(1, hosts.Length)];
        MeshView view = numbers.Aggregate(new Mesh(), (mesh, number) => mesh.WithNode(number, $"{prefix}{number}")).WithDemo(wished, options).View();
        return numbers.Aggregate(view, (former, number) => With(former, number, new(hosts[number - 1])));
    }

    private static MeshView With(MeshView view, int host, MeasuredMtus paths) =>
        view with { Nodes = view.Nodes.SetItem(Mesh.Node(host), view.Nodes[Mesh.Node(host)] with { UnderlayMtu = paths.Smallest, PathMtus = paths }) };

    private static int Mtu(MeshView view) => new NetworkPlanner().Plan(view, view.Networks[Mesh.Demo], [])!.Mtu;

    private static string Routes(MeshView view) => string.Join(", ", UnderlayGuard.Of(view)!.Narrow.Select(path => $"{path.Destination} {path.Mtu}"));
}
