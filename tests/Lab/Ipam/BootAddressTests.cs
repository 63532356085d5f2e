namespace MeshNet.Lab.Tests;

/// <summary>dockerd starts all containers at once after a boot, and does not say for which it asks.</summary>
public sealed class BootAddressTests(DockerLab lab) : LabTest(lab)
{
    private static readonly string[] Always = ["--restart", "always", "--stop-timeout", "0"];

    [Fact]
    public async Task A_prune_straight_after_a_boot_finds_every_container_running_at_a_former_address()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.73.0.0/24");
        await CreateNetworkEverywhere("own", "--subnet", "10.74.0.0/24");
        string[] idle = ["lab", "sh", "-c", "ip route get 239.1.2.3 | head -1; exec sleep 1000"];
        _ = (await Node2.Docker(["run", "-d", "--name", "alone", "--network", "own", .. Always, .. idle])).Output;
        for (int number = 1; number <= 3; number++)
        {
            await Node2.RunIdle($"loose{number}", ["--network", "demo", .. Always]);
            await Node2.RunIdle($"fixed{number}", ["--network", "demo", "--ip", $"10.73.0.25{number}", .. Always]);
        }

        Dictionary<string, string> before = await Addresses();
        _ = (await Lab.Script("crash", ["2"])).Output;
        int logged = Node2.Log.Length;
        _ = (await Lab.Script("boot", ["2"], TimeSpan.FromMinutes(2))).Output;
        _ = (await Node2.Docker("container", "prune", "-f")).Output;
        Dictionary<string, string> after = await Addresses();

        Assert.DoesNotMatch("WARNING.*docker.sock", Node2.Log[logged..]);
        Assert.Equal(before.Values.Order(), after.Values.Order());
        Assert.All(before.Where(one => Node2.NamesContainers || !one.Key.StartsWith("loose", StringComparison.Ordinal)),
            one => Assert.Equal(one.Value, after[one.Key]));

