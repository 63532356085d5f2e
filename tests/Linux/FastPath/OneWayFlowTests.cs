using System.Text.Json.Nodes;
using MeshNet.Linux.Names;
using MeshNet.Linux.Tests.Overlay;

namespace MeshNet.Linux.Tests.FastPath;

/// <summary>The flow cache of a host that only receives. The test plays the other host's kernel, and a stranger beside it.</summary>
public sealed class OneWayFlowTests : IDisposable
{
    private const int Packets = 1000;
    private const string MemberMac = "02:c0:00:00:00:01", StrangerMac = "02:c0:00:00:00:09";

    private readonly TwoHosts _lab = new(hasFastPath: true);
    private readonly PacketSocket _cable;
    private readonly PacketSocket _receiver;
    private readonly string _hostMac;
    private readonly byte[] _right = Frames.NewMark(), _forged = Frames.NewMark();

    public OneWayFlowTests()
    {
        _lab.Attach();
        Assert.Empty(_lab.Networks[1].Apply(_lab.Plan(1) with { Locals = [TwoHosts.Local(1)] }).Faults);
        _lab.Containers[1].Execute("nft", "table ip silent { chain c { type filter hook output priority 0; policy drop; }; }");
        _hostMac = $"{_lab.Hosts[1].Netlink.Links.Get("under").Mac}";
        _cable = PacketSocket.Open(_lab.Hosts[0].Path, _lab.Hosts[0].Netlink.Links.Get("under").Index);
        _receiver = PacketSocket.Open(_lab.Containers[1].Path, _lab.Containers[1].Netlink.Links.Get("eth0").Index);
    }

    public void Dispose()
    {
        _cable.Dispose();
        _receiver.Dispose();
        _lab.Dispose();
    }

    [TcxFact]
    public void A_flow_without_replies_goes_past_the_device()
    {
        Assert.Equal(0, Stream());
        Assert.InRange(DeviceCount(), 1, Packets / 2);
    }

    /// <summary>Each forged packet differs from the member's in one field, and comes first when the entry has expired.</summary>
    [TcxFact]
    public void What_the_firewall_drops_stays_out_while_the_same_container_has_a_stream()
    {
        _lab.Hosts[1].Execute("ip", "address", "add", "192.0.2.3/24", "dev", "under");
        _lab.Hosts[1].Execute("nft", $$"""
            table ip t {
                chain c { type filter hook input priority 0; ip saddr 192.0.2.9 drop; ip daddr 192.0.2.3 drop; ether saddr {{StrangerMac}} drop; }
            }
            """);
        foreach (byte[] forged in new[] { Packet(_forged, from: "192.0.2.9"), Packet(_forged, to: "192.0.2.3"), Packet(_forged, mac: StrangerMac) })
        {
            Assert.Equal(0, Stream(forged, forged));
        }
    }

    [TcxFact]
    public void A_second_sender_that_the_firewall_accepts_loses_nothing() => Assert.Equal(Packets, Stream(Packet(_forged, mac: StrangerMac)));

    [TcxFact]
    public void The_firewall_ends_a_stream()
    {
        Stream();
        _lab.Hosts[1].Execute("nft", "table ip t { chain c { type filter hook input priority 0; policy drop; }; }");
        Assert.True(Eventually.Holds(() => Burst() == 0));
        Assert.Equal(0, Burst());
    }

    [TcxFact]
    public void A_stream_goes_back_to_the_device_when_the_link_is_down()
    {
        Stream();
        _lab.Hosts[1].Execute("ip", "link", "set", "mnx00000000000d", "down");
        Assert.True(Eventually.Holds(() => Burst() > 0));
        Assert.Equal(0, Stream());
    }

    private byte[] Packet(byte[] mark, string mac = MemberMac, string from = "192.0.2.1", string to = "192.0.2.2")
    {
        byte[] frame = Frames.UdpOf($"{TwoHosts.Local(0).Mac}", $"{TwoHosts.Local(1).Mac}", "10.0.0.1", "10.0.0.2", mark);
        return Frames.UdpOf(mac, _hostMac, from, to, Frames.Vxlan(_lab.Plan(1).Vni, frame), port: _lab.Plan(1).UdpPort);
    }

    /// <summary>Sends the member's packets, each after the others, and waits for each to arrive.</summary>
    /// <returns>How many of the others arrived.</returns>
    private int Stream(params byte[][] others)
    {
        int forged = 0;
        for (int packet = 0; packet < Packets; packet++)
        {
            Array.ForEach([.. others, Packet(_right)], _cable.Send);
            Assert.True(Eventually.Holds(() =>
            {
                (int right, int other) = _receiver.CountReceived(_right, _forged);
                forged += other;
                return right > 0;
            }));
        }

        return forged;
    }

    /// <returns>How many of the member's packets arrived.</returns>
    private int Burst() => Enumerable.Range(0, Packets).Sum(_ =>
    {
        _cable.Send(Packet(_right));
        return _receiver.CountReceived(_right, _forged).First;
    });

    private long DeviceCount() => (long)JsonNode.Parse(_lab.ExecuteHidden(1, "ip", "-j", "-s", "link", "show", OverlayNames.Vxlan))![0]!["stats64"]!["rx"]!["packets"]!;
}
