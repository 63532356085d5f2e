using MeshNet.Lab.Tests.Compatibility;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests.Nat;

/// <summary>Two rented servers with public addresses (I12).</summary>
[Trait("Category", "Lab")]
public sealed class PublicHostsTests
{
    private const string CloseWireGuard =
        "add table ip closed; add chain ip closed in { type filter hook input priority 0; }; add rule ip closed in udp dport 7949 drop";

    [LongFact]
    public async Task A_new_mesh_sends_nothing_in_clear_unless_a_setting_trusts_the_addresses()
    {
        await using NatLab nat = new(2, "--public");
        await nat.Lab.InitializeAsync();
        await Blank(nat, isRelease: false);
        _ = (await nat[1].Exec("nft", CloseWireGuard)).Output;

        string joined = await Found(nat);

        Assert.Matches(
            "paths: none yet to docker-node1\n.*allow UDP port 7949 in to docker-node1.*overlay.trusted-subnets",
            joined);
        await nat.StartServers();
        Assert.Empty(await Observe(nat));
        await Says(nat, "[no-path]");

        _ = (await nat[1].Exec("nft", "delete table ip closed")).Output;
        await nat.Talk(1, 2);
        await nat.CarriesLargePackets(1, 2);
        Assert.Equal(["replies"], await Observe(nat));
        await ClusterOracle.Agrees(nat.Lab.Hosts);
        Assert.Contains("encryption: traffic to docker-node2 is inside WireGuard", (await nat[1].MeshNet("doctor")).Output, StringComparison.Ordinal);

        await nat.Set(2, "overlay.trusted-subnets = [192.0.2.0/24]");
        await Uses(nat, isTunnelled: false);
        Assert.Equal(["replies", "clear", "vxlan"], await Observe(nat));

        await nat.Set(1, "overlay.encrypt-all-paths = on");
        await Uses(nat, isTunnelled: true);
        Assert.Equal(["replies"], await Observe(nat));
    }

    [LongFact]
    public async Task A_new_host_sends_nothing_but_to_the_other_host()
    {
        await using NatLab nat = new(2, "--public");
        await nat.Lab.InitializeAsync();
        _ = (await nat[1].Exec("nft", $$"""
            add table ip sent; add set ip sent peers { type ipv4_addr; flags dynamic; };
            add chain ip sent out { type filter hook output priority 0; };
            add rule ip sent out ip saddr {{nat[1].Address}} oifname != lo add @peers { ip daddr }
            """)).Output;

        await Blank(nat, isRelease: false);
        await Found(nat);
        await nat.StartServers();
        await nat.Talk(1, 2);

        string peers = (await nat[1].Exec("nft", "list set ip sent peers")).Output;
        Assert.True(peers.Contains($"elements = {{ {nat[2].Address} }}", StringComparison.Ordinal), peers);
    }

    [LongFact]
    public async Task An_upgrade_keeps_a_found_path_in_its_tunnel()
    {
        await using NatLab nat = new(2, "--public");
        await nat.Lab.InitializeAsync();
        await Release.Last.Install(nat.Lab);
        await Blank(nat, isRelease: true);
        await Found(nat);
        await nat.StartServers();
        await AddProvidersNetwork(nat);
        await Uses(nat, isTunnelled: true);

        foreach (int host in (int[])[1, 2])
        {
            await Upgrade(nat, host);
            await Uses(nat, isTunnelled: true);
            Assert.Equal(["replies"], await Observe(nat));
        }

        Assert.DoesNotContain("in clear", await nat[1].Status(), StringComparison.Ordinal);

        _ = (await nat[1].Exec("nft", CloseWireGuard)).Output;
        await nat.HasPath(1, 2, "none");
        Assert.Empty(await Observe(nat));
    }

    /// <summary>A second card on each server, whose frames pass the switch.</summary>
    private static async Task AddProvidersNetwork(NatLab nat)
    {
        await nat.Run("exec", "switch", "ip", "link", "add", "shared", "up", "type", "bridge");
        foreach (int host in (int[])[1, 2])
        {
            string card = $"shared{host} up master shared type veth peer name eth9 netns {nat.Lab.InitOf(host)}";
            await nat.Run("exec", "switch", "sh", "-ec", $"ip link add {card}");
            string setup = $"ip link set eth9 up; ip address add 100.64.{host}.7/16 dev eth9";
            await nat.Run("exec", host, "sh", "-ec", setup);
        }
    }

    private static async Task Blank(NatLab nat, bool isRelease)
    {
        foreach (LabHost host in nat.Lab.Hosts)
        {
            _ = (await host.MeshNet("reset", "--force")).Output;
            await Release.Start(nat.Lab, host, isRelease);
        }
    }

    /// <returns>What the join printed.</returns>
    private static async Task<string> Found(NatLab nat)
    {
        string line = (await nat[1].MeshNet("init")).Output;
        return (await nat[2].Exec(TimeSpan.FromMinutes(1), ["sh", "-ec", line])).Output;
    }

    private static async Task Upgrade(NatLab nat, int host)
    {
        await nat.Run("stop", host, LabHost.MeshNetDaemon);
        await Release.Start(nat.Lab, nat[host], isRelease: false);
    }

    private static Task<string> Says(NatLab nat, string code) => Eventually.Prints(
        $"status has {code}", () => nat[1].Exec("sh", "-c", "meshnet status || true"), status => status.Contains(code, StringComparison.Ordinal), NatLab.Timeout);

    private static async Task Uses(NatLab nat, bool isTunnelled)
    {
        await nat.Sees(1, 2, "on the other kind of path", row => row.Tunnelled == isTunnelled);
        await nat.Sees(2, 1, "on the other kind of path", row => row.Tunnelled == isTunnelled);
        await nat.Talk(1, 2);
    }

    private static async Task<string[]> Observe(NatLab nat) => await Wiretap.Observe(nat, "switch", 1, "c1", await nat.AddressOf(2));
}
