using System.Text.Json;
using MeshNet.Linux.Tests.Overlay;

namespace MeshNet.Linux.Tests.Direct;

/// <summary>Two hosts on one segment, whose containers' packets need no VXLAN.</summary>
public class DirectTests
{
    private protected virtual bool HasFastPath => false;

    /// <summary>Packets between running containers pass the hosts' rules.</summary>
    private protected virtual bool NeedsRules => true;

    private const int WholePacket = 1500;
    private const int PingHeaderBytes = 28;

    [PrivilegedFact]
    public void Whole_packets_pass_without_vxlan_and_applying_again_changes_nothing()
    {
        using TwoHosts lab = new(hasFastPath: HasFastPath);
        Attach(lab, isReached: true);
        long before = VxlanPackets(lab);
        Assert.True(CanPingWhole(lab));
        Assert.True(lab.CanPing("fd00::2"));
        Assert.Equal(before, VxlanPackets(lab));
        KernelResult report = lab.Networks[0].Apply(Plan(lab, 0, isReached: true));
        Assert.True(report.IsUnchanged, string.Join("; ", [.. report.Edits, .. report.Faults.Select(fault => fault.Message)]));
    }

    [PrivilegedFact]
    public void A_container_that_asks_whether_its_peer_is_still_there_is_answered()
    {
        using TwoHosts lab = new(hasFastPath: HasFastPath);
        Attach(lab, isReached: true);
        foreach (string peer in new[] { "10.0.0.2", "fd00::2" })
        {
            Assert.True(lab.CanPing(peer));
            lab.Containers[0].Execute("ip", "neigh", "change", peer, "dev", "eth0", "lladdr", "02:42:0a:00:00:02", "nud", "probe");
            Assert.True(Eventually.Holds(() => lab.Containers[0].Execute("ip", "neigh", "show", peer).Contains("REACHABLE", StringComparison.Ordinal)));
        }
    }

    [PrivilegedFact]
    public void The_way_changes_to_vxlan_and_back_and_no_ping_is_lost()
    {
        using TwoHosts lab = new(hasFastPath: HasFastPath);
        Attach(lab, isReached: true);
        foreach (bool isReached in new[] { false, true })
        {
            // Only one side changes: what arrives is taken from either way.
            Task<string> pings = Task.Run(() => lab.Containers[0].Execute("ping", "-i", "0.01", "-c", "100", "10.0.0.2"));
            KernelResult report = lab.Networks[0].Change(Plan(lab, 0, isReached), new([], []));
            Assert.Empty(report.Faults);
            Assert.Contains(" 0% packet loss", pings.GetAwaiter().GetResult(), StringComparison.Ordinal);
            long before = VxlanPackets(lab);
            Assert.True(lab.CanPing("10.0.0.2"));
            Assert.Equal(!isReached, VxlanPackets(lab) > before);
        }
    }

    [PrivilegedFact]
    public void Whole_packets_get_smaller_where_only_vxlan_leads()
    {
        using TwoHosts lab = new(hasFastPath: HasFastPath);
        Attach(lab, isReached: false);
        Assert.False(CanPingWhole(lab));
        Assert.Contains("mtu 1450", lab.Containers[0].Execute("ip", "route", "get", "10.0.0.2"), StringComparison.Ordinal);
    }

    [PrivilegedFact]
    public void A_machine_on_the_segment_cannot_speak_for_a_container()
    {
        using TwoHosts lab = new(hasFastPath: HasFastPath);
        Attach(lab, isReached: true);
        string host = MacOf(lab, 0).ToString();
        int index = lab.Hosts[1].Netlink.Links.Get("under").Index;
        using PacketSocket cable = PacketSocket.Open(lab.Hosts[1].Path, index);
        using PacketSocket container = PacketSocket.Open(lab.Containers[0].Path, lab.Containers[0].Netlink.Links.Get("eth0").Index);
        byte[] forged = Frames.NewMark();
        byte[] right = Frames.NewMark();
        Assert.True(Eventually.Holds(() =>
        {
            cable.Send(Frames.UdpOf("02:00:00:00:00:66", host, "10.0.0.2", "10.0.0.1", forged));
            cable.Send(Frames.UdpOf(MacOf(lab, 1).ToString(), host, "10.0.0.3", "10.0.0.1", forged));
            cable.Send(Frames.UdpOf(MacOf(lab, 1).ToString(), host, "10.0.0.2", "10.0.0.1", right));
            (int wrong, int expected) = container.CountReceived(forged, right);
            Assert.Equal(0, wrong);
            return expected > 0;
        }));
    }

    [PrivilegedFact]
    public void A_container_that_lets_in_only_some_knows_them_by_their_macs_on_this_way_too()
    {
        using TwoHosts lab = new(hasFastPath: HasFastPath);
        Attach(lab, isReached: true);
        foreach (bool isLetIn in new[] { false, true })
        {
            AllowEntry[] allowEntries = isLetIn ? [new(TwoHosts.Local(0).Mac, "", 0)] : [];
            lab.Networks[1].ApplyPolicy(Plan(lab, 1, isReached: true) with { Locals = [TwoHosts.Local(1) with { AllowEntries = [.. allowEntries] }] });
            Assert.Equal(isLetIn, lab.CanPing("10.0.0.2"));
            Assert.Equal(isLetIn, lab.CanPing("fd00::2"));
        }
    }

