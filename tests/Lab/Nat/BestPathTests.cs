namespace MeshNet.Lab.Tests.Nat;

/// <summary>Networks in which the path that needs no relay is not the obvious one. Each test has a lab of its own.</summary>
[Trait("Category", "Lab")]
public sealed class BestPathTests
{
    /// <summary>The site's router also plays the machine that the virtual one runs on. It has no NAT loopback.</summary>
    [LongFact]
    public async Task A_virtual_machine_behind_its_own_nat_reaches_a_server_on_the_lan_without_a_relay()
    {
        await using NatLab nat = new(3, "--site", "home=2,3");
        await nat.Lab.InitializeAsync();
        await nat.Run("exec", "home", "sh", "-ec", """
            ip address add 192.168.122.1/24 dev lan
            sysctl -q -w net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.lan.send_redirects=0
            nft 'add rule ip translation leaving oifname lan ip saddr 192.168.122.0/24 masquerade'
            nft 'insert rule inet firewall forward ip daddr 192.168.122.0/24 ct state new drop'
            """);
        await nat.Run("exec", 3, "sh", "-ec", "ip -4 address flush dev eth0; ip address add 192.168.122.5/24 dev eth0; ip route add default via 192.168.122.1");
        await nat.StartServers();

        await TalkWithoutRelay(nat);
    }

    [LongFact]
    public async Task Hosts_with_temporary_ipv6_addresses_punch_through_their_firewalls()
    {
        await using NatLab nat = new(3, "--underlay", "both", "--site", "home:symmetric=2", "--site", "mobile:symmetric=3");
        await nat.Lab.InitializeAsync();
        foreach (int host in (int[])[2, 3])
        {
            // The kernel lists the newest address first, and sends from the temporary one.
            await nat.Run("stop", host, LabHost.MeshNetDaemon);
            await nat.Run("exec", host, "sh", "-ec", $"""
                sysctl -q -w net.ipv6.conf.eth0.use_tempaddr=2 net.ipv6.conf.eth0.accept_dad=0
                ip -6 address flush dev eth0 scope global
                ip address add 2001:db8:{host - 1}::20/64 dev eth0 mngtmpaddr nodad
                ip address add 2001:db8:{host - 1}::21/64 dev eth0 nodad
                ip -6 route replace default via 2001:db8:{host - 1}::1
                ip -6 address show dev eth0 temporary | grep -q inet6
                """);
        }

        await Task.WhenAll(nat.Run("start", 2, LabHost.MeshNetDaemon), nat.Run("start", 3, LabHost.MeshNetDaemon));
        await nat.StartServers();

        await TalkWithoutRelay(nat);
    }

    /// <summary>Each router counts as two hops, as if one that keeps ports stood behind it, and the internet as several.</summary>
    [LongFact]
    public async Task Hosts_behind_two_nats_punch_although_the_second_accepts_unsolicited_packets()
    {
        await using NatLab nat = new(3, "--site", "home:open=2", "--site", "office:open=3");
        await nat.Lab.InitializeAsync();
        await Task.WhenAll(nat.Set(2, "nat.hole-punching = off"), nat.Set(3, "nat.hole-punching = off"));
        await nat.StartServers();
        await nat.HasPath(2, 3, "relayed");
        await nat.Run("exec", "switch", "nft", Drops("forward", "ip protocol udp ip ttl < 8"));
        foreach (string site in (string[])["home", "office"])
        {
            await nat.Run("exec", site, "nft", Drops("prerouting", "iifname lan ip ttl <= 2"));
            await nat.Run("site", site, "readdress");
        }

        await nat.Talk(2, 3);
        await Task.WhenAll(nat.Set(2, "nat.hole-punching = on"), nat.Set(3, "nat.hole-punching = on"));

        await TalkWithoutRelay(nat);

        static string Drops(string hook, string match) =>
            $"add table ip hops; add chain ip hops drops {{ type filter hook {hook} priority -300; }}; add rule ip hops drops {match} drop";
    }

    /// <summary>The advertised addresses stand for public ones, and the private ones share no subnet.</summary>
    [LongFact]
    public async Task Cloud_hosts_with_a_private_address_of_32_bits_use_it()
    {
        await using NatLab nat = new(2);
        await nat.Lab.InitializeAsync();
        foreach ((string link, string net) in new[] { ("eth1", "198.51.100"), ("eth2", "10.9.0") })
        {
            _ = (await Command.Run("ip", ["link", "add", link, "netns", nat.Lab.InitOf(1), "type", "veth", "peer", "name", link, "netns", nat.Lab.InitOf(2)])).Output;
            foreach (int host in (int[])[1, 2])
            {
                await nat.Run("exec", host, "sh", "-ec", $"ip address add {net}.{host}/32 dev {link}; ip link set {link} up; ip route add {net}.{3 - host} dev {link}");
            }
        }

        foreach (int host in (int[])[2, 1])
        {
            await nat.Run("exec", host, "sh", "-ec", "meshnet leave; ip link set eth0 down");
        }

        _ = (await nat[1].MeshNet("init", "--advertise", "eth1")).Output;
        await nat.Lab.RenewToken(nat[1]);
        _ = (await nat[2].Join()).Output;
        await nat.StartServers();

        await nat.Sees(1, 2, "in a tunnel", row => row.Tunnelled && row.Path == "direct");
        await nat.Talk(1, 2);
        await Eventually.Becomes(
            "a download comes over the private link",
            BytesOfDownload,
            bytes => bytes > NatLab.BigFileBytes,
            NatLab.Timeout);

        async Task<long> BytesOfDownload()
        {
            long before = await Received();
            await nat.Downloads(1, 2);
            return await Received() - before;
        }

        async Task<long> Received() => long.Parse((await nat[1].Exec("cat", "/sys/class/net/eth2/statistics/rx_bytes")).Output, CultureInfo.InvariantCulture);
    }

    private static async Task TalkWithoutRelay(NatLab nat)
    {
        await nat.Talk(2, 3);
        await nat.Sees(2, 3, "without the relay", row => row is { Path: "direct" or "punched", Tunnelled: true });
        await nat.Sees(3, 2, "without the relay", row => row is { Path: "direct" or "punched", Tunnelled: true });
        await nat.Run("crash", 1);
        await nat.Downloads(2, 3);
    }
}
