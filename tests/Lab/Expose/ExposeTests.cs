using System.Text.Json;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests;

/// <summary>A host that reaches containers by address and by name: <c>meshnet network expose</c>.</summary>
[BothShapes]
public sealed class ExposeTests(DockerLab lab) : LabTest(lab)
{
    private const string Vip = "10.68.0.200";
    private const string Own = "10.68.0.9";

    /// <summary>Answers with the client's address.</summary>
    private const string Serve =
        "mkdir -p /tmp/cgi-bin; printf '#!/bin/sh\\necho; echo $REMOTE_ADDR\\n' >/tmp/cgi-bin/client; chmod +x /tmp/cgi-bin/client; "
        + "head -c 1000000 /dev/zero >/tmp/large; exec httpd -f -p 80 -h /tmp";

    /// <summary>A new tunnel may need another attempt of WireGuard's, which comes after five seconds.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task A_host_reaches_containers_by_name_and_virtual_ip_until_it_withdraws()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.68.0.0/24", "--aux-address", $"web={Vip}");
        string address = await StartServer(Node2, "pg1", "--network-alias", "web");

        string said = (await Node1.MeshNet("network", "expose", "demo", "--ip", Own)).Output;
        Assert.Equal(said, (await Node1.MeshNet("network", "expose", "demo")).Output);
        await Reaches(address, Own);
        await Reaches(Vip, Own);
        Assert.Equal(Vip, (await Dig("web.demo.meshnet.internal", "+short", "+tcp")).Output);
        Assert.Contains("status: NXDOMAIN", (await Dig("nobody.demo.meshnet.internal")).Output, StringComparison.Ordinal);
        Assert.Contains("status: REFUSED", (await Dig("example.test")).Output, StringComparison.Ordinal);
        Assert.Equal(address, (await ThroughDnsmasq(said.Split('\n')[^1], "pg1.demo.meshnet.internal")).Output);
        _ = (await Node2.In("pg1", "ping", "-c", "1", "-W", "2", "host.docker-node1")).Output;

        Assert.Contains($"exposed:    demo: {Own} on mnh", await Node1.Status(), StringComparison.Ordinal);
        Assert.Matches(@"""ExposedOn"": \[\s*""docker-node1""", (await Node3.MeshNet("network", "inspect", "demo")).Output);
        await ClusterOracle.Agrees(Hosts);

        // Neither another machine nor a container of the host's own bridge gets in through it.
        _ = (await Node3.Exec("ip", "route", "add", "10.68.0.0/25", "via", Node1.Address)).Output;
        _ = (await Node1.Exec("iptables", "-t", "nat", "-I", "POSTROUTING", "-o", "mnh+", "-j", "MASQUERADE")).Output;
        _ = (await Node1.Exec("iptables", "-I", "FORWARD", "-j", "ACCEPT")).Output;
        CommandResult[] routed = await Task.WhenAll(
            Node3.Exec("busybox", "ping", "-c", "1", "-W", "1", address), Node1.Docker("run", "--rm", "lab", "ping", "-c", "1", "-W", "1", address));
        _ = (await Node1.Exec("sh", "-ec", "iptables -D FORWARD -j ACCEPT; iptables -t nat -D POSTROUTING -o mnh+ -j MASQUERADE")).Output;
        _ = (await Node3.Exec("ip", "route", "del", "10.68.0.0/25")).Output;
        Assert.All(routed, ping => Assert.Contains("0 packets received", ping.Stdout, StringComparison.Ordinal));