    /// <summary>The other host would believe it: the packet would come from where the container is.</summary>
    [PrivilegedFact]
    public void A_host_forwards_nothing_in_the_name_of_its_containers()
    {
        using TwoHosts lab = new(hasFastPath: HasFastPath);
        Attach(lab, isReached: true);
        TestNamespace host = lab.Hosts[0];
        using TestNamespace stranger = new("stranger");
        host.Execute("ip", "link", "add", "in", "type", "veth", "peer", "name", "eth0", "netns", stranger.Path);
        host.Execute("sh", "-ec", "ip address add 198.51.100.1/24 dev in; ip link set in up; ip route add 10.0.0.2 via 192.0.2.2; echo 1 > /proc/sys/net/ipv4/ip_forward");
        stranger.Execute("sh", "-ec", "ip address add 198.51.100.2/24 dev eth0; ip link set eth0 up; ip route add default via 198.51.100.1; ip address add 10.0.0.1/32 dev eth0");
        using PacketSocket container = PacketSocket.Open(lab.Containers[1].Path, lab.Containers[1].Netlink.Links.Get("eth0").Index);
        using PacketSocket wire = PacketSocket.Open(lab.Hosts[1].Path, lab.Hosts[1].Netlink.Links.Get("under").Index);
        using PacketSocket sender = PacketSocket.Open(stranger.Path, stranger.Netlink.Links.Get("eth0").Index);
        string router = host.Netlink.Links.Get("in").Mac!.Value.ToString();
        string own = stranger.Netlink.Links.Get("eth0").Mac!.Value.ToString();
        byte[] forged = Frames.NewMark();
        byte[] honest = Frames.NewMark();
        Assert.True(Eventually.Holds(() =>
        {
            sender.Send(Frames.UdpOf(own, router, "10.0.0.1", "10.0.0.2", forged));
            sender.Send(Frames.UdpOf(own, router, "198.51.100.2", "10.0.0.2", honest));
            Assert.Equal((0, 0), container.CountReceived(forged, honest));
            (int wrong, int forwarded) = wire.CountReceived(forged, honest);
            Assert.Equal(0, wrong);
            return forwarded > 0;
        }));
    }

    [PrivilegedFact]
    public void What_somebody_removed_comes_back_and_the_end_leaves_nothing()
    {
        using TwoHosts lab = new(hasFastPath: HasFastPath);
        Attach(lab, isReached: true);
        foreach (string[] damage in new[]
        {
            new[] { "nft", "flush", "ruleset" },
            ["ip", "link", "del", "mnd00000000000d"],
            ["ip", "link", "set", "mnd00000000000d", "down"],
        })
        {
            lab.Hosts[0].Execute(damage[0], damage[1..]);
            Assert.Equal(!NeedsRules && damage[0] == "nft", CanPingWhole(lab));
            Assert.Empty(lab.Networks[0].Apply(Plan(lab, 0, isReached: true)).Faults);
            Assert.True(Eventually.Holds(() => CanPingWhole(lab)));
        }

        lab.Networks[0].Delete();
        Assert.DoesNotContain("meshnet", lab.Hosts[0].Execute("nft", "list", "ruleset"), StringComparison.Ordinal);
        Assert.DoesNotContain("mnd", lab.Hosts[0].Execute("ip", "link"), StringComparison.Ordinal);
    }

    [PrivilegedFact]
    public void Without_the_segment_all_goes_through_vxlan_and_the_reason_is_told()
    {
        using TwoHosts lab = new(hasFastPath: HasFastPath);
        Attach(lab, isReached: true);
        OverlayPlan plan = Plan(lab, 0, isReached: true);
        KernelResult report = lab.Networks[0].Apply(plan with { Direct = plan.Direct! with { LinkName = "gone0" } });
        Assert.StartsWith("the direct path cannot be set up, so all traffic uses VXLAN: ", Assert.Single(report.Faults).Message, StringComparison.Ordinal);
        Assert.True(lab.CanPing("10.0.0.2"));
    }

    private protected static void Attach(TwoHosts lab, bool isReached)
    {
        for (int side = 0; side < 2; side++)
        {
            lab.Networks[side].Apply(Plan(lab, side, isReached));
            lab.Networks[side].CreateContainerLink(TwoHosts.Local(side), lab.Containers[side].Namespace, "eth0");
            Assert.Empty(lab.Networks[side].Apply(Plan(lab, side, isReached)).Faults);
        }

        Assert.True(Eventually.Holds(() => lab.CanPing("10.0.0.2")), "the containers do not hear each other");
    }

    private protected static OverlayPlan Plan(TwoHosts lab, int side, bool isReached) => lab.Plan(side) with
    {
        Mtu = WholePacket,
        Locals = [TwoHosts.Local(side)],
        Direct = new("under", MacOf(lab, side), [new("other", lab.Vtep(1 - side), MacOf(lab, 1 - side), isReached ? "" : "it is behind a router")]),
    };

    private static MacAddress MacOf(TwoHosts lab, int side) => lab.Hosts[side].Netlink.Links.Get("under").Mac!.Value;

    private protected static bool CanPingWhole(TwoHosts lab)
    {
        // A container remembers for ten minutes that less passed while VXLAN was the way.
        lab.Containers[0].Execute("ip", "route", "flush", "cache");
        return lab.Containers[0].TryExecute("ping", "-c", "1", "-W", "1", "-M", "do", "-s", $"{WholePacket - PingHeaderBytes}", "10.0.0.2").IsSuccess;
    }

    /// <summary>Those that the device sent.</summary>
    private static long VxlanPackets(TwoHosts lab)
    {
        using JsonDocument links = JsonDocument.Parse(lab.ExecuteHidden(0, "ip", "-s", "-j", "link", "show", "mnvx0"));
        return links.RootElement[0].GetProperty("stats64").GetProperty("tx").GetProperty("packets").GetInt64();
    }
}
