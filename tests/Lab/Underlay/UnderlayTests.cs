using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests;

/// <summary>What happens to a host's own address and links, on a lab of its own: the address changes, and the link carries less.</summary>
[Trait("Category", "Lab")]
public sealed class UnderlayTests : IAsyncLifetime
{
    private const string Renumber =
        "ip address del 192.168.205.11/24 dev eth0; ip address add 192.168.205.61/24 dev eth0; ip route replace default via 192.168.205.1";

    private const string Device = "ip -o link show dev mnvx0 | cut -d: -f1";

    private const string Forget = "ip -4 route flush cache; ip -6 route flush cache";

    private static readonly TimeSpan Healed = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Probed = TimeSpan.FromSeconds(30);

    private readonly DockerLab _lab = DockerLab.Another(hosts: 3);

    private LabHost Node1 => _lab.Hosts[0];

    private LabHost Node2 => _lab.Hosts[1];

    private LabHost Node3 => _lab.Hosts[2];

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task An_address_that_changes_is_followed_by_all_hosts_while_everything_runs()
    {
        await StartOneEach();
        await ConnectEncrypted(Node1, Node2);
        string daemon = (await Node2.Exec("cat", "/run/lab/meshnet.pid")).Output;
        string device = (await Node2.InOverlay("demo", Device)).Output;

        Stopwatch clock = Stopwatch.StartNew();
        _ = (await Node2.Exec("sh", "-ec", Renumber)).Output;
        await Task.WhenAll(
            Reaches(Node1, "c1", "c2"), Reaches(Node3, "c3", "c2"), Reaches(Node2, "c2", "c1"), Reaches(Node2, "c2", "c3"));
        Figures.Print($"containers reach those of a host whose address has changed after {Figures.Milliseconds(clock.Elapsed)}");
        Assert.True(clock.Elapsed < Healed, $"healed only after {clock.Elapsed}");
        await Task.WhenAll(Reaches(Node1, "c1", "c2.secret"), Reaches(Node2, "c2", "c1.secret"));
        Figures.Print($"and through a tunnel after {Figures.Milliseconds(clock.Elapsed)}");

        foreach (LabHost host in _lab.Hosts)
        {
            await Eventually.Prints($"{host.Name} knows the new address", () => host.MeshNet("node", "ls"),
                text => text.Contains("192.168.205.61", StringComparison.Ordinal) && !text.Contains("192.168.205.11 ", StringComparison.Ordinal), Healed);
            await Eventually.Prints($"{host.Name} finds nothing wrong", () => host.MeshNet("status"),
                text => text.Contains("3 alive of 3", StringComparison.Ordinal) && !text.Contains("problem:", StringComparison.Ordinal), Healed);
        }

        Assert.Equal(daemon, (await Node2.Exec("cat", "/run/lab/meshnet.pid")).Output);
        Assert.Equal(device, (await Node2.InOverlay("demo", Device)).Output);
        await ClusterOracle.Agrees(_lab.Hosts);

        // The address of its init is gone: the daemon starts with the one it has now.
        _ = (await _lab.Script("stop", ["2", LabHost.MeshNetDaemon])).Output;
        _ = (await _lab.Script("start", ["2", LabHost.MeshNetDaemon])).Output;
        await Eventually.Prints("it is in its mesh", () => Node2.MeshNet("status"), text => text.Contains("3 alive of 3", StringComparison.Ordinal), Healed);
    }

