using System.Net.Sockets;

namespace MeshNet.Lab.Tests;

/// <summary>Multicast on a network that asks for it, between programs that know of no interfaces or routes.</summary>
public sealed class MulticastTests(DockerLab lab) : LabTest(lab)
{
    private const int Port = 5000;
    private const int Packets = 50;

    /// <summary>Each host has a directory /run of its own.</summary>
    private const string Capture = "/run/multicast";

    private static readonly IPAddress s_group = IPAddress.Parse("239.1.2.3");

    private LabHost[] Others => [Node2, Node3];

    [Theory]
    [InlineData("vxlan")]
    [InlineData("direct")]
    public async Task Only_hosts_with_listeners_get_copies(string mode)
    {
        await CreateNetworkEverywhere("demo", "-o", "multicast=true", "-o", $"mode={mode}");
        await Node1.RunIdle("sender", "--network", "demo");
        await Node2.RunIdle("plugged", "--network", "demo");
        await Node3.RunIdle("labelled", "--network", "none", "--label", "meshnet.network=demo");
        await Eventually.Prints("all know each other", () => Node1.In("sender", "ping", "-c", "1", "-W", "1", "labelled"), _ => true);

        foreach (LabHost host in Others)
        {
            _ = (await host.InOverlay("demo", $"timeout 120 tcpdump -Z root -lnni mnvx0 udp port {Port} >>{Capture} 2>/dev/null </dev/null &")).Output;
        }

        await Reaches(mode, 0, 0);
        using (Socket second = await Listen(Node2, "plugged"))
        {
            await Reaches(mode, Packets, 0);
            Assert.InRange(Heard(second), Packets, int.MaxValue);
            using Socket third = await Listen(Node3, "labelled");
            await Reaches(mode, Packets, Packets);
            Assert.InRange(Heard(third), Packets, int.MaxValue);
        }

        await Reaches(mode, 0, 0);
    }

    [Fact]
    public async Task Containers_of_one_host_hear_each_other_without_an_option()
    {
        await CreateNetworkEverywhere("demo");
        await CreateNetworkEverywhere("other");
        await Node1.RunIdle("plugged", "--network", "demo", "--cap-add", "NET_ADMIN");
        await Node1.RunIdle("labelled", "--network", "none", "--label", "meshnet.network=demo");
        await Node1.RunIdle("stranger", "--network", "other");
        await Eventually.Prints("it is attached", () => Node1.In("plugged", "ping", "-c1", "labelled"), _ => true);
        using Socket plugged = await Listen(Node1, "plugged");
        using Socket labelled = await Listen(Node1, "labelled");
        using Socket stranger = await Listen(Node1, "stranger");

        foreach (IPAddress all in new[] { s_group, IPAddress.Broadcast })
        {
            await Hears(plugged, "labelled", all);
            await Hears(labelled, "plugged", all);
        }

        Assert.Equal(0, Heard(stranger));
        Assert.True((await Node1.In("plugged", "ip", "route", "add", "224.0.0.0/4", "dev", "eth0")).Ok);
    }

    [Fact]
    public async Task A_macvlan_keeps_multicast_for_as_long_as_it_is_connected()
    {
        await CreateNetworkEverywhere("demo", "-o", "multicast=true");
        string[] macvlan = ["-d", "macvlan", "-o", "parent=eth0", "--subnet", "192.168.78.0/24"];
        _ = (await Node1.Docker(["network", "create", .. macvlan, "devices"])).Output;
        await Node1.RunIdle("player", "--network", "demo");
        await Node1.RunIdle("device", "--network", "devices");
        _ = (await Node1.Docker("create", "--name", "hub", "--network", "demo", "lab", "sleep", "1000")).Output;
        _ = (await Node1.Docker("network", "connect", "devices", "hub")).Output;
        _ = (await Node1.Docker("start", "hub")).Output;
        using Socket player = await Listen(Node1, "player");
        using Socket device = await Listen(Node1, "device");

        await Hears(device, "hub", s_group);
        _ = (await Node1.Docker("network", "disconnect", "devices", "hub")).Output;
        await Hears(player, "hub", IPAddress.Broadcast);
        _ = (await Node1.Docker("network", "connect", "devices", "hub")).Output;
        await Hears(device, "hub", s_group);

        // The player's routes are those that Docker added at its start.
        _ = (await Node1.Docker("network", "connect", "devices", "player")).Output;
        await Hears(device, "player", s_group);
        _ = (await Node1.Exec("sh", "-ec", "docker rm -f hub player device; docker network rm devices")).Output;
    }

