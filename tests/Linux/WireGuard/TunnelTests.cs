using System.Net.Sockets;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Paths;
using MeshNet.Linux.Processes;
using MeshNet.Linux.Routes;
using MeshNet.Linux.Tests.Overlay;
using MeshNet.Linux.WireGuard;

namespace MeshNet.Linux.Tests.WireGuard;

/// <summary>An encrypted overlay of two hosts, and somebody who reads all that crosses the cable between them.</summary>
public sealed class TunnelTests
{
    private const ushort Port = 7949;

    /// <summary>What the containers' pings are filled with.</summary>
    private const string Payload = "5ec2e75ec2e75ec2e75ec2e75ec2e75e";

    [WireGuardTheory]
    [ClassData(typeof(Backends))]
    public void Containers_hear_each_other_and_the_cable_shows_nothing_of_it(string backend)
    {
        using TwoHosts lab = new(wireGuard: Backends.Open(backend));
        Join(lab);
        lab.Attach();
        using PacketSocket cable = Listen(lab);
        Assert.True(Ping(lab, size: 1370 - 28).IsSuccess);
        Assert.Equal((0, 0), Seen(cable));
        Assert.NotNull(lab.Overlays[0].Tunnel.Read()!.Peers.Single().LastHandshake);

        // The same pings of an overlay in clear, so that it is known what the reader would have seen.
        for (int side = 0; side < 2; side++)
        {
            KernelResult outcome = lab.Networks[side].Apply(lab.Plan(side) with { IsEncrypted = false });
            Assert.Contains("recreated mnvx0: its packets were encrypted", outcome.Edits);
        }

        Assert.True(Eventually.Holds(() => Ping(lab).IsSuccess));
        Assert.True(Seen(cable) is { Payloads: > 0, Frames: > 0 });
    }

    [WireGuardTheory]
    [ClassData(typeof(Backends))]
    public void Scatter_gather_is_kept_off_on_the_kernels_device_alone(string backend)
    {
        using TwoHosts lab = new(wireGuard: Backends.Open(backend));
        Join(lab);
        bool isKernel = backend == nameof(KernelWireGuard);
        string wanted = isKernel ? "tx-scatter-gather: off" : "tx-scatter-gather: on";
        string device = lab.TunnelDevice(0);
        Assert.Contains(wanted, Inside(lab, "ethtool", "-k", device), StringComparison.Ordinal);

        Inside(lab, "ethtool", "-K", device, "sg", "on");
        KernelResult repair = new();
        lab.Overlays[0].Tunnel.Ensure(Plan(lab, 0), repair);

        Assert.Contains(wanted, Inside(lab, "ethtool", "-k", device), StringComparison.Ordinal);
        Assert.Equal(isKernel, repair.Edits.Contains($"turned scatter-gather off on {device}"));
    }

    [WireGuardTheory]
    [ClassData(typeof(Backends))]
    public async Task Nothing_leaves_in_clear_whatever_becomes_of_the_tunnel(string backend)
    {
        using TwoHosts lab = new(wireGuard: Backends.Open(backend));
        Join(lab);
        lab.Attach();
        // Whatever has no other way would go there.
        Link cableEnd = lab.Hosts[0].Netlink.Links.Get("under");
        lab.Hosts[0].Netlink.Routes.Add(new Route(new IPNetwork(IPAddress.Any, 0)) { Gateway = lab.Vtep(1), LinkIndex = cableEnd.Index });
        using PacketSocket cable = Listen(lab);
        string device = lab.TunnelDevice(0);
        Action[] accidents =
        [
            () => Inside(lab, "ip", "link", "set", device, "down"),
            () => Inside(lab, "ip", "link", "delete", device),
            () => lab.Overlays[0].Tunnel.Ensure(Plan(lab, 0) with { Peers = [] }),
            () =>
            {
                Inside(lab, "ip", "link", "delete", device);
                Inside(lab, "ip", "link", "add", device, "up", "type", "bridge");
            },
        ];
        foreach (Action accident in accidents)
        {
            accident();
            Assert.False(await AnswersAsync(TimeSpan.FromSeconds(1)));
            Assert.False(Ping(lab).IsSuccess);
            Assert.Equal((0, 0), Seen(cable));

            Join(lab);
            Assert.True(Eventually.Holds(() => Ping(lab).IsSuccess));
            Assert.True(await AnswersAsync(TimeSpan.FromSeconds(6)));
        }

        async Task<bool> AnswersAsync(TimeSpan timeout)
        {
            using NetworkNamespace inside = NetworkNamespace.Open(Path.Combine(lab.Overlays[0].NamespaceDirectory, TunnelEnd.Device));
            return await new Echo(inside) { Timeout = timeout }.SendAsync(lab.Vtep(1), [0], default) is [not null];
        }
    }

