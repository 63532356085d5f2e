using System.Text.Json;

namespace MeshNet.Lab.Tests;

/// <summary>What the daemons notice by themselves.</summary>
public sealed class HealthTests(DockerLab lab) : LabTest(lab)
{
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(30);

    /// <summary>All faults at once, to share the waiting.</summary>
    [Fact]
    public async Task Dropped_packets_are_reported_on_every_kind_of_path_until_they_pass_again()
    {
        foreach ((string network, string[] options) in new (string, string[])[] { ("plain", []), ("secret", ["-o", "encrypted"]), ("fast", ["-o", "mode=direct"]) })
        {
            await CreateNetworkEverywhere(network, options);
            await Task.WhenAll(Node1.RunIdle($"{network}1", "--network", network, "--cap-add", "NET_ADMIN"), Node2.RunIdle($"{network}2", "--network", network));
        }

        string refused = await Refused();
        string peer = await Node2.AddressOf("plain2", "plain");
        _ = (await Node1.In("plain1", "ip", "address", "add", "198.51.100.7/32", "dev", "eth0")).Output;
        Assert.False((await Node1.In("plain1", "ping", "-c", "1", "-W", "1", "-I", "198.51.100.7", peer)).Ok);
        _ = (await Node2.Exec("nft", """
            add table inet shut; add chain inet shut in { type filter hook input priority 0; }; add rule inet shut in udp dport { 7948, 7949 } drop
            add table netdev shut; add chain netdev shut out { type filter hook egress device eth0 priority 0; }
            add rule netdev shut out ip saddr 10.0.0.0/8 drop
            """)).Output;
        try
        {
            await Shows(Node2, "direct-path-blocked", "port-blocked", "port-blocked");
            await Shows(Node1, "direct-path-blocked", "port-blocked", "port-blocked", "spoofed-frames-dropped");
            await Shows(Node3);
            CommandResult check = await Node1.MeshNet("status", "--check");
            Assert.Equal(1, check.ExitCode);
            Assert.Contains($"UDP 7948) are dropped from this host to {Node2.Name}", check.Stdout);
            Assert.Contains($"routed networks are dropped from {Node2.Name} to this host", check.Stdout);
            Assert.Contains("drops frames of container plain1 on network plain", check.Stdout);
            Assert.Contains(
                "meshnet_problems_by_code{code=\"port-blocked\",severity=\"critical\"} 2", (await Node2.Exec("curl", "--silent", "http://127.0.0.1:8558/metrics")).Output);
        }
        finally
        {
            _ = (await Node2.Exec("nft", "delete table inet shut; delete table netdev shut")).Output;
        }

        await Shows(Node2);
        await Shows(Node1, "spoofed-frames-dropped");
        Assert.True((await Node2.MeshNet("status", "--check")).Ok);
        Assert.Equal(refused, await Refused());
        _ = (await Node1.Docker("rm", "--force", "plain1")).Output;
        await Shows(Node1);
    }

    [Fact]
    public async Task A_crash_loop_is_a_problem_and_a_repeated_job_is_not()
    {
        await CreateNetworkEverywhere("yard");
        foreach ((string name, int code) in new[] { ("job", 0), ("worker", 3) })
        {
            string[] options = ["--detach", "--restart", "always", "--name", name, "--network", "yard"];
            _ = (await Node1.Docker(["run", .. options, "lab", "sh", "-c", $"sleep 1; exit {code}"])).Output;
        }

        await Shows(Node1, "container-crashing");
        string status = (await Node2.MeshNet("status", "--all")).Stdout;
        Assert.Contains("container worker keeps crashing, and has last exited with code 3", status);

        _ = (await Node1.Docker("stop", "worker")).Output;
        await Shows(Node1);

        // Docker lists a container that waits for its restart, so the oracle would expect an endpoint for it.
        _ = (await Node1.Docker("stop", "job")).Output;
    }

    [Fact]
    public async Task A_lost_replica_is_a_notice_a_lost_service_a_problem_and_a_stop_neither()
    {
        const string Server = "until [ -e /crash ]; do sleep 0.2; done; rm /crash; exit 3";
        await CreateNetworkEverywhere("yard");
        foreach ((LabHost host, string name, string service) in
            new[] { (Node1, "web1", "web"), (Node2, "web2", "web"), (Node1, "db1", "db"), (Node1, "mail1", "mail") })
        {
            string[] options = ["--name", name, "--network", "yard", "--label", $"meshnet.service={service}"];
            _ = (await host.Docker(["run", "--detach", .. options, "lab", "sh", "-c", Server])).Output;
        }

        await Eventually.Prints("all are listed", () => Node3.MeshNet("service", "ls"), text => text.Contains("2/2"));
        _ = (await Node1.Docker("kill", "mail1")).Output;
        await Task.WhenAll(Node1.In("web1", "touch", "/crash"), Node1.In("db1", "touch", "/crash"));

        await Shows(Node3, "service-failed");
        await Eventually.Becomes("it notes the replica", Node3.Status, text => text.Contains("has lost"));
        string status = await Node3.Status();
        Assert.Contains($"service db in network yard has no healthy container: db1 on {Node1.Name} has exited", status);
        Assert.Contains("service web has lost containers, and has 1 ready", status);
        Assert.DoesNotContain("mail", status);
        Assert.Contains("failed: db: db1", (await Node3.MeshNet("service", "ls")).Output);

        _ = (await Node2.Docker("kill", "web2")).Output;
        _ = (await Node1.Docker("start", "db1")).Output;
        await Shows(Node3);
        string services = (await Node3.MeshNet("service", "ls")).Output;
        Assert.DoesNotContain("failed", services);
    }

    private static async Task Shows(LabHost host, params string[] codes) => await Eventually.Becomes(
        $"{host.Name} shows {string.Join(' ', codes)}",
        async () =>
        {
            using JsonDocument status = JsonDocument.Parse(await host.AskMesh("status"));
            IEnumerable<string?> shown = status.RootElement.GetProperty("ProblemDetails").EnumerateArray().Select(problem => problem.GetProperty("Code").GetString());
            return string.Join(' ', shown.Order(StringComparer.Ordinal));
        },
        shown => shown == string.Join(' ', codes),
        Bound);

    /// <summary>The counters of the host whose containers behave, which probes must not raise.</summary>
    private async Task<string> Refused()
    {
        using JsonDocument status = JsonDocument.Parse(await Node2.AskMesh("status"));
        return string.Join(' ', status.RootElement.GetProperty("Counters").EnumerateObject().Where(counter => counter.Name.Contains("refused", StringComparison.Ordinal)));
    }
}
