namespace MeshNet.Lab.Tests;

/// <summary>Hosts whose firewall is flushed, or not Docker's at all. Each test has a host of its own.</summary>
[Trait("Category", "Lab")]
public sealed class FirewallTests : IAsyncLifetime
{
    private const string Serve = "echo hi >/tmp/index.html; exec httpd -f -h /tmp";
    private const string RestartDocker = "Docker's firewall rules are missing";

    private static readonly TimeSpan s_promised = TimeSpan.FromSeconds(30);

    private readonly DockerLab _lab = DockerLab.Another(hosts: 1);

    private LabHost Host => _lab.Hosts[0];

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public Task After_a_flush_our_rules_return_and_dockers_are_named() => Flush("nft flush ruleset");

    [LongFact]
    public async Task Our_rules_return_after_a_flush_of_one_iptables_table()
    {
        await Flush("iptables -F");
        await _lab.Clear();
        await Flush("iptables -t nat -F");
    }

    [LongFact]
    public async Task Without_dockers_rules_eth1_bypasses_no_network_and_the_missing_nat_is_named()
    {
        await RestartEngine("""echo '{"iptables": false}' >/etc/docker/daemon.json; nft flush ruleset""");
        await StartContainers();
        _ = (await Host.CreateNetwork("other")).Output;
        await Host.RunIdle("stranger", "--network", "other");
        await Host.RunIdle("bridged");
        string eth1 = (await Host.In("plugged", "sh", "-c", "ip -4 -o address show eth1 | awk '{print $4}' | cut -d / -f 1")).Output;
        string status = await Eventually.Prints("the problem shows", () => Host.MeshNet("status"), said => said.Contains("not masqueraded", StringComparison.Ordinal), s_promised);
        Assert.DoesNotContain(RestartDocker, status, StringComparison.Ordinal);

        Assert.Equal("hi", (await Host.Exec("curl", "-sS", "-m", "5", eth1)).Output);
        foreach (string client in new[] { "stranger", "labelled", "bridged" })
        {
            Assert.False((await Host.In(client, "curl", "-s", "-m", "1", eth1)).Ok, $"{client} reaches eth1");
            Assert.Equal("hi", (await Host.In(client, "curl", "-sS", "-m", "5", $"{Host.Address}:8080")).Output);
        }

        string doctor = (await Host.MeshNet("doctor")).Stdout;
        _ = (await Host.Exec("sh", "-ec", doctor.Split('\n').Single(line => line.Contains("MASQUERADE", StringComparison.Ordinal)).Split("fix: ")[1])).Output;
        Assert.Equal(Host.Address, await AddressSeenOutside("plugged"));
        await IsHealthy();
    }

    private async Task Flush(string flush)
    {
        await StartContainers();
        await IsHealthy();

        DateTime start = DateTime.UtcNow;
        _ = (await Host.Exec("sh", "-ec", flush)).Output;

        await Eventually.Prints("the problem shows", () => Host.MeshNet("status"), said => said.Contains(RestartDocker, StringComparison.Ordinal), s_promised);
        Assert.Equal("hi", (await _lab.Outside("curl", "-sS", "-m", "5", $"{Host.Address}:8081")).Output);
        Assert.Equal(Host.Address, await AddressSeenOutside("labelled"));
        string doctor = (await Host.MeshNet("doctor")).Stdout;
        Assert.True(doctor.Contains($"WRONG   firewall: {RestartDocker}", StringComparison.Ordinal), doctor);
        bool isCalledRepaired = (await Host.RepairsSince(start)).Contains("docker_gwbridge: ", StringComparison.Ordinal);
        Assert.True(!isCalledRepaired || await AddressSeenOutside("plugged") == Host.Address);

        await RestartEngine(":");
        await Eventually.Becomes("egress is back", () => AddressSeenOutside("plugged"), address => address == Host.Address, s_promised);
        await IsHealthy();
    }

    private async Task StartContainers()
    {
        _ = (await Host.CreateNetwork("demo")).Output;
        string[] always = ["run", "-d", "--restart", "always", "--stop-signal", "KILL"];
        _ = (await Host.Docker([.. always, "--name", "plugged", "--network", "demo", "-p", "8080:80", "lab", "sh", "-c", Serve])).Output;
        _ = (await Host.Docker([.. always, "--name", "labelled", "--network", "none", "--label", "meshnet.network=demo", "-p", "8081:80", "lab", "sh", "-c", Serve])).Output;
        await Eventually.Prints("the port answers", () => _lab.Outside("curl", "-sS", "-m", "2", $"{Host.Address}:8081"), page => page == "hi");
    }

    private async Task IsHealthy() => await Eventually.Prints(
        "the doctor's packets pass", () => Host.MeshNet("doctor"), said => said.Contains("from docker_gwbridge and mn_gwbridge pass", StringComparison.Ordinal), s_promised);

    private async Task<string> AddressSeenOutside(string container) => (await Host.In(container, "curl", "-s", "-m", "2", "203.0.113.10/cgi-bin/address")).Stdout.Trim();

    private async Task RestartEngine(string meanwhile)
    {
        _ = (await _lab.Script("stop", ["1", LabHost.DockerDaemon])).Output;
        _ = (await Host.Exec("sh", "-ec", meanwhile)).Output;
        _ = (await _lab.Script("start", ["1", LabHost.DockerDaemon])).Output;
    }
}
