using System.Diagnostics;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests;

/// <summary>What happens to a host's own address and links, on a lab of its own: the address changes, and the link carries less.</summary>
[Trait("Category", "Lab")]
public sealed class UnderlayTests : IAsyncLifetime
{
    private const string Renumber =
        "ip address del 192.168.205.11/24 dev eth0; ip address add 192.168.205.61/24 dev eth0; ip route replace default via 192.168.205.1";

    private const string Device = "ip -o link show dev mnvx0 | cut -d: -f1";

    private static readonly TimeSpan Healed = TimeSpan.FromSeconds(10);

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
    public async Task A_link_that_carries_less_is_no_black_hole()
    {
        await StartOneEach();
        await Serve(Node2, "c2");
        await Fetch(Node1, "c1", "c2");
        Assert.Contains("1450 in containers", await Node1.Status(), StringComparison.Ordinal);

        Stopwatch clock = Stopwatch.StartNew();
        _ = (await Node2.Exec("ip", "link", "set", "eth0", "mtu", "1400")).Output;
        await Task.WhenAll(Fetch(Node1, "c1", "c2"), Fetch(Node3, "c3", "c2"));
        Figures.Print($"10 MB pass to both peers {Figures.Milliseconds(clock.Elapsed)} after a link's MTU fell from 1500 to 1400");

        foreach (LabHost host in _lab.Hosts)
        {
            await Eventually.Prints($"{host.Name} shows it", () => host.MeshNet("status"),
                text => text.Contains("1350 in containers", StringComparison.Ordinal), Healed);
        }

        await Eventually.Prints("a running container's route carries less", () => Routes(Node1, "c1"),
            text => text.Contains("mtu 1350", StringComparison.Ordinal), Healed);
        _ = (await Node2.Exec("ip", "link", "set", "eth0", "mtu", "1500")).Output;
        await Eventually.Prints("and then as much as before", () => Routes(Node1, "c1"),
            text => !text.Contains("mtu", StringComparison.Ordinal), Healed);
        await Fetch(Node1, "c1", "c2");
        await ClusterOracle.Agrees(_lab.Hosts);
    }

    private async Task StartOneEach()
    {
        _ = (await Node1.CreateNetwork("demo")).Output;
        foreach (LabHost host in _lab.Hosts)
        {
            await Eventually.Becomes($"demo on {host.Name}", host.Networks, networks => networks.Contains("demo"));
            await host.RunIdle($"c{host.Number}", "--network", "demo", "--cap-add", "NET_ADMIN");
        }

        await Task.WhenAll(Reaches(Node1, "c1", "c2"), Reaches(Node2, "c2", "c3"), Reaches(Node3, "c3", "c1"));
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

    /// <summary>By the machine's own ip, since busybox leaves out what a route carries.</summary>
    private static async Task<CommandResult> Routes(LabHost host, string container) =>
        await Command.Run("nsenter", [$"--net={await host.NetworkNamespaceOf(container)}", "ip", "route", "show", "dev", "eth0"]);

    private static async Task Serve(LabHost host, string container) =>
        _ = (await host.In(container, "sh", "-ec", "mkdir -p /www; dd if=/dev/zero of=/www/big bs=1M count=10 2>/dev/null; httpd -h /www")).Output;

    private static async Task Fetch(LabHost host, string from, string to) => await Eventually.Prints(
        $"{from} has 10 MB from {to}", () => host.In(from, "curl", "-sf", "--max-time", "8", "-o", "/dev/null", $"http://{to}/big"), _ => true, Healed);
}

/// <summary>Hosts that have IPv6 only.</summary>
[Trait("Category", "Lab")]
public sealed class Ipv6UnderlayTests : IAsyncLifetime
{
    private readonly DockerLab _lab = DockerLab.Another(hosts: 2, "--underlay", "ipv6");

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task Containers_reach_each_other_by_either_family_over_an_IPv6_underlay()
    {
        (LabHost first, LabHost second) = (_lab.Hosts[0], _lab.Hosts[1]);
        _ = (await first.CreateNetwork("demo", "--ipv6")).Output;
        await Eventually.Becomes("demo is there", second.Networks, networks => networks.Contains("demo"));
        await first.RunIdle("c1", "--network", "demo");
        await second.RunIdle("c2", "--network", "demo");

        Stopwatch clock = Stopwatch.StartNew();
        await Eventually.Prints("c1 reaches c2", () => first.In("c1", "ping", "-4", "-c", "1", "-W", "1", "-s", "1402", "c2"), _ => true);
        Figures.Print($"over IPv6 a packet of the full MTU is answered {Figures.Milliseconds(clock.Elapsed)} after the container's start");
        _ = (await first.In("c1", "ping", "-6", "-c", "1", "-W", "2", "-s", "1382", "c2")).Output;
        string status = await first.Status();
        Assert.Contains("[fd00:205::10]:7947", status, StringComparison.Ordinal);
        Assert.Contains("IPv6 on eth0, MTU 1500", status, StringComparison.Ordinal);
        Assert.Contains("1430 in containers", status, StringComparison.Ordinal);
        Assert.DoesNotContain("problem:", status, StringComparison.Ordinal);

        // DHCP of the other family.
        clock.Restart();
        _ = (await second.Exec("sh", "-ec", "ip -6 address add fd00:205::61/64 dev eth0 nodad; ip -6 address del fd00:205::11/64 dev eth0")).Output;
        await Eventually.Prints("c1 reaches c2 at its new address", () => first.In("c1", "ping", "-c", "1", "-W", "1", "c2"), _ => true);
        Figures.Print($"over IPv6 containers reach those of a host whose address has changed after {Figures.Milliseconds(clock.Elapsed)}");
    }
}
