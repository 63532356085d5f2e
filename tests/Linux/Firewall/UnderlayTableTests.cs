using System.Net.Sockets;
using MeshNet.Linux.OverlayRules;
using MeshNet.Linux.Tests.Overlay;

namespace MeshNet.Linux.Tests.Firewall;

/// <summary>Who reaches a container by packets to the VXLAN port.</summary>
public sealed class UnderlayTableTests
{
    private const ushort Port = 7948;
    private const int Sent = 20;

    [PrivilegedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void Members_pass_and_strangers_are_refused_and_counted(bool underlayIsIPv6)
    {
        using TwoHosts lab = new(underlayIsIPv6);
        lab.Attach();
        IPAddress stranger = AddStranger(lab, underlayIsIPv6);
        Assert.Equal(Sent, Injected(lab, stranger));
        UnderlayTable table = Table(lab, 1);
        Assert.StartsWith("wrote table inet meshnet_vxlan_7948", table.Ensure(lab.Vtep(1), [lab.Vtep(0)], keepsUnknown: false), StringComparison.Ordinal);

        Assert.Equal(0, Injected(lab, stranger));
        Assert.Equal((Sent, 0), table.CountRefused());
        Assert.True(lab.CanPing("10.0.0.2"));
        // A socket on a member's host is no kernel's VXLAN: its own rules refuse it, and count.
        UnderlayTable sending = Table(lab, 0);
        sending.Ensure(lab.Vtep(0), [lab.Vtep(1)], keepsUnknown: false);
        Assert.Equal(0, Injected(lab, lab.Vtep(0)));
        Assert.Equal((0, Sent), sending.CountRefused());
        Assert.True(lab.CanPing("10.0.0.2"));

        table.Ensure(lab.Vtep(1), [], keepsUnknown: false);
        Assert.False(lab.CanPing("10.0.0.2"));
    }

    [PrivilegedFact]
    public void Rules_are_left_alone_while_they_are_right_and_keep_their_counts_when_they_are_not()
    {
        using TwoHosts lab = new();
        lab.Attach();
        IPAddress stranger = AddStranger(lab, isIPv6: false);
        Table(lab, 1).Ensure(lab.Vtep(1), [lab.Vtep(0)], keepsUnknown: false);
        Injected(lab, stranger);
        UnderlayTable next = Table(lab, 1);
        Assert.Null(next.Ensure(lab.Vtep(1), [lab.Vtep(0)], keepsUnknown: false));
        Assert.Null(next.Ensure(lab.Vtep(1), [], keepsUnknown: true));

        lab.Hosts[1].Execute("nft", "insert", "rule", "inet", "meshnet_vxlan_7948", "input", "accept");

        Assert.Equal("restored table inet meshnet_vxlan_7948", next.Ensure(lab.Vtep(1), [lab.Vtep(0)], keepsUnknown: false));
        Assert.Equal(0, Injected(lab, stranger));
        Assert.Equal((Sent * 2, 0), next.CountRefused());
    }

    [PrivilegedTheory]
    [InlineData("100.101.0.1", "100.101.0.2")]
    [InlineData("fd7a::1", "fd7a::2")]
    public void The_default_route_does_not_take_the_packets_of_a_vpn_that_has_stopped(string own, string peer)
    {
        bool isIPv6 = own.Contains(':', StringComparison.Ordinal);
        using TwoHosts lab = new(isIPv6);
        lab.Hosts[0].Execute("sh", "-ec", $"""
            ip tuntap add vpn0 mode tun; ip link set vpn0 up
            ip address add {own} dev vpn0 {(isIPv6 ? "nodad" : "")}; ip route add {peer} dev vpn0
            ip route replace default via {lab.Vtep(1)}
            """);
        Table(lab, 0).Ensure(IPAddress.Parse(own), [IPAddress.Parse(peer)], keepsUnknown: false);
        IPEndPoint from = new(IPAddress.Parse(own), 0), to = new(IPAddress.Parse(peer), Port);
        using Socket socket = lab.Hosts[0].Namespace.CreateSocket(from.AddressFamily, SocketType.Dgram);
        socket.Bind(from);
        socket.SendTo(new byte[8], to);

        lab.Hosts[0].Execute("ip", "link", "set", "vpn0", "down");

        socket.SendTo(new byte[8], new IPEndPoint(to.Address, Port + 1));
        SocketException refusal = Assert.Throws<SocketException>(() => socket.SendTo(new byte[8], to));
        Assert.Equal(SocketError.AccessDenied, refusal.SocketErrorCode);
    }

    [PrivilegedFact]
    public void A_flush_of_the_whole_ruleset_is_reported()
    {
        using TwoHosts lab = new();
        UnderlayTable table = Table(lab, 1);
        table.Ensure(lab.Vtep(1), [lab.Vtep(0)], keepsUnknown: false);
        int said = 0;
        using Watching watch = new(table, () => Interlocked.Increment(ref said));
        lab.Hosts[1].Execute("nft", "add", "table", "inet", "other");
        Assert.Equal(0, Volatile.Read(ref said));

        lab.Hosts[1].Execute("nft", "flush", "ruleset");

        Assert.True(Eventually.Holds(() => Volatile.Read(ref said) > 0));
        Assert.StartsWith("wrote", table.Ensure(lab.Vtep(1), [lab.Vtep(0)], keepsUnknown: false), StringComparison.Ordinal);
    }

    [PrivilegedFact]
    public void A_watch_that_breaks_says_so_and_begins_anew_when_the_rules_are_looked_at()
    {
        using TwoHosts lab = new();
        UnderlayTable table = Table(lab, 1);
        table.Ensure(lab.Vtep(1), [], keepsUnknown: false);
        int said = 0;
        using Watching watch = new(table, () => Interlocked.Increment(ref said));

        ForgedEvents.Send(lab.Hosts[1], ForgedEvents.Netfilter);

        Assert.True(Eventually.Holds(() => Volatile.Read(ref said) == 1));
        Assert.Null(table.Ensure(lab.Vtep(1), [], keepsUnknown: false));
        lab.Hosts[1].Execute("nft", "flush", "ruleset");
        Assert.True(Eventually.Holds(() => Volatile.Read(ref said) > 1));
    }

    [PrivilegedFact]
    public void The_table_of_a_port_that_is_no_longer_used_goes()
    {
        using TwoHosts lab = new();
        Table(lab, 1).Ensure(lab.Vtep(1), [], keepsUnknown: false);
        Table(lab, 1, 7950).Ensure(lab.Vtep(1), [], keepsUnknown: false);
        Assert.Equal("table inet meshnet_vxlan_7950", lab.Hosts[1].Execute("nft", "list", "tables").Trim());
    }

    private static UnderlayTable Table(TwoHosts lab, int side, ushort port = Port) =>
        new(lab.Overlays[side], port, Path.Combine(Path.GetDirectoryName(lab.HiddenDirectory(side))!, "vxlan-table"));

    private static IPAddress AddStranger(TwoHosts lab, bool isIPv6)
    {
        IPAddress stranger = IPAddress.Parse(isIPv6 ? "2001:db8::99" : "192.0.2.99");
        lab.Hosts[0].Execute("ip", ["address", "add", $"{stranger}/{(isIPv6 ? "64" : "24")}", "dev", "under", .. isIPv6 ? ["nodad"] : Array.Empty<string>()]);
        return stranger;
    }

    /// <summary>How many frames, sent as a user sends datagrams from an address of the first host, reach the container on the second.</summary>
    private static int Injected(TwoHosts lab, IPAddress from)
    {
        byte[] mark = Frames.NewMark();
        byte[] frame = Frames.UdpOf("02:42:0a:00:00:01", "02:42:0a:00:00:02", "10.0.0.1", "10.0.0.2", mark);
        using PacketSocket receiver = PacketSocket.Open(lab.Containers[1].Path, lab.Containers[1].Netlink.Links.Get("eth0").Index);
        using Socket sender = lab.Hosts[0].Namespace.CreateSocket(from.AddressFamily, SocketType.Dgram);
        sender.Bind(new IPEndPoint(from, 0));
        for (int count = 0; count < Sent; count++)
        {
            try
            {
                sender.SendTo(Frames.Vxlan(42, frame), new IPEndPoint(lab.Vtep(1), Port));
            }
            catch (SocketException)
            {
                // The sender's own rules say so at once.
                continue;
            }
        }

        // A round trip later everything has arrived that was sent.
        lab.Hosts[0].Execute("ping", "-c", "1", "-W", "2", lab.Vtep(1).ToString());
        return receiver.CountReceived(mark, mark).First;
    }

    private sealed class Watching : IDisposable
    {
        private readonly UnderlayTable _table;

        public Watching(UnderlayTable table, Action removed) => (_table = table).Watch(removed);

        public void Dispose() => _table.Watch(null);
    }
}