        _ = (await Node1.MeshNet("network", "unexpose", "demo")).Output;
        Assert.DoesNotContain("10.68.0.", (await Node1.Exec("ip", "route")).Output, StringComparison.Ordinal);
        Assert.False((await Dig("pg1.demo.meshnet.internal")).Ok);
    }

    [LongFact]
    public async Task Policy_applies_to_a_host_in_both_directions()
    {
        await CreateNetworkEverywhere("demo", "-o", "icc=false");
        string open = await StartServer(Node2, "open", "--label", "meshnet.allow=from:meshnet-host tcp/80");
        string closed = await StartServer(Node1, "closed", "--label", "meshnet.allow=from:host.docker-node3 tcp/80");
        string own = await Expose();

        await Reaches(open, own);
        Assert.False((await Node1.Exec("curl", "-s", "-m", "1", $"http://{closed}/")).Ok);
        Assert.False((await Node2.In("open", "ping", "-c", "1", "-W", "1", own)).Ok);
        _ = (await Node1.MeshNet("network", "expose", "demo", "--allow", "from:open")).Output;
        await Eventually.Prints("the rule lets it in", () => Node2.In("open", "ping", "-c", "1", "-W", "1", own), _ => true);
        (await Node1.MeshNet("network", "expose", "demo", "--allow", "tcp/none")).Complains("invalid entry 'tcp/none'");
    }

    [LongFact]
    public async Task Every_kind_of_network_can_be_exposed()
    {
        string[][] kinds =
        [
            ["-o", "encrypted=true"], ["-o", "mode=direct"], ["-o", "mode=routed"], ["--internal", "-o", "spoofing=allow", "-o", "multicast=true"],
            ["--ipv6", "--subnet", "10.68.0.0/24", "--subnet", "10.69.0.0/24", "--subnet", "fd00:68::/64"],
        ];
        foreach (string[] options in kinds)
        {
            await CreateNetworkEverywhere("demo", options);
            string[] addresses = await Task.WhenAll(StartServer(Node1, "near"), StartServer(Node2, "far"));
            string own = await Expose();
            foreach (string address in addresses)
            {
                await Reaches(address, options.Contains("mode=routed") ? "" : own);
            }

            Assert.Equal(addresses[1], (await Dig("far.demo.meshnet.internal", "+short")).Output);
            if (options.Contains("--ipv6"))
            {
                await Reaches($"[{(await Dig("far.demo.meshnet.internal", "AAAA", "+short")).Output}]", "fd00:68::");
            }

            Assert.DoesNotContain("224.0.0.0", (await Node1.Exec("ip", "route")).Output, StringComparison.Ordinal);
            await ClusterOracle.Agrees(Hosts);
            _ = await Lab.Clear();
        }
    }

    [LongFact]
    public async Task An_exposure_outlasts_the_daemon_damage_and_a_reboot()
    {
        await CreateNetworkEverywhere("demo");
        string address = await StartServer(Node2, "far");
        string own = await Expose();
        await Reaches(address, own);

        _ = (await Lab.Script("stop", ["1", LabHost.MeshNetDaemon, "KILL"])).Output;
        await Reaches(address, own);
        _ = (await Lab.Script("start", ["1", LabHost.MeshNetDaemon])).Output;
        await Eventually.Prints("names are back", () => Dig("far.demo.meshnet.internal", "+short"), text => text == address);

        _ = (await Node1.Exec("sh", "-ec", "nft delete table inet meshnet_expose; ip link delete $(ip -br link | grep -o '^mnh[0-9a-f]*')")).Output;
        await Reaches(address, own);

        _ = (await Lab.Script("crash", ["1"])).Output;
        _ = (await Lab.Script("boot", ["1"], TimeSpan.FromMinutes(2))).Output;
        await Reaches(address, own);
        await Eventually.Prints("names are back", () => Dig("far.demo.meshnet.internal", "+short"), text => text == address);
        await Eventually.Prints("the doctor finds nothing", () => Node1.MeshNet("doctor"), _ => true, Timeout);

        _ = (await Node2.Docker("rm", "-f", "far")).Output;
        (await Node2.MeshNet("network", "rm", "demo")).Complains("host docker-node1 itself (run 'meshnet network unexpose demo' there)");
        (await Node1.MeshNet("leave")).Complains("still exposes networks (demo)");
    }

    private static async Task<string> StartServer(LabHost host, string name, params string[] options)
    {
        _ = (await host.Docker(["run", "-d", "--name", name, "--network", "demo", .. options, "lab", "sh", "-c", Serve])).Output;
        return await host.AddressOf(name, "demo");
    }

    private async Task<string> Expose()
    {
        using JsonDocument result = JsonDocument.Parse((await Node1.MeshNet("network", "expose", "demo", "--json")).Output);
        return result.RootElement.GetProperty("Exposure").GetProperty("Address").GetString()!;
    }

    /// <summary>A connection from the first host, which the server sees as coming from that address, and full-sized packets on it.</summary>
    private async Task Reaches(string server, string from)
    {
        await Eventually.Prints(
            $"the host reaches {server}",
            () => Node1.Exec("curl", "-sf", "-m", "1", $"http://{server}/cgi-bin/client"), text => text.Contains(from, StringComparison.Ordinal), Timeout);
        Assert.Equal("1000000", (await Node1.Exec("curl", "-sf", "-m", "10", "-o", "/dev/null", "-w", "%{size_download}", $"http://{server}/large")).Output);
    }

    private Task<CommandResult> Dig(params string[] query) => Node1.Exec(["dig", "@127.0.0.1", "-p", "7953", "+time=1", "+tries=1", .. query]);

    /// <summary>It takes port 53 on all addresses, as it does by default.</summary>
    private Task<CommandResult> ThroughDnsmasq(string line, string name) => Node1.Exec(
        "sh", "-ec", """
        echo "$1" >/tmp/dnsmasq.conf
        dnsmasq --conf-file=/tmp/dnsmasq.conf --no-resolv --pid-file=/tmp/dnsmasq.pid
        trap 'kill "$(cat /tmp/dnsmasq.pid)"' EXIT
        dig @127.0.0.1 +short "$2"
        """, "-", line, name);
}
