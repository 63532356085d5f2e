using System.Text.Json;

namespace MeshNet.Lab.Tests;

/// <summary>
/// One compose file on several hosts. docker-compose compares each network that it finds with what the file says, and gives up where anything
/// differs: a host's copy of a network has to be just as its maker typed it.
/// </summary>
public sealed class ComposeTests(DockerLab lab) : LabTest(lab)
{
    private const string Typed = """
        version: "2.4"
        services:
          web:
            image: lab
            container_name: web-${HOST_NUMBER}
            command: sleep 100000
            networks: [front, back]
        networks:
          front:
            driver: meshnet
            driver_opts: {com.docker.network.driver.mtu: "1400", multicast: "true"}
            labels: {team: blue}
            ipam: {driver: meshnet, config: [{subnet: 10.77.0.0/24}, {subnet: 10.78.0.0/24}]}
          back:
            driver: meshnet
            internal: true
            ipam: {driver: meshnet}
        """;

    [Fact]
    public async Task One_file_shares_its_networks_on_every_host_in_any_order_and_again()
    {
        long[] repairs = await Repairs();
        foreach (string program in Hosts.Select(host => host.Compose).Distinct())
        {
            await OneFileSharesItsNetworks(program);
        }

        Assert.Equal(repairs, await Repairs());
    }

    [ComposeFact]
    public Task One_file_shares_its_networks_with_the_newest_compose() =>
        OneFileSharesItsNetworks(ComposeFactAttribute.Program!);

    [ComposeFact]
    public async Task A_changed_network_is_refused_while_another_host_uses_the_old_one_and_applied_afterwards()
    {
        _ = (await Shop(Node1, isInternal: false, "up -d")).Output;
        await Eventually.Becomes("the network is mirrored", Node2.Networks, networks => networks.Length == 1);
        _ = (await Shop(Node2, isInternal: false, "up -d", "down -t 0", "up -d")).Output;

        string[] refusal = ["internal: true instead of false", "in use on docker-node1.", "docker compose down"];
        (await Shop(Node2, isInternal: true, "up -d -t 0")).Complains(refusal);
        (await Shop(Node2, isInternal: true, "up -d -t 0")).Complains(refusal);
        Assert.Empty((await Node2.Docker("ps", "-q")).Output);

        _ = (await Shop(Node2, isInternal: false, "down -t 0")).Output;
        await Eventually.Prints("the old network is back", () => Node2.Docker("network", "inspect", "-f", "{{.Internal}}", "shop_default"), flag => flag == "false");
        _ = (await Shop(Node2, isInternal: false, "up -d")).Output;
        (await Shop(Node2, isInternal: true, "down -t 0", "up -d")).Complains(refusal);

        _ = (await Shop(Node1, isInternal: false, "down -t 0")).Output;
        _ = (await Shop(Node2, isInternal: true, "up -d")).Output;
        _ = (await Shop(Node1, isInternal: true, "up -d")).Output;
        _ = (await Node2.In("shop-web-1", "ping", "-c", "1", "-W", "2", "shop-web-1.docker-node1")).Output;
        Assert.False((await Node2.In("shop-web-1", "curl", "-sf", "-m", "2", "203.0.113.10")).Ok);
    }

    [ComposeFact]
    public async Task Every_key_of_a_network_applies_and_settles_or_is_refused_and_can_be_undone()
    {
        const string Ipam = "ipam: {driver: meshnet, config: [{subnet: 10.79.0.0/24}]}";
        (string Keys, string? Refusal)[] changes =
        [
            ($"attachable: true, {Ipam}", null),
            ("ipam: {driver: meshnet}", null),
            (Ipam.Replace("]}", "], options: {a: b}}"), null),
            ($"labels: {{tier: a}}, {Ipam}", "label tier"),
            ($"driver_opts: {{mtu: 1300}}, {Ipam}", "option mtu"),
            ($"enable_ipv6: true, {Ipam}", "IPv6"),
            ("enable_ipv6: true, " + Ipam.Replace("]", ", {subnet: 'fd00:79::/64', gateway: 'fd00:79::1'}]"), "IPv6"),
            (Ipam.Replace("/24", "/23"), "subnet"),
            (Ipam.Replace("/24", "/24, gateway: 10.79.0.9"), "gateway"),
            (Ipam.Replace("/24", "/24, ip_range: 10.79.0.0/25"), "ip-range"),
            (Ipam.Replace("/24", "/24, aux_addresses: {a: 10.79.0.9}"), "aux-address"),
        ];
        _ = (await Up(Node1, Ipam)).Output;
        await Applies(Ipam);
        foreach ((string keys, string? refusal) in changes)
        {
            if (refusal is null)
            {
                await Applies(keys);
                continue;
            }

            (await Up(Node2, keys)).Complains($"cannot be changed ({refusal}");
            await Applies(Ipam);
        }

        async Task Applies(string keys)
        {
            string[] startedAt = ["inspect", "-f", "{{.State.StartedAt}}", "shop-web-1"];
            _ = (await Up(Node2, keys)).Output;
            string started = (await Node2.Docker(startedAt)).Output;
            _ = (await Node2.In("shop-web-1", "ping", "-c", "1", "-w", "10", "shop-web-1.docker-node1")).Output;
            _ = (await Up(Node2, keys)).Output;
            Assert.Equal(started, (await Node2.Docker(startedAt)).Output);
        }

        static Task<CommandResult> Up(LabHost host, string keys) => host.Exec(
            Command.DefaultTimeout,
            [ComposeFactAttribute.Program!, "-p", "shop", "-f", "-", "up", "-d"],
            input: $$"""
                services:
                  web: {image: lab, command: sleep 100000, stop_signal: SIGKILL}
                networks:
                  default: {driver: meshnet, {{keys}} }
                """);
    }

