using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.RegularExpressions;
using MeshNet.Linux.Bpf;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Names;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Tests.Overlay;

namespace MeshNet.Linux.Tests.FastPath;

/// <summary>Packets that go past the VXLAN device, and who still decides about them.</summary>
public sealed class FlowCacheTests : IDisposable
{
    private const int Pings = 1000;
    private const string HostEnd = "mnx00000000000d";

    private readonly TwoHosts _lab = new(hasFastPath: true);

    public FlowCacheTests()
    {
        _lab.Attach();
        Apply(0);
        Apply(1);
    }

    public void Dispose() => _lab.Dispose();

    [TcxFact]
    public void Packets_that_follow_each_other_go_past_the_device_without_a_daemon()
    {
        _lab.Networks[0].Dispose();
        Assert.InRange(ThroughDevice("10.0.0.2"), 0, Pings / 2);
        Assert.InRange(ThroughDevice("fd00::2"), 0, Pings / 2);
    }

    /// <summary>Between veths nobody cuts segments up or looks at a checksum, unless it is switched off that the other end may do so.</summary>
    [TcxFact]
    public async Task Streams_arrive_whole_over_a_card_that_does_nothing_for_the_kernel()
    {
        foreach (TestNamespace host in _lab.Hosts)
        {
            host.Execute("ethtool", "-K", "under", "tx", "off", "rx", "off", "tso", "off", "gro", "on");
        }

        foreach (bool hasFastPath in new[] { true, false })
        {
            Apply(1, hasFastPath);
            await StreamAsync("10.0.0.2", _lab.Containers[1]);
            await StreamAsync("fd00::2", _lab.Containers[1]);
        }

        Assert.Equal(0, _lab.Containers[1].Counter("TcpInCsumErrors"));
    }

    /// <summary>Those of a tunnel the kernel would cut up for this link.</summary>
    [TcxFact]
    public async Task Unpacked_segments_that_a_container_forwards_are_no_tunnels_any_more()
    {
        using TestNamespace nested = new("nested");
        _lab.Containers[1].Execute("sh", "-ec", $$"""
            ip link add down0 up type veth peer name eth0 netns {{nested.Path}}; ip address add 10.9.0.1/24 dev down0
            ethtool -K down0 tx-udp_tnl-segmentation off; sysctl -w net.ipv4.ip_forward=1
            nft 'table ip t { chain c { type nat hook prerouting priority 0; iif eth0 dnat to 10.9.0.2; }; }'
            """);
        nested.Execute("sh", "-ec", "ip link set eth0 up; ip address add 10.9.0.2/24 dev eth0; ip route add default via 10.9.0.1");
        await StreamAsync("10.0.0.2", nested);
        JsonElement link = _lab.Containers[1].ExecuteJson("ip", "-j", "-s", "link", "show", "down0")[0];
        Assert.InRange(Count(link, "tx", "bytes") / Count(link, "tx", "packets"), 3000, ushort.MaxValue);
    }

    [TcxFact]
    public void A_stream_goes_back_to_the_device_when_the_link_fails_and_no_daemon_mends_it()
    {
        foreach (string command in new[] { $"ip link set {HostEnd} down", $"ip link delete {HostEnd}" })
        {
            Apply(0);
            string report = PingAfter(0, command);
            Assert.True(report.Contains(" 0% packet loss", StringComparison.Ordinal), $"after {command}: {report}");
            Assert.False(UsesFlowCache());
        }
    }

    /// <summary>Each packet tests the link, and the kernel reports success if two CPUs do that at once.</summary>
    [TcxFact]
    public void Two_floods_lose_nothing_while_the_link_is_down()
    {
        _ = PingAfter(0, $"ip link set {HostEnd} down");
        long before = Replies();
        _lab.Containers[0].Execute("bash", "-c", "for flood in 1 2; do ping -q -f -c 20000 -W 1 10.0.0.2 & done; wait");
        _ = Eventually.Holds(() => Replies() - before >= 40000);
        Assert.Equal(40000, Replies() - before);

        // Not ping's own count: the other flood's replies can fill its raw socket before it has set a filter.
        long Replies() => _lab.Containers[0].Counter("IcmpInEchoReps");
    }