        // A program joins a multicast group on the interface that the route has at its start.
        string routes = await Eventually.Prints(
            "it has started twice", () => Node2.Docker("logs", "alone"), log => log.Split('\n').Length == 2);
        Assert.All(routes.Split('\n'), route => Assert.Contains("dev eth0", route, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Policies_hold_while_docker_is_still_starting_its_containers()
    {
        // The runtime of one container waits for a file, and Docker's API with it.
        const string SlowRuntime = """
            cat >/etc/docker/slow <<'END'
            #!/bin/sh
            case "$*" in *" create "*) while [ -e /etc/docker/wait ]; do sleep 0.2; done ;; esac
            exec runc "$@"
            END
            chmod +x /etc/docker/slow
            echo '{"runtimes": {"slow": {"path": "/etc/docker/slow"}}}' >/etc/docker/daemon.json
            kill -HUP $(cat /run/lab/dockerd.pid)
            """;
        await CreateNetworkEverywhere("demo", "--subnet", "10.73.0.0/24");
        _ = (await Node2.Exec("sh", "-ec", SlowRuntime)).Output;
        string[] slow = ["run", "-d", "--runtime", "slow", .. Always, "lab", "sleep", "1000"];
        await Eventually.Prints("the runtime is known", () => Node2.Docker(slow), _ => true);
        await Node1.RunIdle("api", "--network", "demo");
        await Node1.RunIdle("other", "--network", "demo");
        string[] policy = ["--label", "meshnet.allow=from:api"];
        await Node2.RunIdle("db", ["--network", "demo", "--ip", "10.73.0.200", .. policy, .. Always]);
        await Node2.RunIdle("open", ["--network", "demo", "--ip", "10.73.0.201", .. Always]);

        _ = (await Node2.Exec("touch", "/etc/docker/wait")).Output;
        _ = (await Lab.Script("crash", ["2"])).Output;
        Task<CommandResult> boot = Lab.Script("boot", ["2"], TimeSpan.FromMinutes(2));
        try
        {
            TimeSpan timeout = TimeSpan.FromMinutes(1);
            await Eventually.Prints("api is admitted", () => Ping(Node1, "api", "10.73.0.200"), _ => true, timeout);
            await Eventually.Prints("open admits all", () => Ping(Node1, "other", "10.73.0.201"), _ => true, timeout);
            Assert.False((await Ping(Node1, "other", "10.73.0.200")).Ok);
            Assert.False(boot.IsCompleted);
        }
        finally
        {
            _ = (await Node2.Exec("sh", "-ec", "rm /etc/docker/wait; echo {} >/etc/docker/daemon.json")).Output;
            _ = (await boot).Output;
        }
    }

    [Fact]
    public async Task A_failed_start_is_repeated_with_all_that_depend_on_it_under_one_notice()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.73.0.0/24");
        await Node2.RunIdle("app", ["--ipc", "shareable", .. Always]);
        _ = (await Node2.Docker("network", "connect", "--ip", "10.73.0.9", "demo", "app")).Output;
        await Node2.RunIdle("net", ["--network", "container:app", .. Always]);
        await Node2.RunIdle("ipc", ["--ipc", "container:app", .. Always]);
        await Node2.RunIdle("link", ["--link", "app", .. Always]);
        await Node2.RunIdle("indirect", ["--pid", "container:link", .. Always]);

        _ = (await Lab.Script("stop", ["2", LabHost.DockerDaemon])).Output;
        await Node1.RunIdle("rival", "--network", "demo", "--ip", "10.73.0.9");
        _ = (await Lab.Script("start", ["2", LabHost.DockerDaemon])).Output;
        (string[] notices, _) = await Eventually.Becomes("there is a notice", Notices, lines => lines.Length > 0);
        Assert.Contains("container app ", Assert.Single(notices), StringComparison.Ordinal);

        _ = (await Node1.Docker("rm", "-f", "rival")).Output;
        await Eventually.Becomes(
            "all run", () => Node2.Docker("ps", "-q"), running => running.Lines.Length == 5, TimeSpan.FromSeconds(45));
        Assert.Empty(await Notices());

        async Task<string[]> Notices() =>
            [.. (await Node2.MeshNet("status")).Lines.Where(line => line.Contains("revived", StringComparison.Ordinal))];
    }

    [Fact]
    public async Task A_container_that_replaces_one_of_its_name_has_its_address_but_not_its_rights()
    {
        await CreateNetworkEverywhere("demo");
        await Node1.RunIdle("api", "--network", "demo", "--label", "meshnet.service=trusted");
        await Node2.RunIdle("client", "--network", "demo");
        await Node2.RunIdle("db", "--network", "demo", "--label", "meshnet.allow=from:trusted");
        string address = await Node1.AddressOf("api", "demo");
        await Eventually.Becomes("api is admitted", () => Ping(Node1, "api", "db"), result => result.Ok);
        _ = (await Ping(Node2, "client", address)).Output;

        _ = (await Node1.Docker("rm", "-f", "api")).Output;
        await Node1.RunIdle("other", "--network", "demo");
        await Node1.RunIdle("api", "--network", "demo");

        Assert.Equal(address, await Node1.AddressOf("api", "demo"));
        _ = (await Ping(Node2, "client", address)).Output;
        Assert.False((await Ping(Node1, "api", "db")).Ok);
    }

    private static Task<CommandResult> Ping(LabHost host, string from, string to) =>
        host.In(from, "ping", "-c1", "-W2", to);

    /// <summary>Of the containers that run, by name.</summary>
    private async Task<Dictionary<string, string>> Addresses()
    {
        const string Format = "{{range .Containers}}{{println .Name .IPv4Address}}{{end}}";
        string[] running = (await Node2.Docker("ps", "--format", "{{.Names}}")).Lines;
        return (await Node2.Docker("network", "inspect", "-f", Format, "demo", "own")).Lines
            .Select(line => line.Split(' ')).Where(words => running.Contains(words[0])).ToDictionary(words => words[0], words => words[1]);
    }
}
