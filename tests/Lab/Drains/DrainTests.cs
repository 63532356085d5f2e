namespace MeshNet.Lab.Tests;

/// <summary>Two hosts have a replica of <c>web</c>, and the third has its client.</summary>
public sealed class DrainTests(DockerLab lab) : LabTest(lab)
{
    private Clients Clients => field ??= new(Node3);

    [Fact]
    public async Task A_drained_host_gets_only_the_requests_that_no_other_can_serve()
    {
        await Prepare();
        await Node1.RunIdle("single", "--network", "demo");
        await Clients.Start("web1", "web2");

        string drained = (await Node3.MeshNet("node", "drain", Node1.Name)).Output;

        Assert.Contains("for lack of another container: single\n", drained, StringComparison.Ordinal);
        Assert.Equal(["web1", "web2"], (await Clients.Stop()).Order());
        await Clients.Get("web2");
        Assert.Equal("web2", (await Node1.Exec("curl", "-fsS", $"{Node1.Address}:8100/v")).Output);
        Assert.Equal(["500", "200"], await Task.WhenAll(Ready(Node1), Ready(Node2)));
        Assert.Matches($"{Node1.Name} +drained", (await Node2.MeshNet("node", "ls")).Output);
        Assert.EndsWith($"drained: web: web1 on {Node1.Name}", (await Node2.MeshNet("service", "ls")).Output);

        _ = (await Node2.Docker("stop", "web2")).Output;
        await Clients.Get("web1");

        _ = (await Node2.Docker("start", "web2")).Output;
        await Clients.Get("web2");
        Assert.Equal($"resumed {Node1.Name}", (await Node1.MeshNet("node", "resume")).Output);
        await Clients.Get("web1", "web2");
        Assert.Equal("200", await Ready(Node1));
    }

    [LongFact]
    public async Task A_drain_waits_for_open_connections_and_outlasts_a_boot()
    {
        await Prepare();
        _ = (await Node3.Docker("exec", "-d", "client", "sh", "-c", "sleep 50 | nc web1 80")).Output;
        _ = (await Node3.Docker("exec", "-d", "client", "sh", "-c", $"sleep 50 | nc {Node3.Address} 8100")).Output;

        (await Node1.MeshNet("node", "drain", "--timeout", "8s")).Complains("to web1", "after 8 s", "node resume");
        (await Node3.MeshNet("node", "drain", "--timeout", "8s")).Complains("through this host's ingress ports");
        _ = (await Node3.MeshNet("node", "resume")).Output;

        await Boot(1);
        await Eventually.Prints("web1 is back", () => Node3.In("client", "curl", "-fsm1", "web1/v"), _ => true);
        await Clients.Get("web2");
        Assert.Equal("500", await Ready(Node1));
        _ = (await Node1.MeshNet("node", "resume")).Output;
        await Clients.Get("web1", "web2");
    }

    [Fact]
    public async Task Wait_and_drain_replace_a_plain_container_without_a_loss()
    {
        await CreateNetworkEverywhere("demo");
        await Task.WhenAll(Node3.RunIdle("client", "--network", "demo"), Run(Node1, "web1"));
        await Clients.Get("web1");
        (await Node1.MeshNet("service", "drain", "web1")).Complains("start another container before you stop web1");
        Assert.Equal("resumed web1", (await Node1.MeshNet("service", "resume", "web1")).Output);
        await Clients.Start("web1");

        await Run(Node2, "web2", "sleep 2");
        string waited = (await Node2.MeshNet("service", "wait", "web2")).Output;
        Assert.EndsWith("web2 listens, and has no HEALTHCHECK", waited, StringComparison.Ordinal);
        _ = (await Node1.MeshNet("service", "drain", "web1")).Output;
        _ = (await Node1.Docker("stop", "web1")).Output;

        Assert.Equal(["web1", "web2"], await Clients.Stop());
        _ = (await Node1.Docker("start", "web1")).Output;
        await Clients.Get("web1", "web2");
    }

    [LongFact]
    public async Task After_a_power_cut_new_connections_reach_the_other_replica()
    {
        await Prepare();
        const string Burst = """
            for n in $(seq 40); do curl -fsS --noproxy '*' -m 40 "http://$0/v" 2>&1 & sleep 0.05; done; wait
            """;
        _ = (await Lab.Script("crash", ["1"])).Output;

        CommandResult[] answers = await Task.WhenAll(
            Node3.In("client", "sh", "-c", Burst, "web"),
            Node3.In("client", "sh", "-c", Burst, $"{Node3.Address}:8100"),
            Lab.Router("sh", "-c", Burst, $"{Node3.Address}:8100"));

        _ = (await Lab.Script("boot", ["1"])).Output;
        Assert.All(answers, way => Assert.Equal(Enumerable.Repeat("web2", 40), way.Lines));
        await Clients.Get("web1", "web2");
    }

    private static async Task<string> Ready(LabHost host) =>
        (await host.Exec("curl", "-so/dev/null", "-w", "%{http_code}", "127.0.0.1:8558/ready")).Output;

    private static async Task Run(LabHost host, string name, string before = "true") => _ = (await host.Docker(
        "run", "-d", "--name", name, "--network", "demo", "--restart", "unless-stopped", "--stop-signal", "KILL",
        "-l", "meshnet.vip=web", "-l", "meshnet.ingress=8100:80",
        "lab", "sh", "-c", $"echo {name} >/tmp/v; {before}; exec httpd -f -h /tmp")).Output;

    private async Task Prepare()
    {
        await CreateNetworkEverywhere("demo");
        await Task.WhenAll(Node3.RunIdle("client", "--network", "demo"), Run(Node1, "web1"), Run(Node2, "web2"));
        await Clients.Get("web1", "web2");
    }

    private async Task Boot(int host)
    {
        _ = (await Lab.Script("crash", [$"{host}"])).Output;
        _ = (await Lab.Script("boot", [$"{host}"])).Output;
    }
}
