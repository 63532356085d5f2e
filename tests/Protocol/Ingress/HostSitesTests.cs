using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Tests.Dns;

namespace MeshNet.Protocol.Tests.Ingress;

public sealed class HostSitesTests
{
    private static readonly NodeId s_home = new(2);
    private static readonly NodeId s_other = new(3);

    [Theory]
    [InlineData("192.168.1.10", "192.168.1.11", true, false)]
    [InlineData("192.168.1.10", "10.0.7.3", true, false)]
    [InlineData("2001:db8:1::10", "2001:db8:1::11", true, false)]
    [InlineData("192.168.1.10", "192.168.1.11", false, true)]
    [InlineData("192.168.1.10", "172.31.0.5", false, true)]
    [InlineData("2001:db8:1::10", "2001:db8:2::11", true, true)]
    [InlineData("100.64.0.1", "100.64.0.2", true, true)]
    [InlineData("192.0.2.10", "172.31.0.5", false, false)]
    public void A_private_hosts_ports_stay_closed_at_other_sites(string home, string other, bool isLinked, bool closed)
    {
        HostSites sites = new(View(IPAddress.Parse(home), IPAddress.Parse(other), isLinked));

        Assert.Equal(closed ? ["other"] : [], sites.ClosedFor(s_home).Select(host => host.Name));
    }

    [Fact]
    public void A_new_link_changes_the_answer()
    {
        IPAddress home = IPAddress.Parse("192.168.1.10");
        IPAddress other = IPAddress.Parse("192.168.1.11");
        HostSites apart = new(View(home, other, isLinked: false));
        Assert.Single(apart.ClosedFor(s_home));

        Assert.False(new HostSites(View(home, other, isLinked: false)).DifferFrom(apart));
        Assert.True(new HostSites(View(home, other, isLinked: true)).DifferFrom(apart));
    }

    /// <summary>No other host can connect to either of the two.</summary>
    private static MeshView View(IPAddress home, IPAddress other, bool isLinked)
    {
        MeshView view = MeshViews.View();
        PathsRecord hidden = new(Inbound.Translated);
        PathsRecord linked = hidden with { Links = hidden.Links.Add(s_other, new(home, new(other, 7947), true)) };
        return view with
        {
            Nodes = view.Nodes.Add(s_home, new("home", home, 1500, "1")).Add(s_other, new("other", other, 1500, "1")),
            Paths = view.Paths.Add(s_home, isLinked ? linked : hidden).Add(s_other, hidden),
        };
    }
}
