namespace MeshNet.Lab.Tests;

/// <summary>Other programs' nftables, and user namespaces. Each test changes a host of its own for good.</summary>
[Trait("Category", "Lab")]
public sealed class ForeignRulesetTests : IAsyncLifetime
{
    private const string VirtualIp = "10.68.0.200";

    private readonly DockerLab _lab = DockerLab.Another(hosts: 1);

    private LabHost Host => _lab.Hosts[0];

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task Sets_of_a_newer_nft_disturb_neither_the_daemon_nor_its_commands()
    {
        await StartContainers();

        // From here on, nft is Debian 13's.
        _ = (await Host.Neighbour("start", "fail2ban")).Output;
        const string Pollute = """
            nft 'add table inet asleep { flags dormant; }'
            nft list tables | grep -E 'meshnet|asleep' | sed 's/^table \(.*\)/add set \1 junk { type ipv4_addr; }/' | nft -f -
            """;
        await Shell(Pollute);
        await Shell("nsenter -n -t $(docker inspect -f {{.State.Pid}} client) sh -ec \"$0\"", Pollute);
        await Works();

        await Daemon("stop", "meshnet");
        await Daemon("start", "meshnet");
        await Works();
        await Eventually.Prints(
            "the junk is gone",
            () => Host.Exec("nft", "list table inet meshnet_vxlan_7948"),
            table => !table.Contains("junk", StringComparison.Ordinal));
        await Host.RunIdle("late", "--network", "demo");
        await ReachesService("late");
        Assert.Matches("(ok|unsure) +firewall: packets from .* pass", (await Host.MeshNet("doctor")).Output);

        _ = (await Host.MeshNet("reset", "--force")).Output;
        Assert.DoesNotContain("meshnet", await Shell("nft list tables"), StringComparison.Ordinal);
        _ = (await Host.Neighbour("check")).Output;
    }

    [Fact]
    public async Task Containers_under_userns_remap_have_names_and_virtual_ips()
    {
        await Shell("docker save -o /tmp/image lab");
        await Daemon("stop", "dockerd");
        await Shell("""
            echo daemon:200000:65536 | tee /etc/subuid /etc/subgid
            echo '{"userns-remap": "daemon"}' >/etc/docker/daemon.json
            """);
        await Daemon("start", "dockerd");
        await Shell("docker load -i /tmp/image");
        await StartContainers();
        await Host.RunIdle("labelled", "--network", "none", "--label", "meshnet.network=demo");

        Assert.Matches("0 +200000", (await Host.In("client", "cat", "/proc/self/uid_map")).Output);
        await Works();
        await ReachesService("labelled");

        await Daemon("stop", "meshnet");
        await Eventually.Becomes(
            "Docker's resolver answers", () => Host.In("client", "ping", "-c", "1", "server"), ping => ping.Ok);
    }

    [Fact]
    public async Task A_daemon_in_a_user_namespace_names_that_cause_exactly_if_the_kernel_refuses_its_rules()
    {
        CommandResult payloadWrite = await Host.Exec("unshare", "-Urn", "nft", "table t { chain c { ip ttl set 1; }; }");
        string output = await Shell("unshare -Urnm sh -c \"$0\"", """
            for directory in /run/meshnet /run/docker/plugins /var/lib/meshnet; do mount -t tmpfs none $directory; done
            ip link set lo up
            meshnet node >/tmp/log 2>&1 &
            timeout 60 sh -c 'until grep -q "serves Docker" /tmp/log; do sleep 0.1; done'
            sed 's/^/log: /' /tmp/log
            for command in status doctor; do meshnet $command 2>&1 | sed "s/^/$command: /"; done
            kill $!
            wait
            """);

        Assert.Contains("serves Docker", output, StringComparison.Ordinal);
        IEnumerable<string> sources = output.Split('\n')
            .Where(line => line.Contains("runs in a user namespace", StringComparison.Ordinal))
            .Select(line => line.Split(':')[0]);
        Assert.Equal(payloadWrite.Ok ? [] : ["log", "status", "doctor"], sources.Distinct());
    }

    private async Task StartContainers()
    {
        _ = (await Host.CreateNetwork("demo", "--subnet", "10.68.0.0/24", "--aux-address", $"web={VirtualIp}")).Output;
        await Shell("docker run -d --name server --network demo --network-alias web lab httpd -f");
        await Host.RunIdle("client", "--network", "demo");
        await ReachesService("client");
    }

    private async Task Works()
    {
        await ReachesService("client");
        await Eventually.Prints(
            "the trace passes",
            () => Host.MeshNet("trace", "client", "web"),
            trace => trace.EndsWith("it works", StringComparison.Ordinal));
    }

    /// <summary>Docker's own resolver would answer with the server's address instead of the virtual IP.</summary>
    private Task<string> ReachesService(string container) => Eventually.Prints(
        $"{container} reaches the virtual IP by name",
        () => Host.In(container, "curl", "-s", "-m", "2", "-o", "/dev/null", "-w", "%{remote_ip}", "web"),
        address => address == VirtualIp);

    private async Task<string> Shell(params string[] script) => (await Host.Exec(["sh", "-ec", .. script])).Output;

    private async Task Daemon(string verb, string name) => _ = (await _lab.Script(verb, ["1", name])).Output;
}