    [Fact]
    public async Task Ipv6_answers_before_any_group_is_reported_and_only_a_real_address_has_a_record()
    {
        await CreateNetworkEverywhere("demo", "--ipv6", "-o", "multicast=true");
        await Node1.RunIdle("asker", "--network", "demo");
        await Node1.RunIdle("new", "--network", "demo");
        await Node1.RunIdle("off", "--network", "demo", "--sysctl", "net.ipv6.conf.lo.disable_ipv6=1");
        string address = (await Node1.In("asker", "dig", "+short", "AAAA", "new")).Output;
        string group = $"ff02::1:ff00:{address.Split(':')[^1]}";

        // For its first ten seconds, the bridge would flood all groups anyway.
        _ = (await Node1.InOverlay("demo", $$"""
            set -e
            ip link set mnbr0 type bridge mcast_query_response_interval 1
            ip link set mnbr0 type bridge mcast_querier 0
            nft 'add table bridge deaf; add chain bridge deaf in { type filter hook prerouting priority 0; }'
            nft add rule bridge deaf in icmpv6 type '{ mld-listener-report, mld2-listener-report }' drop
            ip link set mnbr0 type bridge mcast_querier 1
            bridge mdb | awk '$6 == "{{group}}" { system("bridge mdb del " $0) }'
            """)).Output;

        Assert.True((await Node1.In("asker", "ping", "-c1", "-W1", address)).Ok);
        await Eventually.Prints("no record", () => Node1.In("asker", "dig", "+short", "AAAA", "off"), all => all == "");
        _ = (await Node1.Docker("rm", "-f", "off")).Output;
    }

    private async Task Hears(Socket listener, string sender, IPAddress destination)
    {
        using Socket socket = await NamespaceSocket.OpenUdp(await Node1.NetworkNamespaceOf(sender));
        socket.EnableBroadcast = true;
        _ = Heard(listener);
        await Eventually.Becomes(
            $"what {sender} sends to {destination} arrives",
            () =>
            {
                socket.SendTo([1], new IPEndPoint(destination, Port));
                return Task.FromResult(Heard(listener));
            },
            heard => heard > 0);
    }

    /// <summary>Sends to the group until the other two hosts get as many packets as they should, and no more.</summary>
    private async Task Reaches(string mode, int second, int third)
    {
        (_, TimeSpan took) = await Eventually.Becomes($"{second} packets reach the second host, {third} the third", Send, got => got == (second, third), TimeSpan.FromSeconds(30));
        Figures.Print($"multicast, mode={mode}: of {Packets} packets to a group {second} reached the second host and {third} the third, within {took.TotalSeconds:0} s of the change");
    }

    /// <summary>What the VXLANs of the two hosts get of the group, between two packets for the link, which everybody gets.</summary>
    private async Task<(int Second, int Third)> Send()
    {
        using Socket sender = await NamespaceSocket.OpenUdp(await Node1.NetworkNamespaceOf("sender"));
        await Task.WhenAll(Others.Select(host => host.Exec("sh", "-c", $": >{Capture}")));
        await Mark(sender, "224.0.0.101");
        for (int number = 0; number < Packets; number++)
        {
            sender.SendTo(BitConverter.GetBytes(number), new IPEndPoint(s_group, Port));
        }

        string[] captured = await Mark(sender, "224.0.0.102");
        return (Count(captured[0]), Count(captured[1]));

        static int Count(string text) => text.Split('\n').Count(line => line.Contains($"> {s_group}.", StringComparison.Ordinal));
    }

    /// <summary>Sends to a group of the link until both hosts have got it, and gives all that they have got.</summary>
    private async Task<string[]> Mark(Socket sender, string group) => (await Eventually.Becomes(
        $"both hosts get what is sent to {group}",
        async () =>
        {
            sender.SendTo([1], new IPEndPoint(IPAddress.Parse(group), Port));
            return (await Task.WhenAll(Others.Select(host => host.Exec("cat", Capture)))).Select(captured => captured.Output).ToArray();
        },
        captured => captured.All(text => text.Contains($"> {group}.", StringComparison.Ordinal)))).Value;

    private static async Task<Socket> Listen(LabHost host, string container)
    {
        Socket socket = await NamespaceSocket.OpenUdp(await host.NetworkNamespaceOf(container));
        socket.Bind(new IPEndPoint(IPAddress.Any, Port));
        socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.AddMembership, new MulticastOption(s_group));
        return socket;
    }

    private static int Heard(Socket listener)
    {
        byte[] word = new byte[sizeof(int)];
        int heard = 0;
        for (; listener.Available > 0; heard++)
        {
            listener.Receive(word);
        }

        return heard;
    }
}
