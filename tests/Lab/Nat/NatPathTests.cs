namespace MeshNet.Lab.Tests.Nat;

/// <summary>Which path other kinds of routers, links and settings lead to. Each test has a lab of its own.</summary>
[Trait("Category", "Lab")]
public sealed class NatPathTests
{
    [LongFact]
    public async Task One_forwarded_port_makes_a_relayed_path_direct_without_losing_a_packet()
    {
        await using NatLab nat = new(3, "--site", "home=2", "--site", "mobile:symmetric=3");
        await nat.Start();
        await nat.HasPath(2, 3, "relayed");
        await using PingStream ping = await nat.Ping(2, 3);

        await nat.Run("site", "home", "forward", 2, 7949);
        await nat.HasPath(2, 3, "direct");
        await nat.Run("crash", 1);
        await nat.Talk(2, 3);
        string status = (await Eventually.Becomes(
            "status blames the open host", () => nat[2].MeshNet("status"), said => said.Stdout.Contains("bring back docker-node1", StringComparison.Ordinal), NatLab.Timeout))
            .Value.Stdout;
        Assert.DoesNotMatch("docker-node3 .* is unreachable", status);

        await ping.LostNothing("a port that is forwarded, and the former relay's power cut");
    }

    [LongFact]
    public async Task A_host_that_declines_to_relay_passes_on_gossip_but_no_packets_of_containers()
    {
        await using NatLab nat = new(4, "--site", "home=3", "--site", "mobile:symmetric=4");
        await nat.Start();
        int first = await nat.RelayOf(3, 4), second = 3 - first;

        await nat.Set(first, "nat.relay = off");
        await nat.Sees(3, 4, "through the other relay", row => row.Relay == nat[second].Name);
        await nat.Talk(3, 4);

        await nat.Set(second, "nat.relay = off");
        await nat.HasPath(3, 4, "none");
        Assert.Equal(1, (await nat[3].In("c3", "ping", "-c", "2", "-W", "1", await nat.AddressOf(4))).ExitCode);
        await nat.Talk(3, first);
        await nat.CreateNetwork(4, "later");

        await nat.Set(first, "nat.relay = on");
        await nat.Talk(3, 4);
    }

    [LongFact]
    public async Task Large_packets_and_transfers_pass_an_uplink_of_1400_bytes()
    {
        await using NatLab nat = new(4, "--site", "home=2", "--site", "office=3", "--site", "mobile:symmetric=4");
        await nat.Lab.InitializeAsync();
        await nat.Run("site", "home", "mtu", 1400);
        await nat.StartServers();
        await nat.HasPath(2, 3, "punched");

        foreach (int peer in (int[])[1, 3, 4])
        {
            await nat.Talk(2, peer);
            await nat.CarriesLargePackets(2, peer);
            await nat.CarriesLargePackets(peer, 2);
        }
    }

    [LongFact]
    public async Task A_punched_path_that_drops_large_packets_without_icmp_is_found_and_limits_no_other_pair()
    {
        await using NatLab nat = new(3, "--site", "home=2", "--site", "office=3");
        await nat.Start();
        await nat.HasPath(2, 3, "punched");

        // A veth passes packets that are not yet segmented, which the rule would take for large ones.
        await Task.WhenAll(nat.Lab.Hosts.Select(async host => (await host.Exec("ip", "link", "set", "eth0", "gso_max_segs", "1")).Output));
        _ = (await nat.Lab.Router("nft", "add table ip narrow; add chain ip narrow in { type filter hook prerouting priority -500; }; "
            + "add rule ip narrow in ip saddr 198.51.100.0/24 ip daddr 198.51.100.0/24 ip length > 1340 drop")).Output;

        await nat.CarriesLargePackets(2, 3);
        await nat.CarriesLargePackets(3, 2);
        Assert.Matches("docker-node3 .* punched, MTU 1230 ", (await nat[2].MeshNet("node", "ls")).Output);
        Assert.Contains("1450 in containers; narrower path to docker-node3 (1230)\n", await nat[2].Status(), StringComparison.Ordinal);
        Assert.DoesNotContain("narrower", await nat[1].Status(), StringComparison.Ordinal);

        _ = (await nat.Lab.Router("nft", "delete table ip narrow")).Output;
        await Eventually.Prints("the path is as wide as before", () => nat[2].MeshNet("status"), text => !text.Contains("narrower", StringComparison.Ordinal), NatLab.Timeout);
    }

