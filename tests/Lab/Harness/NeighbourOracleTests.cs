using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests;

/// <summary>The crowded lab itself, without MeshNet.</summary>
[Trait("Category", "Lab")]
public sealed class NeighbourOracleTests : IAsyncLifetime
{
    private readonly DockerLab _lab = DockerLab.Another(hosts: 1, "--crowded", "--no-meshnet");

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task Neighbours_survive_a_boot_and_the_oracle_names_each_one_that_is_disturbed()
    {
        _ = (await _lab.Script("crash", ["1"])).Output;
        _ = (await _lab.Script("boot", ["--bare", "1"])).Output;
        await NeighbourOracle.Agrees(_lab.Hosts);

        _ = (await _lab.Hosts[0].Exec("sh", "-ec", """
            nft flush ruleset
            sysctl -q -w net.ipv4.conf.eth0.rp_filter=2
            ip rule add priority 2 lookup main
            ip rule add priority 1 to 192.168.205.1 lookup 51820
            """)).Output;

        Assert.Matches(
            "(?s)rp-filter: .*fail2ban: packets.*blocklist: packets.*vpn: the internet.*vpn: .*its LAN.*tailscale: ",
            Assert.Single(await NeighbourOracle.Differences(_lab.Hosts)));
    }
}