    [WireGuardTheory]
    [ClassData(typeof(Backends))]
    public void A_clock_that_is_stepped_back_gives_one_new_key_even_if_no_daemon_ran(string backend)
    {
        using TwoHosts lab = new(wireGuard: Backends.Open(backend));
        WireGuardKey first = Join(lab)[0];
        Assert.Equal(first, KeyAt(TimeSpan.FromSeconds(-2)));
        Assert.Equal(first, KeyAt(TimeSpan.FromHours(2)));

        WireGuardKey second = KeyAt(TimeSpan.FromHours(1));

        Assert.NotEqual(first, second);
        Assert.Equal(second, KeyAt(TimeSpan.FromHours(1)));

        WireGuardKey KeyAt(TimeSpan ahead)
        {
            using OverlayHost restarted = lab.OpenHost(0);
            restarted.Tunnel.Clock = new ShiftedClock(ahead);
            return restarted.Tunnel.Ensure(Plan(lab, 0) with { KeepsUnknown = true }).Key;
        }
    }

    [WireGuardTheory]
    [ClassData(typeof(Backends))]
    public void What_comes_in_clear_reaches_no_container(string backend)
    {
        using TwoHosts lab = new(wireGuard: Backends.Open(backend));
        Join(lab);
        lab.Attach();
        lab.Networks[0].Apply(lab.Plan(0) with { IsEncrypted = false });
        using PacketSocket container = PacketSocket.Open(lab.Containers[1].Path, lab.Containers[1].Netlink.Links.Get("eth0").Index);
        Assert.False(Ping(lab).IsSuccess);
        Assert.Equal((0, 0), Seen(container));
    }

    [WireGuardTheory]
    [ClassData(typeof(Backends))]
    public void A_host_behind_a_translator_of_addresses_is_answered_there_and_the_way_kept_open(string backend)
    {
        using TwoHosts lab = new(wireGuard: Backends.Open(backend));
        IPEndPoint outside = IPEndPoint.Parse("192.0.2.9:40000");
        lab.Hosts[0].Execute("ip", "address", "add", $"{outside.Address}/24", "dev", "under");
        // As a translator between them would: the first host is reached by the way that its own packets take, and by no other.
        lab.Hosts[0].Execute("nft", $$"""
            table ip translator {
                chain out {
                    type filter hook postrouting priority 400;
                    udp sport {{Port}} ip saddr set {{outside.Address}} udp sport set {{outside.Port}}
                }
                chain in {
                    type filter hook prerouting priority -400;
                    udp dport {{Port}} drop
                    udp dport {{outside.Port}} ip daddr set {{lab.Vtep(0)}} udp dport set {{Port}}
                }
            }
            """);
        WireGuardKey[] keys = Join(lab);
        lab.Attach();

        TunnelPlan plan = Plan(lab, 1) with { Peers = [Peer(lab, 0, keys[0])] };
        Assert.Empty(lab.Overlays[1].Tunnel.Ensure(plan).Edits);
        WireGuardPeer peer = Assert.Single(lab.Overlays[1].Tunnel.Read()!.Peers);
        Assert.Equal((outside, TimeSpan.FromSeconds(25)), (peer.Endpoint, peer.Keepalive));
        Assert.True(lab.Containers[1].TryExecute("ping", "-c", "1", "-W", "1", "10.0.0.1").IsSuccess);
    }