    [TcxFact]
    public void Packets_that_the_host_marks_all_take_the_device()
    {
        Assert.True(UsesFlowCache());
        Assert.Contains(" 0% packet loss", PingAfter(0, "nft 'table ip t { chain c { type filter hook output priority 0; mark set 1; }; }'"), StringComparison.Ordinal);
        long before = DeviceCount("tx");
        ThroughDevice("10.0.0.2");
        Assert.InRange(DeviceCount("tx") - before, Pings, 2 * Pings);
        Assert.False(UsesFlowCache());
    }

    /// <summary>Each flow has a length of its own, larger than any before: its first packet takes the device, and those after it need not.</summary>
    [TcxFact]
    public void A_flow_has_one_source_port_on_either_way()
    {
        const int Flows = 500, PacketsPerFlow = 4, ShortestPayload = 300;
        Apply(1, hasFastPath: false);
        Assert.True(_lab.CanPing("10.0.0.2"));
        _lab.Hosts[1].Execute("nft", $$"""
            table ip t {
                set s { typeof udp length . udp sport; flags dynamic; }
                chain c { type filter hook input priority 0; udp length > {{ShortestPayload}} add @s { udp length . udp sport }; }
            }
            """);
        long before = DeviceCount("tx");
        for (int flow = 0; flow < Flows; flow++)
        {
            using Socket socket = _lab.Containers[0].Namespace.Run(() => new Socket(SocketType.Dgram, ProtocolType.Udp));
            for (int packet = 0; packet < PacketsPerFlow; packet++)
            {
                socket.SendTo(new byte[ShortestPayload + flow], new IPEndPoint(IPAddress.Parse("10.0.0.2"), 9));
            }
        }

        Assert.InRange(DeviceCount("tx") - before, Flows, Flows * PacketsPerFlow / 2);
        Assert.True(Eventually.Holds(() => PortsByLength().Count == Flows));
        ILookup<string, string> ports = PortsByLength();
        Assert.All(ports, flow => Assert.Single(flow));
        Assert.InRange(ports.SelectMany(flow => flow).Distinct().Count(), Flows * 9 / 10, Flows);

        ILookup<string, string> PortsByLength() => Regex.Matches(_lab.Hosts[1].Execute("nft", "list set ip t s"), @"(\d+) \. (\d+)")
            .ToLookup(element => element.Groups[1].Value, element => element.Groups[2].Value);
    }

    /// <summary>The machine has one kernel; this holds the rounded hashes against the arithmetic of both kinds.</summary>
    [Theory]
    [InlineData(60999 - 32768)]
    [InlineData(60999 - 32768 + 1)]
    public void Old_and_new_kernels_scale_a_rounded_hash_to_the_same_port(long scale) =>
        Assert.All(Enumerable.Range(0, 1 << Encapsulation.FlowBits), port => Assert.Equal(port, ((((long)port * Encapsulation.HashesPerPort) + 1) * scale) >> 32));

    [TcxFact]
    public void The_firewall_of_the_sender_ends_a_stream() => EndsStream(0, "nft 'table ip t { chain c { type filter hook output priority 0; policy drop; }; }'");

    [TcxFact]
    public void The_firewall_of_the_receiver_ends_a_stream() => EndsStream(1, "nft 'table ip t { chain c { type filter hook input priority 0; policy drop; }; }'");

    [TcxFact]
    public void A_route_ends_a_stream() => EndsStream(0, "ip route add blackhole 192.0.2.2");

    [TcxFact]
    public void A_demand_for_ipsec_ends_a_stream_in_clear() => EndsStream(0, "ip xfrm policy add dst 192.0.2.2 dir out tmpl proto esp mode transport");

    [TcxFact]
    public void Small_packets_do_not_speak_for_large_ones()
    {
        _lab.Hosts[0].Execute("ip", "route", "add", "192.0.2.2", "dev", "under", "mtu", "1300");
        Assert.Contains("mtu = 1250", InStream("ping -c 1 -W 5 -M do -s 1400 10.0.0.2 || true"), StringComparison.Ordinal);
    }

