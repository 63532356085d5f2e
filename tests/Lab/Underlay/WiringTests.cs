using System.Text.RegularExpressions;

namespace MeshNet.Lab.Tests;

/// <summary>Two hosts that their tests rewire and do not restore.</summary>
public sealed class RewiredLab : IAsyncLifetime
{
    public DockerLab Lab { get; } = DockerLab.Another(hosts: 2);

    public Task InitializeAsync() => Lab.InitializeAsync();

    public Task DisposeAsync() => Lab.DisposeAsync();
}

/// <summary>Hosts as people wire them. Each test founds a new mesh on interfaces and addresses of its own.</summary>
[Trait("Category", "Lab")]
public sealed class WiringTests(RewiredLab rewired) : IClassFixture<RewiredLab>, IAsyncLifetime
{
    private static readonly TimeSpan Probed = TimeSpan.FromSeconds(30);

    private DockerLab Lab => rewired.Lab;

    private LabHost Node1 => Lab.Hosts[0];

    private LabHost Node2 => Lab.Hosts[1];

    public async Task InitializeAsync()
    {
        await Lab.Clear();
        _ = (await Node2.MeshNet("leave")).Output;
        _ = (await Node1.MeshNet("leave")).Output;
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task Two_virtual_machines_from_one_template_with_a_nat_card_and_a_route_to_the_whole_pool_form_a_mesh()
    {
        const string Nat = "ip link add nat0 type veth peer name nat1; ip link set nat1 up; ip address add 10.0.2.15/24 dev nat0; ip link set nat0 up";
        await OnBoth(_ => $"hostname template; {Nat}; ip route replace default via 10.0.2.2; ip route add 10.0.0.0/8 via 10.0.2.2");
        try
        {
            CommandResult init = await Node1.MeshNet("init");
            Assert.EndsWith($"--token - {Node1.Address}", init.Output, StringComparison.Ordinal);
            Assert.Contains("also has 10.0.2.15 on nat0", init.Stderr, StringComparison.Ordinal);
            Assert.Contains("2 hosts are named template", (await Node2.Exec("sh", "-c", init.Output)).Output, StringComparison.Ordinal);
            await Eventually.Becomes(
                "the route is known", () => Node1.MeshNet("network", "create", "--subnet", "0.0.0.0/8", "all"),
                refusal => refusal.Stderr.Contains("overlaps 10.0.0.0/8 of interface nat0 on template", StringComparison.Ordinal));

            await StartOneEach("--subnet", "0.0.0.0/26");

            Assert.Matches(@"inet 172\.16\.\d+\.\d+/26", (await Node2.In("c2", "ip", "address", "show", "eth0")).Output);
            await Eventually.Prints("trace works", () => Node1.MeshNet("trace", "c1", "c2"), text => text.Contains("it works", StringComparison.Ordinal), Probed);
            Assert.Contains("2 hosts are named template", await Node1.Status(), StringComparison.Ordinal);
        }
        finally
        {
            await OnBoth(host => $"hostname {host.Name}; ip link del nat0; ip route replace default via 192.168.205.1");
        }
    }

    [Fact]
    public async Task The_underlay_address_may_be_on_the_loopback_and_a_narrow_path_is_found_without_icmp()
    {
        const string NoPing = "nft 'add table ip ping; add chain ip ping in { type filter hook input priority 0; }; add rule ip ping in icmp type echo-request drop'";
        await OnBoth(host => $"ip address add 198.51.100.{host.Number}/32 dev lo; ip route add 198.51.100.{Other(host).Number} via {Other(host).Address}");
        await Form(host => $"198.51.100.{host.Number}");
        await StartOneEach();
        await AssertHealthy("IPv4 on lo, MTU 1500");

        string port = (await Lab.Router("sh", "-c", "ls /sys/class/net | grep 'h2$'")).Output;
        await OnBoth(_ => NoPing);
        _ = (await Lab.Router("ip", "link", "set", port, "mtu", "1400")).Output;
        try
        {
            // In one direction a veth takes four bytes more than its MTU, for a VLAN tag.
            await Eventually.Prints("the path is measured", () => Node1.MeshNet("status"), text => Regex.IsMatch(text, "135[04] in containers"), Probed);
        }
        finally
        {
            _ = (await Lab.Router("ip", "link", "set", port, "mtu", "1500")).Output;
            await OnBoth(_ => "nft delete table ip ping");
        }
    }

    [Fact]
    public async Task The_mesh_runs_over_a_wireguard_interface_with_an_mtu_of_1280()
    {
        string[] keys = await Task.WhenAll(Lab.Hosts.Select(async host => (await host.Exec("sh", "-ec", "umask 077; wg genkey | tee /tmp/key | wg pubkey")).Output));
        await OnBoth(host => $"""
            wireguard-go tailscale0 >/dev/null 2>&1
            wg set tailscale0 private-key /tmp/key listen-port 41641 peer {keys[Other(host).Number - 1]} endpoint {Other(host).Address}:41641 allowed-ips 100.64.0.0/10
            ip address add 100.64.0.{host.Number}/32 dev tailscale0
            ip link set tailscale0 mtu 1280 up
            ip route add 100.64.0.{Other(host).Number} dev tailscale0 table 52
            ip rule add priority 5270 lookup 52
            """);
        _ = (await Node1.Exec("ping", "-c", "1", "-W", "10", "100.64.0.2")).Output;
        _ = (await Node2.Exec("sh", "-c", (await Node1.MeshNet("init", "--advertise", "100.64.0.1")).Output)).Output;

        await StartOneEach();

        await AssertHealthy("IPv4 on tailscale0, MTU 1280");
        Assert.Equal("1230", (await Node2.In("c2", "cat", "/sys/class/net/eth0/mtu")).Output);
        _ = (await Node2.In("c2", "sh", "-ec", "mkdir /www; dd if=/dev/zero of=/www/big bs=1M count=1 2>/dev/null; httpd -h /www")).Output;
        _ = (await Node1.In("c1", "curl", "-sf", "--max-time", "20", "-o", "/dev/null", "http://c2/big")).Output;
    }

    [Fact]
    public async Task An_uplink_named_br_ex_is_not_one_of_dockers_bridges()
    {
        const string Serve = """
            mkdir -p /www/cgi-bin; printf '#!/bin/sh\necho; echo $REMOTE_ADDR\n' >/www/cgi-bin/client; chmod +x /www/cgi-bin/client; httpd -f -p 8080 -h /www
            """;
        await Node1.Exec("sh", "-ec", $"ip link add br-ex up type bridge; ip link set eth0 master br-ex; {Move("eth0", "br-ex")}");
        try
        {
            _ = (await Node2.Exec("sh", "-c", (await Node1.MeshNet("init")).Output)).Output;
            await StartOneEach();
            await AssertHealthy("IPv4 on br-ex, MTU 1500");

            _ = (await Node1.Docker("run", "-d", "--network", "demo", "--label", "meshnet.ingress=8000:8080", "lab", "sh", "-c", Serve)).Output;

            await Eventually.Prints(
                "an ingress port sees its client", () => Lab.Outside("curl", "-sf", "--max-time", "2", $"http://{Node1.Address}:8000/cgi-bin/client"),
                text => text.Contains("203.0.113.10", StringComparison.Ordinal));
        }
        finally
        {
            await Node1.Exec("sh", "-ec", $"{Move("br-ex", "eth0")}; ip link del br-ex");
        }

        string Move(string from, string to) =>
            $"ip address del {Node1.Address}/24 dev {from}; ip address add {Node1.Address}/24 dev {to}; ip route replace default via 192.168.205.1 dev {to}";
    }

    private LabHost Other(LabHost host) => host == Node1 ? Node2 : Node1;

    private Task<string[]> OnBoth(Func<LabHost, string> script) => Task.WhenAll(Lab.Hosts.Select(async host => (await host.Exec("sh", "-ec", script(host))).Output));

    private async Task Form(Func<LabHost, string> address) =>
        _ = (await Node2.Exec("sh", "-c", $"{(await Node1.MeshNet("init", "--advertise", address(Node1))).Output} --advertise {address(Node2)}")).Output;

    private async Task StartOneEach(params string[] options)
    {
        _ = (await Node1.CreateNetwork("demo", options)).Output;
        await Eventually.Becomes("demo is there", Node2.Networks, networks => networks.Contains("demo"));
        await Task.WhenAll(Lab.Hosts.Select(host => host.RunIdle($"c{host.Number}", "--network", "demo")));
        await Eventually.Prints("c1 reaches c2", () => Node1.In("c1", "ping", "-c", "1", "-W", "1", "c2"), _ => true);
    }

    private async Task AssertHealthy(string underlay)
    {
        string status = await Node1.Status();
        Assert.Contains(underlay, status, StringComparison.Ordinal);
        Assert.DoesNotContain("problem:", status, StringComparison.Ordinal);
        await Eventually.Prints("trace works", () => Node1.MeshNet("trace", "c1", "c2"), text => text.Contains("it works", StringComparison.Ordinal), Probed);
        Assert.DoesNotContain("WRONG", (await Node1.MeshNet("doctor")).Output, StringComparison.Ordinal);
    }
}
