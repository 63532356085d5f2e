using System.Diagnostics;
using MeshNet.Linux.Overlay;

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
        EndpointVeth other = TwoHosts.Local(1) with { LinkName = "mn987654321", Mac = MacAddress.Parse("02:42:0a:00:00:77") };
        lab.Networks[1].DeleteEndpointLinks([TwoHosts.Local(1).LinkName]);
        lab.Networks[1].CreateContainerLink(other, lab.Containers[1].Namespace, "eth0");
        RemotePort before = lab.Remote(1);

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
        EndpointVeth station = TwoHosts.Local(1) with { Addresses = [SubnetAddress.Parse("10.0.0.2/24")] };
        lab.Networks[1].DeleteEndpointLinks([station.LinkName]);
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
        EndpointVeth station = TwoHosts.Local(0) with { LinkName = "mn333333333", Mac = MacAddress.Parse("02:42:0a:00:00:03"), Addresses = [SubnetAddress.Parse("10.0.0.3/24")] };
        lab.Networks[0].CreateContainerLink(station, first.Namespace, "eth0");
        AssertReached(lab.Containers[0], "10.0.0.3", TimeSpan.FromSeconds(10));
        lab.Networks[0].DeleteEndpointLinks([station.LinkName]);

        lab.Networks[0].CreateContainerLink(
            station with { LinkName = "mn444444444", Mac = MacAddress.Parse("02:42:0a:00:00:33") }, second.Namespace, "eth0");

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