    [TcxFact]
    public void What_is_for_a_container_with_a_policy_is_judged_also_while_its_neighbour_has_a_stream()
    {
        using TestNamespace third = new("cont3");
        OverlayLink closed = TwoHosts.Local(2) with { AllowEntries = [] };
        _lab.Networks[1].CreateContainerLink(closed, third.Namespace, "eth0");
        Assert.Empty(_lab.Networks[1].ApplyPolicy(Plan(1) with { Locals = [TwoHosts.Local(1), closed] }).Faults);
        _lab.Networks[0].ApplyRemoteChanges([_lab.Remote(2) with { Vtep = _lab.Vtep(1) }], []);
        Assert.True(Eventually.Holds(() => third.TryExecute("ping", "-c", "1", "-W", "1", "10.0.0.1").IsSuccess));
        Assert.Contains(" 0% packet loss", InStream($"nsenter --net={third.Path} ping -q -c 100 -i 0.002 10.0.0.1"), StringComparison.Ordinal);
        Assert.Contains(" 100% packet loss", InStream("ping -q -c 20 -i 0.002 -W 0.2 10.0.0.3 || true"), StringComparison.Ordinal);
    }

    [TcxFact]
    public void The_host_cannot_speak_into_the_overlay_by_its_link()
    {
        (byte[] forged, byte[] right) = (Frames.NewMark(), Frames.NewMark());
        using PacketSocket receiver = Open(_lab.Containers[1], "eth0"), host = Open(_lab.Hosts[1], HostEnd), sender = Open(_lab.Containers[0], "eth0");
        host.Send(Frame(forged));
        sender.Send(Frame(right));
        Assert.True(Eventually.Holds(() =>
        {
            (int ofHost, int ofContainer) = receiver.CountReceived(forged, right);
            Assert.Equal(0, ofHost);
            return ofContainer > 0;
        }));

        static PacketSocket Open(TestNamespace where, string link) => PacketSocket.Open(where.Path, where.Netlink.Links.Get(link).Index);

        static byte[] Frame(byte[] mark) => Frames.UdpOf($"{TwoHosts.Local(0).Mac}", $"{TwoHosts.Local(1).Mac}", "10.0.0.1", "10.0.0.2", mark);
    }

    [TcxFact]
    public void What_somebody_changed_is_put_right()
    {
        TestNamespace host = _lab.Hosts[0];
        Action[] changes =
        [
            () => host.Execute("ip", "link", "set", HostEnd, "down"),
            () => host.Execute("ip", "link", "delete", HostEnd),
            () => _lab.ExecuteHidden(0, "ip", "link", "delete", OverlayNames.Vxlan),
            () => Clear(TcxHook.Ingress, HostEnd),
            () => Clear(TcxHook.Ingress, "under"),
            () => Clear(TcxHook.Egress, "under"),
        ];
        foreach (Action change in changes)
        {
            change();
            Assert.NotEmpty(Apply(0).Edits);
            Assert.True(Apply(0).IsUnchanged);
            Assert.True(Eventually.Holds(() => _lab.CanPing("10.0.0.2")));
            Assert.True(Eventually.Holds(() => ThroughDevice("10.0.0.2") <= Pings / 2));
        }
    }

    [TcxFact]
    public void The_programs_at_the_interface_go_with_the_last_overlay()
    {
        using OverlayNetwork second = _lab.Overlays[0].Open("second");
        Assert.Empty(second.Apply(Plan(0) with { Vni = 43, Locals = [] }).Faults);
        second.Delete();
        Assert.True(Apply(0).IsUnchanged);
        _lab.Networks[0].Delete();
        Assert.False(Clear(TcxHook.Ingress, "under") || Clear(TcxHook.Egress, "under"));
    }

    private static long Count(JsonElement link, string direction, string what) => link.GetProperty("stats64").GetProperty(direction).GetProperty(what).GetInt64();

