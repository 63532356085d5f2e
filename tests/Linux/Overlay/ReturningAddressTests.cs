using System.Diagnostics;

namespace MeshNet.Linux.Tests.Overlay;

/// <summary>An address that comes back, with another MAC or on another host, to peers that remember where it was.</summary>
public sealed class ReturningAddressTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    [PrivilegedTheory]
    [InlineData("10.0.0.2")]
    [InlineData("fd00::2")]
    public void A_peer_hears_at_once_that_a_remote_address_has_another_MAC(string address)
    {
        using TwoHosts lab = new();
        lab.Attach();
        AssertReached(lab.Containers[0], address, TimeSpan.FromSeconds(10));
        OverlayLink other = TwoHosts.Local(1) with { Endpoint = TwoHosts.Id("987654321"), Mac = MacAddress.Parse("02:42:0a:00:00:77") };
        lab.Networks[1].DeleteLink(TwoHosts.Local(1).Name);
        lab.Networks[1].CreateContainerLink(other, lab.Containers[1].Namespace, "eth0");
        RemoteEndpoint before = lab.Remote(1);

        lab.Networks[0].ApplyRemoteChanges([before with { Mac = other.Mac }], [before]);

        AssertReached(lab.Containers[0], address);
    }

    /// <summary>It comes from another host with its MAC, behind which the bridge still sees the way to that host, and says nothing itself.</summary>
    [PrivilegedFact]
    public void A_peer_reaches_a_station_that_has_moved_to_its_own_host()
    {
        using TwoHosts lab = new();
        lab.Attach();
        using TestNamespace moved = new("moved");
        moved.Execute("sysctl", "-qw", "net.ipv6.conf.all.disable_ipv6=1", "net.ipv6.conf.default.disable_ipv6=1");
        OverlayLink station = TwoHosts.Local(1);
        lab.Networks[1].DeleteLink(station.Name);
        lab.Networks[0].ApplyRemoteChanges([], [lab.Remote(1)]);

        lab.Networks[0].CreateContainerLink(station, moved.Namespace, "eth0");

        AssertReached(lab.Containers[0], "10.0.0.2");
    }

    [PrivilegedFact]
    public void A_peer_hears_at_once_that_a_local_address_has_another_MAC()
    {
        using TwoHosts lab = new();
        lab.Attach();
        using TestNamespace first = new("first");
        using TestNamespace second = new("second");
        OverlayLink station = TwoHosts.Local(0) with { Endpoint = TwoHosts.Id("333333333"), Mac = MacAddress.Parse("02:42:0a:00:00:03"), Address = TwoHosts.Address(3) };
        lab.Networks[0].CreateContainerLink(station, first.Namespace, "eth0");
        AssertReached(lab.Containers[0], "10.0.0.3", TimeSpan.FromSeconds(10));
        lab.Networks[0].DeleteLink(station.Name);

        lab.Networks[0].CreateContainerLink(
            station with { Endpoint = TwoHosts.Id("444444444"), Mac = MacAddress.Parse("02:42:0a:00:00:33") }, second.Namespace, "eth0");

        AssertReached(lab.Containers[0], "10.0.0.3");
    }

    private static void AssertReached(TestNamespace peer, string address, TimeSpan? within = null)
    {
        Stopwatch clock = Stopwatch.StartNew();
        while (!peer.TryExecute("ping", "-c", "1", "-W", "0.1", address).IsSuccess)
        {
            Assert.True(clock.Elapsed < (within ?? Timeout), $"{address} is not reached within {within ?? Timeout}");
        }
    }
}