    [WireGuardTheory]
    [ClassData(typeof(Backends))]
    public void A_second_host_that_claims_an_address_disturbs_no_tunnel(string backend)
    {
        using TwoHosts lab = new(wireGuard: Backends.Open(backend));
        WireGuardKey holder = Join(lab)[1];
        TunnelPlan plan =
            Plan(lab, 0) with { Peers = [Peer(lab, 1, PrivateKeys.Make().ToPublic()), Peer(lab, 1, holder)] };
        Assert.Empty(lab.Overlays[0].Tunnel.Ensure(plan).Edits);
        Assert.Equal(holder, Assert.Single(lab.Overlays[0].Tunnel.Read()!.Peers).Key);
    }

    [WireGuardTheory]
    [ClassData(typeof(Backends))]
    public void A_port_that_is_taken_is_told_and_used_once_it_is_free(string backend)
    {
        using TwoHosts lab = new(wireGuard: Backends.Open(backend));
        using (lab.Hosts[0].Namespace.Run(() => new UdpClient(Port)))
        {
            Assert.StartsWith("UDP port 7949 is taken", Assert.Throws<IOException>(() => Join(lab)).Message, StringComparison.Ordinal);
        }

        // A child process that another test has just forked holds a copy of the socket until its exec.
        Assert.True(SpinWait.SpinUntil(() => Record.Exception(() => Join(lab)) is null, TimeSpan.FromSeconds(10)), "the port stays taken");
        lab.Attach();
        Assert.True(Ping(lab).IsSuccess);
    }

    [WireGuardTheory]
    [ClassData(typeof(Backends))]
    public void A_restarted_daemon_finds_the_tunnel_as_it_was(string backend)
    {
        using TwoHosts lab = new(wireGuard: Backends.Open(backend));
        WireGuardKey key = Join(lab)[0];
        using OverlayHost restarted = lab.OpenHost(0);
        TunnelPlan plan =
            Plan(lab, 0) with { Peers = [Peer(lab, 1, lab.Overlays[1].Tunnel.Read()!.Private!.ToPublic())] };
        (WireGuardKey Key, List<string> Edits) found = restarted.Tunnel.Ensure(plan);
        Assert.Equal(key, found.Key);
        Assert.Empty(found.Edits);

        Assert.Empty(restarted.Tunnel.Ensure(plan with { Peers = [], KeepsUnknown = true }).Edits);
        Assert.Single(restarted.Tunnel.Read()!.Peers);
        Assert.Contains("no peer", Assert.Single(restarted.Tunnel.Ensure(plan with { Peers = [] }).Edits), StringComparison.Ordinal);
        Assert.Empty(restarted.Tunnel.Read()!.Peers);
        Assert.True(restarted.Tunnel.Delete());
        Assert.False(restarted.Tunnel.Delete());
    }