    private OverlayPlan Plan(int side) => _lab.Plan(side) with { Locals = [TwoHosts.Local(side)] };

    private KernelResult Apply(int side, bool hasFastPath = true)
    {
        KernelResult outcome = _lab.Networks[side].Apply(Plan(side) with { HasFastPath = hasFastPath });
        Assert.Empty(outcome.Faults);
        Assert.Null(_lab.Networks[side].FastPathError);
        return outcome;
    }

    private bool Clear(ILinkHook hook, string link) => _lab.Hosts[0].Namespace.Run(() => hook.Clear(_lab.Hosts[0].Netlink.Links.Get(link).Index, _ => true));

    /// <summary>How many of the pings and their answers the first host's device has seen.</summary>
    private long ThroughDevice(string address)
    {
        long before = Seen();
        Assert.Contains(" 0% packet loss", _lab.Containers[0].Execute("ping", "-q", "-f", "-c", $"{Pings}", address), StringComparison.Ordinal);
        return Seen() - before;

        long Seen() => DeviceCount("rx") + DeviceCount("tx");
    }

    private long DeviceCount(string direction)
    {
        using JsonDocument links = JsonDocument.Parse(_lab.ExecuteHidden(0, "ip", "-j", "-s", "link", "show", OverlayNames.Vxlan));
        return Count(links.RootElement[0], direction, "packets");
    }

    /// <summary>Runs a script in the first container while both ping each other, and so keep asking for leases.</summary>
    private string InStream(string script) => _lab.Containers[0].Execute("bash", "-ec", $"""
        trap 'kill $(jobs -p)' EXIT
        ping -i 0.001 -w 15 10.0.0.2 >/dev/null 2>&1 &
        nsenter --net={_lab.Containers[1].Path} ping -i 0.001 -w 15 10.0.0.1 >/dev/null 2>&1 &
        ping -q -i 0.002 -c 20 10.0.0.2 >/dev/null
        {script}
        """);

    private bool UsesFlowCache() => _lab.Networks[0].UsesFlowCache(Plan(0).Vni, TwoHosts.Local(1).Mac);

    private void EndsStream(int side, string command) => Assert.Contains(" 100% packet loss", PingAfter(side, command), StringComparison.Ordinal);

    /// <summary>Runs a command on a host during a stream. The first ten pings last longer than its leases.</summary>
    private string PingAfter(int side, string command) =>
        InStream($"""
            nsenter --net={_lab.Hosts[side].Path} {command}
            ping -q -i 0.01 -c 10 -W 0.1 10.0.0.2 >/dev/null || true
            ping -q -i 0.002 -c 20 -W 0.1 10.0.0.2 || true
            """);

    private async Task StreamAsync(string address, TestNamespace receiver)
    {
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(60));
        using Socket listener = receiver.Namespace.Run(() => new Socket(SocketType.Stream, ProtocolType.Tcp));
        using Socket client = _lab.Containers[0].Namespace.Run(() => new Socket(SocketType.Stream, ProtocolType.Tcp));
        // A veth with GRO queues 256 packets and counts those beyond as dropped. The window keeps fewer in flight.
        listener.ReceiveBufferSize = 96 * 1024;
        listener.Bind(new IPEndPoint(IPAddress.IPv6Any, 0));
        listener.Listen();
        await client.ConnectAsync(IPAddress.Parse(address), ((IPEndPoint)listener.LocalEndPoint!).Port, timeout.Token);
        await using NetworkStream incoming = new(await listener.AcceptAsync(timeout.Token), ownsSocket: true);
        byte[] sent = RandomNumberGenerator.GetBytes(16 << 20), arrived = new byte[sent.Length];
        await Task.WhenAll(client.SendAsync(sent, timeout.Token).AsTask(), incoming.ReadExactlyAsync(arrived, timeout.Token).AsTask());
        Assert.True(sent.AsSpan().SequenceEqual(arrived));
        Assert.Equal(0, Count(_lab.Hosts[0].ExecuteJson("ip", "-j", "-s", "link", "show", "under")[0], "tx", "dropped"));
    }
}