    /// <summary>Runs Compose commands right after each other.</summary>
    private static Task<CommandResult> Shop(LabHost host, bool isInternal, params string[] commands) => host.Exec(
        Command.DefaultTimeout,
        ["sh", "-ec", $"cat >/tmp/shop.yml; {string.Concat(commands.Select(command => $"{ComposeFactAttribute.Program} -p shop -f /tmp/shop.yml {command}; "))}"],
        input: $$"""
            services:
              web: {image: lab, command: sleep 100000}
            networks:
              default:
                driver: meshnet
                internal: {{(isInternal ? "true" : "false")}}
                ipam: {driver: meshnet}
            """);

    /// <summary>By host. Earlier tests of a shared lab may have caused some.</summary>
    private Task<long[]> Repairs() => Task.WhenAll(Hosts.Select(async host =>
    {
        using JsonDocument status = JsonDocument.Parse((await host.MeshNet("status", "--json")).Output);
        JsonElement counters = status.RootElement.GetProperty("Counters");
        return counters.GetProperty("kernel-repairs").GetInt64() + counters.GetProperty("gateway-repairs").GetInt64();
    }));

    private async Task OneFileSharesItsNetworks(string program)
    {
        string version = (await Command.Run(program, ["version", "--short"])).Output;
        try
        {
            TimeSpan slowest = TimeSpan.Zero;
            foreach (LabHost host in new[] { Node2, Node1, Node3, Node1, Node2, Node3 })
            {
                CommandResult up = await Compose(program, host, "up", "-d");
                slowest = up.Took > slowest ? up.Took : slowest;
                Assert.DoesNotContain("recreated", up.Output + up.Stderr);
            }

            await TheSameEverywhere("shared_front");
            await TheSameEverywhere("shared_back");
            _ = (await Node3.In("web-3", "ping", "-c", "1", "-W", "2", "web-1")).Output;
            Figures.Print($"docker-compose {version}: one file on three hosts, each twice: slowest `up` {Figures.Milliseconds(slowest)}, networks alike");
        }
        finally
        {
            // A network goes with the last host's `down`: the others' says that it is in use.
            foreach (LabHost host in new[] { Node1, Node2, Node3 })
            {
                _ = await Compose(program, host, "down", "-t", "0");
            }
        }

        await Task.WhenAll(Hosts.Select(host => Eventually.Becomes($"no network on {host.Name}", host.Networks, networks => networks.Length == 0)));
    }

    /// <summary>A typed container name is taken once on a network, on whichever host: only that tells the hosts apart.</summary>
    private static Task<CommandResult> Compose(string program, LabHost host, params string[] command) => host.Exec(
        Command.DefaultTimeout, ["env", $"HOST_NUMBER={host.Number}", program, "-p", "shared", "-f", "-", .. command], input: Typed);

    private async Task TheSameEverywhere(string network)
    {
        const string Compared =
            "{{.Driver}} {{.Internal}} {{.Attachable}} {{.EnableIPv6}} {{json .Options}} {{json .Labels}} {{json .IPAM}}";
        string[] seen = await Task.WhenAll(Hosts.Select(async host => (await host.Docker("network", "inspect", "-f", Compared, network)).Output));
        Assert.Single(seen.Distinct());
    }
}