    [LongFact]
    public async Task Hosts_behind_a_firewall_and_behind_routers_that_spoil_hole_punching_reach_all()
    {
        await using NatLab nat = new(4, "--site", "campus:firewall=2", "--site", "cafe:open=3", "--site", "hotel:open=4");
        await nat.Start();

        await nat.AllTalk();
        await nat.HasPath(1, 2, "direct");
    }

    [LongFact]
    public async Task Hosts_behind_symmetric_nats_need_no_relay_where_they_have_ipv6()
    {
        await using NatLab nat = new(3, "--underlay", "both", "--site", "home:symmetric=2", "--site", "mobile:symmetric=3");
        await nat.Start();

        await nat.Sees(2, 3, "without the relay", row => row.Path is "direct" or "punched");
        await nat.Sees(3, 2, "without the relay", row => row.Path is "direct" or "punched");
        await nat.Talk(2, 3);
        await nat.CarriesLargePackets(2, 3);
        await nat.Run("crash", 1);
        await nat.Talk(2, 3);
    }

    /// <summary>The lab's own addresses are the private ones. Public ones carry only WireGuard.</summary>
    [LongTheory]
    [InlineData("eth0")]
    [InlineData("eth1")]
    public async Task Hosts_with_a_private_link_use_it_and_fail_over_to_the_other(string advertised)
    {
        await using NatLab nat = new(2);
        await nat.Lab.InitializeAsync();
        _ = (await Command.Run("ip", ["link", "add", "eth1", "netns", nat.Lab.InitOf(1), "type", "veth", "peer", "name", "eth1", "netns", nat.Lab.InitOf(2)])).Output;
        foreach (LabHost host in nat.Lab.Hosts.Reverse())
        {
            _ = (await host.Exec("sh", "-ec", $"ip address add 198.51.100.{host.Number}/24 dev eth1; ip link set eth1 up; meshnet leave")).Output;
        }

        _ = (await nat[1].MeshNet("init", "--advertise", advertised)).Output;
        await nat.Lab.RenewToken(nat[1]);
        _ = (await nat[2].Join()).Output;
        await nat.StartServers();
        await nat.Talk(1, 2);
        await UsesPrivateLink(nat);
        await using (PingStream ping = await nat.Ping(1, 2))
        {
            await nat.Run("cut", 1, 2);
            TimeSpan took = await ping.Reached(TimeSpan.FromSeconds(15)).WaitAsync(NatLab.Timeout);
            Figures.Print($"two hosts that advertise {advertised} fail over from their private link in {Figures.Milliseconds(took)}");
        }

        await nat.Sees(1, 2, "on the public link", row => row.Tunnelled);
        await nat.Run("heal");
        await UsesPrivateLink(nat);
    }

    private static async Task UsesPrivateLink(NatLab nat)
    {
        await Eventually.Becomes("a download comes over the private link", BytesOfDownload, bytes => bytes > NatLab.BigFileBytes, NatLab.Timeout);

        async Task<long> BytesOfDownload()
        {
            long before = await Received();
            await nat.Downloads(1, 2);
            return await Received() - before;
        }

        async Task<long> Received() => long.Parse((await nat[1].Exec("cat", "/sys/class/net/eth0/statistics/rx_bytes")).Output, CultureInfo.InvariantCulture);
    }
}