    [WireGuardTheory]
    [ClassData(typeof(Backends))]
    public void What_is_sent_before_the_other_host_knows_a_new_key_pair_arrives(string backend)
    {
        const int Packets = 30;
        using TwoHosts lab = new(wireGuard: Backends.Open(backend));
        WireGuardKey[] keys = Join(lab);
        lab.Attach();
        using PacketSocket first = Open(0), second = Open(1);
        WireGuardKey next = lab.Overlays[0].Tunnel.Ensure(Plan(lab, 0) with { Peers = [Peer(lab, 1, keys[1])], RotatesKey = true }).Key;
        Assert.NotEqual(keys[0], next);
        byte[] mark = Frames.NewMark();
        for (int count = 0; count < Packets; count++)
        {
            // For an address that nobody has: nothing answers.
            first.Send(Frames.UdpOf($"{TwoHosts.Local(0).Mac}", $"{TwoHosts.Local(1).Mac}", "10.0.0.1", "10.0.0.9", mark));
            second.Send(Frames.UdpOf($"{TwoHosts.Local(1).Mac}", $"{TwoHosts.Local(0).Mac}", "10.0.0.2", "10.0.0.9", mark));
        }

        AllArrive(first);
        TunnelPlan told = Plan(lab, 1) with { Peers = [Peer(lab, 0, next)] };
        WireGuardChange change = lab.Overlays[1].Tunnel.Read()!.To(new(null, Port, told.Peers), keepsUnknown: false, DateTimeOffset.UtcNow);
        Assert.NotEqual(TimeSpan.Zero, Assert.Single(change.Set).Keepalive);
        lab.Overlays[1].Tunnel.Ensure(told);
        AllArrive(second);
        Assert.Equal((next, TimeSpan.Zero), Assert.Single(lab.Overlays[1].Tunnel.Read()!.Peers.Select(peer => (peer.Key, peer.Keepalive))));

        PacketSocket Open(int side) => PacketSocket.Open(lab.Containers[side].Path, lab.Containers[side].Netlink.Links.Get("eth0").Index);

        void AllArrive(PacketSocket at)
        {
            int arrived = 0;
            Assert.True(Eventually.Holds(() => (arrived += at.CountReceived(mark, mark).First) == Packets), $"{arrived} arrived");
        }
    }

    /// <summary>Introduces the two devices to each other, as the mesh does.</summary>
    private static WireGuardKey[] Join(TwoHosts lab)
    {
        WireGuardKey[] keys = [.. new[] { 0, 1 }.Select(side => lab.Overlays[side].Tunnel.Ensure(Plan(lab, side) with { KeepsUnknown = true }).Key)];
        for (int side = 0; side < 2; side++)
        {
            lab.Overlays[side].Tunnel.Ensure(Plan(lab, side) with { Peers = [Peer(lab, 1 - side, keys[1 - side])] });
        }

        return keys;
    }

    private static TunnelPlan Plan(TwoHosts lab, int side) => new(lab.Vtep(side), Port, 1420, []);

    private static WireGuardPeer Peer(TwoHosts lab, int side, WireGuardKey key) => new(key)
    {
        Shared = new WireGuardSecret([.. Enumerable.Repeat((byte)7, WireGuardKey.Length)]),
        Endpoint = new IPEndPoint(lab.Vtep(side), Port),
        Allowed = [TunnelEnd.Whole(lab.Vtep(side))],
    };

    private static CommandResult Ping(TwoHosts lab, int size = 100) => lab.Containers[0].TryExecute(
        "ping", "-M", "do", "-c", "2", "-i", "0.2", "-W", "1", "-p", Payload, "-s", size.ToString(CultureInfo.InvariantCulture), "10.0.0.2");

    private static PacketSocket Listen(TwoHosts lab) => PacketSocket.Open(lab.Hosts[1].Path, lab.Hosts[1].Netlink.Links.Get("under").Index);

    /// <summary>How many frames held what the pings are filled with, and how many the MAC of the container that sent them.</summary>
    private static (int Payloads, int Frames) Seen(PacketSocket cable)
    {
        Span<byte> mac = stackalloc byte[MacAddress.Length];
        TwoHosts.Local(0).Mac.CopyTo(mac);
        return cable.CountReceived(Convert.FromHexString(Payload), mac);
    }

    private static string Inside(TwoHosts lab, params string[] command) =>
        lab.Hosts[0].Execute("nsenter", [$"--net={lab.HiddenDirectory(0)}/{TunnelEnd.Device}", .. command]);
}

internal sealed class ShiftedClock(TimeSpan ahead) : TimeProvider
{
    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + ahead;
}

internal static class TunnelEnds
{
    public static (WireGuardKey Key, List<string> Edits) Ensure(this TunnelEnd tunnel, TunnelPlan plan)
    {
        KernelResult result = new();
        return (tunnel.Ensure(plan, result), result.Edits);
    }
}
