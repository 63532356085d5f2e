namespace MeshNet.Lab.Tests;

/// <summary>Containers that let in only some: by their network's icc=false, and by a label.</summary>
[BothShapes]
public sealed class PolicyTests(DockerLab lab) : LabTest(lab)
{
    [Fact]
    public async Task On_a_closed_network_only_what_a_container_allows_comes_in()
    {
        await CreateNetworkEverywhere("demo", "-o", "icc=false");
        await Serve(Node1, "db", "--network", "demo", "-p", "8432:5432", "--label", "meshnet.allow=from:shop 5432");
        await Serve(Node2, "web1", "--network", "demo", "--network-alias", "shop");
        await Serve(Node1, "web2", "--network", "none", "--label", "meshnet.network=demo", "--label", "meshnet.service=shop");
        await Serve(Node3, "other", "--network", "demo");

        await LetsIn(Node2, "web1", "db", 5432);
        await LetsIn(Node1, "web2", "db", 5432);
        await Refuses(Node2, "web1", "db", 80);
        await Refuses(Node3, "other", "db", 5432);
        await Refuses(Node1, "db", "other", 80);
        Assert.Equal(1, (await Node3.In("other", "ping", "-c", "1", "-W", "1", "db")).ExitCode);

        // The way out, the way in by a published port, and names are as on any network.
        await FirstPingLeaves(Node1, "db");
        _ = (await Lab.Outside("curl", "-s", "-m", "5", "-o", "/dev/null", $"http://{Node1.Address}:8432/")).Output;

        string refused = (await Node2.MeshNet("policy", "ls", "--all")).Output;
        Assert.Contains("tcp/5432 from other (", refused, StringComparison.Ordinal);
        Assert.Contains("tcp/80 from web1 (", refused, StringComparison.Ordinal);
        Assert.Contains("has the label meshnet.allow with 'from:shop tcp/5432'", (await Node3.MeshNet("policy", "explain", "web1", "db", "5432")).Output, StringComparison.Ordinal);
        CommandResult explained = await Node2.MeshNet("policy", "explain", "other", "db", "5432");
        Assert.Equal(1, explained.ExitCode);
        Assert.Contains("--label 'meshnet.allow=from:shop tcp/5432, from:other tcp/5432'", explained.Stderr, StringComparison.Ordinal);
        (await Node2.MeshNet("policy", "explain", "web1", "db", "80")).Complains("from:shop tcp/80'");
        (await Node2.MeshNet("policy", "explain", "shop", "db", "80/tcp")).Complains("2 of 2 matching pairs");
        CommandResult traced = await Node3.MeshNet("trace", "other", "db");
        Assert.Contains("db denies pings from other", traced.Stderr, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_container_with_a_label_is_closed_on_an_open_network_also_while_its_daemon_is_away()
    {
        await CreateNetworkEverywhere("demo");
        await Serve(Node1, "db", "--network", "demo", "--label", "meshnet.allow=from:web, from:ohter");
        await Serve(Node2, "web", "--network", "demo");
        await Serve(Node3, "other", "--network", "demo");
        await Eventually.Prints("db is closed to other", () => Node3.MeshNet("policy", "ls", "--all"), text => text.Contains("from:web", StringComparison.Ordinal));
        await Eventually.Prints(
            "the mistyped sender is named",
            () => Node3.Exec("sh", "-c", "! meshnet policy explain other db 80 2>&1"),
            text => text.Contains("(not on the network now: ohter)", StringComparison.Ordinal));

        string address = await Node1.AddressOf("db", "demo");
        string other = await Node3.AddressOf("other", "demo");
        _ = (await Lab.Script("stop", ["1", LabHost.MeshNetDaemon])).Output;
        await LetsIn(Node2, "web", address, 80);
        await LetsIn(Node1, "db", other, 80);
        await Refuses(Node3, "other", address, 80);
        _ = (await Lab.Script("start", ["1", LabHost.MeshNetDaemon])).Output;
        await Refuses(Node3, "other", "db", 80);
    }

    private async Task FirstPingLeaves(LabHost host, string container)
    {
        (TimeSpan from, DateTime at) = (KernelDrops.Now, DateTime.UtcNow);
        CommandResult ping = await host.In(container, "ping", "-c", "1", "-W", "5", "203.0.113.10");
        if (!ping.Ok)
        {
            Assert.Fail($"the egress ping of {at:HH:mm:ss.fff} UTC was lost: {ping}\n{await KernelDrops.Between(from, KernelDrops.Now)}\n"
                + $"neighbours of {host.Name}:\n{(await host.Exec("ip", "neighbour")).Stdout}the router's links:\n{(await Lab.Router("ip", "-brief", "link")).Stdout}");
        }
    }

    /// <summary>Listens on both ports that the tests try.</summary>
    private static async Task Serve(LabHost host, string name, params string[] options) =>
        _ = (await host.Docker(["run", "-d", "--name", name, .. options, "lab", "sh", "-c", "httpd -p 80; exec httpd -f -p 5432"])).Output;

    /// <summary>The news of who is called what may still be on its way.</summary>
    private static async Task LetsIn(LabHost host, string from, string to, int port) =>
        await Eventually.Prints($"{from} connects to {to}", () => Connect(host, from, to, port), said => said == "yes");

    private static async Task Refuses(LabHost host, string from, string to, int port) =>
        Assert.Equal("no", (await Connect(host, from, to, port)).Output);

    private static Task<CommandResult> Connect(LabHost host, string from, string to, int port) =>
        host.In(from, "sh", "-c", $"nc -w 1 {to} {port} < /dev/null && echo yes || echo no");
}
