using MeshNet.Node.Api;
using MeshNet.Node.Trace;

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

    private static TracePath Path(string from, string to) => TracePath.Of(TraceSearchTests.View, TraceSearch.Find(TraceSearchTests.View, from, to));
}
