using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Tests.Driver;

/// <summary>This host is node 1 and open, like node 2. Node 3 is behind NAT, where it has the same address as node 2.</summary>
public sealed class TunnelledHostsTests
{
    private static readonly PathsRecord s_translated = new(Inbound.Translated);
    private static readonly IPAddress s_shared = IPAddress.Parse("192.0.2.2");
    private static readonly IPAddress s_private = IPAddress.Parse("172.30.0.2");
    private static readonly PathsRecord s_multihomed = PathsRecord.Default with
    {
        Addresses = [s_private, IPAddress.Parse("172.31.0.2")],
        Links = PathsRecord.Default.Links.Add(Mesh.Node(1), new(s_private, IPEndPoint.Parse("172.30.0.1:7946"), IsPlain: true)),
    };

    [Fact]
    public void A_tunnelled_hosts_endpoints_and_floods_go_to_its_tunnel_address_and_its_MTU_limits_nobody_else()
    {
        MeshView view = With(View("multicast"), 3, s_translated);
        TunnelAddresses far = new HostPaths(view).AddressesOf(Mesh.Node(3));
        OverlayPlan plan = Plan(view);
        Assert.Equal([s_shared, far.Destination], plan.Remotes.Values.Select(remote => remote.Vtep));
        Assert.Equal([false, true], plan.FloodVteps.Select(plan.IsTunnelled));
        Assert.Equal((1450, new HostPaths(view).AddressesOf(view.Self).Source), (plan.Mtu, plan.TunnelSource));
    }

    [Fact]
    public void A_planner_follows_a_change_of_paths_alone()
    {
        NetworkPlanner planner = new();
        MeshView view = View();
        Assert.Null(Plan(view, planner).TunnelSource);
        OverlayPlan plan = Plan(With(view, 3, s_translated), planner);
        Assert.True(plan.IsTunnelled(plan.Remotes[Mesh.Address(3)].Vtep));
    }

    [Fact]
    public void Without_WireGuard_its_endpoints_are_withheld()
    {
        MeshView view = With(View(), 3, s_translated);
        OverlayPlan plan = Plan(view with { Tunnels = view.Tunnels.Add(view.Self, new(null, 7949, "there is none")) });
        Assert.Null(plan.TunnelSource);
        Assert.Equal([Mesh.Address(2)], plan.Remotes.Keys);
        Assert.Equal("the path to node3 needs WireGuard: there is none", plan.Withheld[Mesh.Endpoint(3)]);
    }

    [Fact]
    public void A_tunnelled_host_is_never_on_link()
    {
        MeshView view = With(View("mode=routed"), 3, s_translated);
        OverlayPlan plan = new NetworkPlanner().Plan(
            view, view.Networks[Mesh.Demo], [], readSegment: (_, hosts) => new("eth0", Mesh.Mac(1), [.. hosts.Select(_ => "")]))!;
        Assert.Equal([("node2", ""), ("node3", Segment.Tunnelled)], plan.Direct!.Peers.Select(peer => (peer.Name, peer.Error)));
        Assert.Equal([Mesh.Mac(2)], plan.Direct.PeerMacs().Values);
        Assert.Equal("node3", Assert.Single(BridgePlan.Of(view)!.Tunnelled).Name);
    }

    [Fact]
    public void The_guard_allows_only_the_addresses_of_plain_paths()
    {
        MeshView view = With(View(), 3, s_translated);
        Assert.Empty(UnderlayGuard.Of(With(view, 2, s_translated))!.Members);
        Assert.Equal([s_shared], UnderlayGuard.Of(With(view, 2, s_multihomed with { Links = PathsRecord.Default.Links }))!.Members.AsEnumerable());
        Assert.Equal([.. s_multihomed.Addresses, s_shared], UnderlayGuard.Of(With(view, 2, s_multihomed))!.Members.AsEnumerable());
    }

    [Fact]
    public void A_path_between_other_addresses_leaves_the_source_to_the_routes_and_is_tunnelled_on_an_encrypted_network()
    {
        OverlayPlan plain = Plan(With(View(), 2, s_multihomed));
        Assert.Equal((s_private, IPAddress.Any, null), (plain.Remotes[Mesh.Address(2)].Vtep, plain.Source, plain.TunnelSource));
        MeshView view = With(View(), 2, s_multihomed);
        NetworkView demo = view.Networks[Mesh.Demo];
        MeshView withEncrypted = view with { Networks = view.Networks.SetItem(demo.Id, demo with { Record = demo.Record with { Traits = NetworkTraits.Encrypted } }) };
        Assert.False(HostPaths.AreSame(view, withEncrypted));
        OverlayPlan encrypted = Plan(withEncrypted);
        Assert.True(encrypted.IsTunnelled(encrypted.Remotes[Mesh.Address(2)].Vtep));
    }

    /// <summary>Hosts 3 and 4 are behind NAT, and host 3 has measured one narrow tunnel. Any open host may relay, so a tunnel to one limits the others too.</summary>
    [Theory]
    [InlineData(4, 3, "4:1230")]
    [InlineData(4, 4, "3:1230")]
    [InlineData(4, 1, "")]
    [InlineData(2, 3, "1:1230 2:1230 4:1230")]
    [InlineData(2, 4, "3:1230")]
    public void A_narrow_tunnel_limits_both_of_its_ends_and_no_pair_of_other_hosts(int narrowTo, int self, string expected)
    {
        MeshView view = Mesh.OfNodes(4).WithDemo(0).View();
        MeasuredMtus measured = MeasuredMtus.Of(int.MaxValue, new Dictionary<NodeId, int> { [Mesh.Node(narrowTo)] = 1360 });
        view = With(With(view, 3, PathsRecord.Decode((s_translated with { TunnelMtus = measured }).Encode())), 4, s_translated);
        view = view with { Self = Mesh.Node(self) };

        ImmutableSortedDictionary<NodeId, int> narrow = new MeshMtus(view).NarrowPeers();

        Assert.Equal(expected, string.Join(' ', Enumerable.Range(1, 4).Where(host => narrow.ContainsKey(Mesh.Node(host))).Select(host => $"{host}:{narrow[Mesh.Node(host)]}")));
    }

    [Fact]
    public void A_neighbours_narrow_uplink_does_not_limit_the_tunnel_to_an_open_host()
    {
        IPAddress own = IPAddress.Parse("172.30.0.1");
        MeshView view = With(With(View(), 1, OnLan(3, own, s_private)), 3, OnLan(1, s_private, own));

        Assert.True(new HostPaths(view).IsPlain(view.Self, Mesh.Node(3)));
        Assert.Equal(1500, new MeshMtus(view).To(Mesh.Node(2), isTunnelled: true, isEncrypted: false).Underlay);

        static PathsRecord OnLan(int peer, IPAddress from, IPAddress to) =>
            s_translated with { Links = s_translated.Links.Add(Mesh.Node(peer), new(from, new(to, 7946), true)) };
    }

    private static MeshView View(params string[] options) =>
        Mesh.OfNodes(2).WithNode(3, $"{s_shared}", mtu: 1400).WithMacs().WithDemo(0, options)
            .WithEndpoint(2, owner: 2).WithEndpoint(3, owner: 3).View();

    private static MeshView With(MeshView view, int node, PathsRecord record) => view with { Paths = view.Paths.SetItem(Mesh.Node(node), record) };

    private static OverlayPlan Plan(MeshView view, NetworkPlanner? planner = null) => (planner ?? new()).Plan(view, view.Networks[Mesh.Demo], [])!;
}
