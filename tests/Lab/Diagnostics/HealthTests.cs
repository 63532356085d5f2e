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
