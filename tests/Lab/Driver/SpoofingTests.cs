using MeshNet.Linux.Tests.Support;

namespace MeshNet.Lab.Tests;

/// <summary>What a container with Docker's default capabilities sends in the name of another, seen on its own host and on another.</summary>
[BothShapes]
public sealed class SpoofingTests(DockerLab lab) : LabTest(lab)
{
    private const int Sent = 20;
    private const string Group = "01:00:5e:01:02:03";

    [Fact]
    public async Task A_container_speaks_only_for_itself()
    {
        using Endpoint thief = await Start("demo", []);
        using Endpoint near = await Endpoint.Start(Node1, "near", "demo");
        using Endpoint far = await Endpoint.Start(Node2, "far", "demo");
        string other = far.Address;
        (string What, Func<byte[], byte[]> Make)[] forged =
        [
            ("ARP for another's address", mark => Frames.ArpOf(thief.Mac, thief.Mac, other, mark)),
            ("packets from another's address", mark => Frames.UdpOf(thief.Mac, near.Mac, other, near.Address, mark)),
            ("packets from another's MAC", mark => Frames.UdpOf(far.Mac, near.Mac, thief.Address, near.Address, mark)),
            ("router advertisements", mark => Frames.Icmp6Of(thief.Mac, "fe80::1", 134, "::", mark)),
            ("DHCP offers", mark => Frames.UdpOf(thief.Mac, Frames.Broadcast, thief.Address, "255.255.255.255", mark, 67, 68)),
        ];
        foreach ((string what, Func<byte[], byte[]> make) in forged)
        {
            int delivered = Delivered(thief, near, make);
            Figures.Print($"spoofed frames, {what}: {delivered} of {Sent} delivered");
            Assert.Equal(0, delivered);
        }

        Assert.Equal(0, Delivered(thief, far, mark => Frames.UdpOf(thief.Mac, far.Mac, near.Address, far.Address, mark)));
        Assert.Equal(Sent, Delivered(thief, far, mark => Frames.UdpOf(thief.Mac, far.Mac, thief.Address, far.Address, mark)));
        Assert.Equal(Sent, Delivered(thief, near, mark => Frames.UdpOf(thief.Mac, Group, thief.Address, "239.1.2.3", mark)));
    }

    [Fact]
    public async Task A_network_that_allows_it_lets_containers_speak_for_others()
    {
        using Endpoint thief = await Start("open", ["-o", "spoofing=allow"]);
        using Endpoint near = await Endpoint.Start(Node1, "near", "open");
        int delivered = Delivered(thief, near, mark => Frames.UdpOf(thief.Mac, near.Mac, "10.68.0.99", near.Address, mark));
        Figures.Print($"spoofed frames, with spoofing=allow: {delivered} of {Sent} delivered");
        Assert.Equal(Sent, delivered);

        await Node1.RunIdle("router", "--network", "open", "--cap-add", "NET_ADMIN");
        await Node2.RunIdle("client", "--network", "open");
        _ = (await Node1.In("router", "ip", "address", "add", "10.68.0.200/24", "dev", "eth0")).Output;
        await Eventually.Becomes("a floating address answers on another host", () => Node2.In("client", "ping", "-c", "1", "-W", "1", "10.68.0.200"), result => result.Ok);
    }

    [Fact]
    public async Task The_first_packet_of_a_container_passes()
    {
        using Endpoint peer = await Start("demo", []);
        for (int round = 0; round < 5; round++)
        {
            _ = (await Node1.Docker("run", "--rm", "--network", "demo", "lab", "ping", "-c", "1", "-W", "1", peer.Address)).Output;
            // The peer's ARP request is answered only once its host has heard of the sender, and is repeated after 1 s.
            string[] ping = ["ping", "-c", "1", "-W", "10", peer.Address];
            _ = (await Node2.Docker(["run", "--rm", "--network", "demo", "lab", .. ping])).Output;
        }
    }

    private async Task<Endpoint> Start(string network, string[] options)
    {
        await CreateNetworkEverywhere(network, ["--subnet", "10.68.0.0/24", .. options]);
        return await Endpoint.Start(Node1, "thief", network);
    }

    /// <summary>Frames overtake none: once one that may pass has arrived, so have all before it.</summary>
    private static int Delivered(Endpoint from, Endpoint to, Func<byte[], byte[]> make)
    {
        byte[] mark = Frames.NewMark();
        byte[] last = Frames.NewMark();
        for (int count = 0; count < Sent; count++)
        {
            from.Socket.Send(make(mark));
        }

        from.Socket.Send(Frames.UdpOf(from.Mac, to.Mac, from.Address, to.Address, last));
        int delivered = 0;
        bool ended = SpinWait.SpinUntil(
            () =>
            {
                (int marked, int end) = to.Socket.CountReceived(mark, last);
                delivered += marked;
                return end > 0;
            },
            TimeSpan.FromSeconds(10));
        Assert.True(ended, "an honest frame was not delivered");
        return delivered;
    }

    private sealed record Endpoint(string Address, string Mac, PacketSocket Socket) : IDisposable
    {
        public static async Task<Endpoint> Start(LabHost host, string name, string network)
        {
            await host.RunIdle(name, "--network", network);
            string mac = (await host.In(name, "cat", "/sys/class/net/eth0/address")).Output;
            int index = int.Parse((await host.In(name, "cat", "/sys/class/net/eth0/ifindex")).Output, CultureInfo.InvariantCulture);
            return new(await host.AddressOf(name, network), mac, PacketSocket.Open(await host.NetworkNamespaceOf(name), index));
        }

        public void Dispose() => Socket.Dispose();
    }
}
