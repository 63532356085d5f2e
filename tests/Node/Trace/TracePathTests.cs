using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;

namespace MeshNet.Node.Tests.Trace;

/// <summary>What a host is to have of a way, by its replica.</summary>
public sealed class TracePathTests
{
    [Fact]
    public void A_way_has_both_ends_with_all_their_names()
    {
        TracePath path = Path("web.demo", "redis.demo");
        Assert.Equal("host1", path.Node);
        Assert.Equal(["web", "cache", "111111111111"], path.OwnTraceEndpoint.Names.AsEnumerable());
        Assert.Equal(["redis", "121212121212"], path.PeerTraceEndpoint.Names.AsEnumerable());
        Assert.Equal(IPAddress.Parse("192.0.2.2"), path.PeerVtep);
        Assert.Equal(("10.0.0.12", "host2", ""), (path.PeerTraceEndpoint.Address, path.PeerTraceEndpoint.Node, path.PeerTraceEndpoint.Error));
    }

    [Fact]
    public void A_host_speaks_only_for_its_own_containers()
    {
        ControlException refusal = Assert.Throws<ControlException>(() => Path("redis.demo", "web.demo"));
        Assert.Equal((409, "redis is not on this host: ask host2"), (refusal.Status, refusal.Message));
    }

    [Fact]
    public void A_container_refuses_pings_by_its_label_but_not_in_a_dry_run()
    {
        (NetworkView network, EndpointView web, EndpointView redis) = TraceSearch.Find(TraceSearchTests.View, "web.demo", "redis.demo");
        TracePair closed = new(network, web with { Record = web.Record with { Allow = [] } }, redis);
        Assert.True(TracePath.Of(TraceSearchTests.View, closed).OwnTraceEndpoint.RefusesPings);
        Assert.False(TracePath.Of(TraceSearchTests.View, closed, isPolicyDryRun: true).OwnTraceEndpoint.RefusesPings);
    }

    [Fact]
    public void A_tunnelled_host_is_behind_its_address_in_the_tunnel_whose_mtu_the_narrower_end_sets()
    {
        NodeRecord far = TraceSearchTests.View.Nodes[new(2)] with { UnderlayMtu = 1400, PathMtus = new(1400) };
        MeshView view = With(new(Inbound.Translated)) with { Nodes = TraceSearchTests.View.Nodes.SetItem(new(2), far) };

        TracePath path = Path(view);

        Assert.Equal((new HostPaths(view).AddressesOf(new(2)).Destination, 1320), (path.PeerVtep, path.TunnelMtu));
    }

    [Fact]
    public void A_plain_pair_uses_the_addresses_of_its_link()
    {
        (IPAddress here, IPAddress there) = (IPAddress.Parse("10.9.0.1"), IPAddress.Parse("10.9.0.2"));

        TracePath path = Path(With(PathsRecord.Default with { Links = PathsRecord.Default.Links.Add(new(1), new(there, new(here, 7947), IsPlain: true)) }));

        Assert.Equal((here, there, null), (path.OwnVtep, path.PeerVtep, path.TunnelMtu));
    }

    [Fact]
    public void A_host_without_a_path_is_not_probed_and_the_reason_is_given()
    {
        TracePath path = Path(With(new(Inbound.Translated)) with { Tunnels = TraceSearchTests.View.Tunnels.Add(new(1), new(null, 7949, "install it")) });

        Assert.Null(path.PeerVtep);
        Assert.EndsWith("needs WireGuard: install it", path.PeerTraceEndpoint.Error, StringComparison.Ordinal);
    }

    private static MeshView With(PathsRecord ofPeer) => TraceSearchTests.View with { Paths = TraceSearchTests.View.Paths.Add(new(2), ofPeer) };

    private static TracePath Path(MeshView view) => TracePath.Of(view, TraceSearch.Find(view, "web.demo", "redis.demo"));

    private static TracePath Path(string from, string to) => TracePath.Of(TraceSearchTests.View, TraceSearch.Find(TraceSearchTests.View, from, to));
}