    [Fact]
    public async Task An_address_that_is_away_is_waited_for_although_there_are_others()
    {
        await StartOneEach();
        _ = (await Node2.Exec("sh", "-ec", "ip link add nat0 type veth peer name nat1; ip link set nat1 up; ip address add 10.0.2.15/24 dev nat0; "
            + "ip link set nat0 up; ip route replace default via 10.0.2.2; ip address add 192.168.205.200/32 dev eth0")).Output;

        _ = (await Node2.Exec("ip", "address", "del", $"{Node2.Address}/24", "dev", "eth0")).Output;
        await Eventually.Prints("it says what it waits for", () => Node2.MeshNet("status"),
            text => text.Contains($"no longer has the address {Node2.Address}", StringComparison.Ordinal), Healed);
        _ = (await Node2.Exec("ip", "address", "add", $"{Node2.Address}/24", "dev", "eth0")).Output;

        await Task.WhenAll(Reaches(Node1, "c1", "c2"), Reaches(Node2, "c2", "c3"));
        Assert.DoesNotContain("announcing it to the other hosts", Node2.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_link_or_path_that_carries_less_is_no_black_hole_and_limits_no_other_pair()
    {
        await StartOneEach("--ipv6");
        await Task.WhenAll(_lab.Hosts.Select(Serve));

        _ = (await Node3.Exec("ip", "link", "set", "eth0", "mtu", "1400")).Output;
        await HasPathMtu(Node1, Node3, 1400);
        await OnlyTheThirdIsNarrow("demo", 1450, 1350);

        await SetPathMtu(Node3, 1380);
        _ = (await Node3.Exec("ip", "link", "set", "eth0", "mtu", "1500")).Output;
        await Task.WhenAll(HasPathMtu(Node1, Node3, 1380), HasPathMtu(Node2, Node3, 1380), HasPathMtu(Node3, Node1, 1380), HasPathMtu(Node3, Node2, 1380));
        await OnlyTheThirdIsNarrow("demo", 1450, 1330);
        foreach (LabHost host in _lab.Hosts)
        {
            Assert.Contains("1450 in containers", await host.Status(), StringComparison.Ordinal);
        }

        Assert.Contains("1450 in containers; narrower path to docker-node3 (1330)\n", await Node1.Status(), StringComparison.Ordinal);
        string[] rows = (await Node1.MeshNet("node", "ls")).Output.Split('\n');
        Assert.Matches("docker-node3 .* lan, MTU 1330 ", Assert.Single(rows, row => row.Contains("MTU", StringComparison.Ordinal)));

        await SetPathMtu(Node3, 1500);
        await Eventually.Prints("the rule is gone", () => Node1.Exec("ip", "rule"), text => !text.Contains("7948", StringComparison.Ordinal), Probed);
        await Eventually.Prints("the path is as wide as before", async () => await Ping(Node1, await Node3.AddressOf("c3", "demo"), 1450), _ => true, Probed);
        await ClusterOracle.Agrees(_lab.Hosts);
    }

    [LongFact]
    public async Task A_narrow_host_that_was_there_first_limits_no_other_pair_on_any_network_and_needs_no_daemon()
    {
        await SetPathMtu(Node3, 1400);
        _ = (await Node2.MeshNet("leave")).Output;
        _ = (await Node1.CreateNetwork("demo", "--ipv6", "--subnet", "10.68.0.0/24", "--aux-address", "c3=10.68.0.200")).Output;
        await Start(Node1, "--label", "meshnet.allow=");
        await Start(Node3, "--label", "meshnet.allow=from:c1, from:c2");
        await Eventually.Prints("a running container's route carries less", () => Inside(Node1, "ip", "route", "show", "dev", "eth0"),
            text => text.Contains("mtu 1350", StringComparison.Ordinal), Probed);
        _ = (await Node2.Join()).Output;
        await Start(Node2);
        await Eventually.Prints("and then as much as before", () => Inside(Node1, "ip", "route", "show", "dev", "eth0"),
            text => !text.Contains("mtu", StringComparison.Ordinal), Probed);
        await Task.WhenAll(_lab.Hosts.Select(Serve));
        await ConnectEncrypted(Node1, Node2, Node3);
        await Task.WhenAll(Reaches(Node1, "c1", "c3.secret"), Reaches(Node2, "c2", "c3.secret"));

        await OnlyTheThirdIsNarrow("demo", 1450, 1350);
        await OnlyTheThirdIsNarrow("secret", 1370, 1270);
        foreach (LabHost host in (LabHost[])[Node1, Node3])
        {
            Assert.DoesNotContain("problem:", await host.Status(), StringComparison.Ordinal);
            Assert.DoesNotContain("do not reach", (await host.MeshNet("doctor")).Stdout, StringComparison.Ordinal);
        }

        Assert.Contains("1350 bytes in", (await Node2.MeshNet("trace", "c2.demo", "c3.demo")).Output, StringComparison.Ordinal);
        Assert.Contains("1270 bytes in", (await Node2.MeshNet("trace", "c2.secret", "c3.secret")).Output, StringComparison.Ordinal);

        await Task.WhenAll(_lab.Hosts.Select(async host => (await _lab.Script("stop", [$"{host.Number}", LabHost.MeshNetDaemon])).Output));
        await OnlyTheThirdIsNarrow("demo", 1450, 1350);
        await Carries(Node1, Node3, "10.68.0.200", 1450, 1350);
    }

    [LongFact]
    public async Task A_narrow_path_between_two_hosts_limits_only_them()
    {
        await StartOneEach();
        await Task.WhenAll(_lab.Hosts.Select(Serve));
        foreach ((LabHost host, LabHost peer) in new[] { (Node1, Node3), (Node3, Node1) })
        {
            // A veth passes TCP's segments on as one large packet, which the rule would drop although each fits a real wire.
            _ = (await host.Exec("ethtool", "-K", "eth0", "tso", "off", "gso", "off", "tx-udp_tnl-segmentation", "off", "tx-udp_tnl-csum-segmentation", "off")).Output;
            _ = (await host.Exec("nft", "add table ip narrow; add chain ip narrow in { type filter hook prerouting priority -500; }; "
                + $"add rule ip narrow in ip saddr {peer.Address} ip protocol udp ip length > 1400 drop")).Output;
        }

        await Task.WhenAll(HasPathMtu(Node1, Node3, 1400), HasPathMtu(Node3, Node1, 1400));
        await Carries(Node1, Node3, await Node3.AddressOf("c3", "demo"), 1450, 1350);
        await Carries(Node2, Node3, await Node3.AddressOf("c3", "demo"), 1450, 1450);
    }

    /// <summary>Anti-entropy repeats a lost change at the same size, so it cannot repair a loss that the size causes.</summary>
    [LongFact]
    public async Task Changes_of_every_size_reach_a_host_behind_a_path_of_1280_bytes_that_drops_icmp()
    {
        await SetPathMtu(Node3, 1280);

        for (int bytes = 800; bytes <= 1300; bytes += 100)
        {
            string name = $"label{bytes}";
            _ = (await Node1.CreateNetwork(name, "--label", $"note={new string('x', bytes)}")).Output;
            await Eventually.Becomes($"{name} on {Node3.Name}", Node3.Networks, networks => networks.Contains(name), Healed);
        }

        Assert.Contains("3 alive of 3", await Node3.Status(), StringComparison.Ordinal);
    }

    private async Task StartOneEach(params string[] options)
    {
        _ = (await Node1.CreateNetwork("demo", options)).Output;
        foreach (LabHost host in _lab.Hosts)
        {
            await Start(host);
        }

        await Task.WhenAll(Reaches(Node1, "c1", "c2"), Reaches(Node2, "c2", "c3"), Reaches(Node3, "c3", "c1"));
    }

    private static async Task Start(LabHost host, params string[] options)
    {
        await Eventually.Becomes($"demo on {host.Name}", host.Networks, networks => networks.Contains("demo"));
        await host.RunIdle($"c{host.Number}", ["--network", "demo", "--cap-add", "NET_ADMIN", .. options]);
    }

    private static async Task ConnectEncrypted(params LabHost[] hosts)
    {
        _ = (await hosts[0].CreateNetwork("secret", "-o", "encrypted")).Output;
        foreach (LabHost host in hosts)
        {
            await Eventually.Becomes($"secret on {host.Name}", host.Networks, networks => networks.Contains("secret"));
            _ = (await host.Docker("network", "connect", "secret", $"c{host.Number}")).Output;
        }

        await Reaches(hosts[0], $"c{hosts[0].Number}", $"c{hosts[1].Number}.secret");
    }

    private static Task<string> Reaches(LabHost host, string from, string to) =>
        Eventually.Prints($"{from} reaches {to}", () => host.In(from, "ping", "-c", "1", "-W", "1", to), _ => true, Healed);

    /// <summary>The switch drops larger packets without ICMP.</summary>
    private async Task SetPathMtu(LabHost host, int mtu) =>
        _ = (await _lab.Router("sh", "-ec", $"ip link set $(ls /sys/class/net | grep 'h{host.Number}$') mtu {mtu}")).Output;

    private static Task<string> HasPathMtu(LabHost host, LabHost peer, int mtu) => Eventually.Prints(
        $"{host.Name} has measured the path to {peer.Name}",
        () => host.MeshNet("node", "ls", "--json"),
        json => JsonNode.Parse(json)!.AsArray().Any(row => $"{row!["Name"]}" == peer.Name && (int)row["PathMtu"]! == mtu),
        Probed);

    private async Task OnlyTheThirdIsNarrow(string network, int wide, int narrow)
    {
        foreach ((LabHost from, LabHost to, int fits) in new[] { (Node1, Node2, wide), (Node1, Node3, narrow), (Node3, Node2, narrow) })
        {
            string format = "{{with .NetworkSettings.Networks." + network + "}}{{.IPAddress}} {{.GlobalIPv6Address}}{{end}}";
            string addresses = (await to.Docker("inspect", "-f", format, $"c{to.Number}")).Output;
            foreach (string address in addresses.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                await Carries(from, to, address, wide, fits);
            }
        }
    }

    /// <summary>Each step starts with containers that have learned no path MTU.</summary>
    private static async Task Carries(LabHost from, LabHost to, string address, int mtu, int fits)
    {
        bool isIpv6 = address.Contains(':', StringComparison.Ordinal);
        await Eventually.Becomes($"c{from.Number} is told that {fits} of {mtu} bytes fit to {address}", () => Ping(from, address, mtu),
            ping => fits == mtu ? ping.ExitCode == 0 : Regex.IsMatch(ping.Stdout, $@"mtu ?= ?{fits}\b"), Healed);

        _ = (await Ping(from, address, fits)).Output;
        if (!isIpv6)
        {
            // A datagram for a closed port is counted once it is complete.
            string before = (await Inside(to, "awk", "/^Udp: [0-9]/ { print $3 }", "/proc/net/snmp")).Output;
            _ = (await Inside(from, "bash", "-ec", $"{Forget}; dd if=/dev/zero bs=4000 count=1 >/dev/udp/{address}/9")).Output;
            await Eventually.Prints(
                $"a large datagram reaches {address}", () => Inside(to, "awk", "/^Udp: [0-9]/ { print $3 }", "/proc/net/snmp"), count => count != before, Healed);
        }

        await Task.WhenAll(new[] { from, to }.Select(async host => (await Inside(host, "sh", "-ec", Forget)).Output));
        _ = (await from.In($"c{from.Number}", "curl", "-sSf", "--max-time", "8", "-o", "/dev/null", $"http://{(isIpv6 ? $"[{address}]" : address)}/big")).Output;
    }

    private static Task<CommandResult> Ping(LabHost from, string address, int bytes) => Inside(
        from, "sh", "-ec", $"{Forget}; ping -n -c 1 -W 1 -M do -s {bytes - (address.Contains(':', StringComparison.Ordinal) ? 48 : 28)} {address}");

    /// <summary>Runs the machine's own program in the network namespace of a host's container: busybox's have fewer options.</summary>
    private static async Task<CommandResult> Inside(LabHost host, params string[] command) =>
        await Command.Run("nsenter", [$"--net={await host.NetworkNamespaceOf($"c{host.Number}")}", .. command]);

    /// <summary>Also has the host segment its packets, as for a wire: a veth passes those that are not yet segmented whatever its MTU.</summary>
    private static async Task Serve(LabHost host)
    {
        _ = (await host.Exec("ip", "link", "set", "eth0", "gso_max_segs", "1")).Output;
        _ = (await host.In($"c{host.Number}", "sh", "-ec", "mkdir -p /www; dd if=/dev/zero of=/www/big bs=1M count=2 2>/dev/null; httpd -h /www")).Output;
    }
}
