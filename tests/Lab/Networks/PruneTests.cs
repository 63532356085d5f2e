using System.Diagnostics;

namespace MeshNet.Lab.Tests;

/// <summary>A network that any host has a container for, running or not, outlives a prune or a removal on any host.</summary>
[BothShapes]
public sealed class PruneTests(DockerLab lab) : LabTest(lab)
{
    private static readonly string[] Kept = ["made", "ended", "crashing"];

    [Fact]
    public async Task A_prune_elsewhere_leaves_the_network_of_created_stopped_and_restarting_containers()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.63.0.0/24");
        await MakeContainersThatDoNotRun(restarts: 5);

        _ = (await Node3.Docker("network", "prune", "-f")).Output;
        Stopwatch clock = Stopwatch.StartNew();
        Assert.DoesNotContain("network-removal-refused", await Node3.Status(), StringComparison.Ordinal);
        await Eventually.Becomes("demo is back on node 3", Node3.Networks, networks => networks.Contains("demo"));
        Figures.Print($"prune elsewhere: the network is back in the engine that was pruned {Figures.Milliseconds(clock.Elapsed)} later");
        (await Node2.MeshNet("network", "rm", "demo")).Complains("made", "ended", "docker-node1");

        await TheyStart();
    }

    [Fact]
    public async Task A_prune_removes_an_idle_network_only_where_docker_created_it_and_if_no_other_host_has_used_it()
    {
        await CreateNetworkEverywhere("own");
        await CreateNetworkEverywhere("used");
        _ = (await Node1.MeshNet("network", "create", "shared")).Output;
        await Eventually.Becomes("shared is on node 2", Node2.Networks, networks => networks.Contains("shared"));

        _ = (await Node2.Docker("system", "prune", "-f")).Output;
        _ = (await Node2.Docker("run", "--rm", "--network", "used", "lab", "true")).Output;
        Assert.DoesNotContain("network-removal-refused", await Node2.Status(), StringComparison.Ordinal);

        _ = (await Node1.Docker("network", "prune", "-f")).Output;
        _ = (await Node1.Docker("run", "--rm", "--network", "shared", "lab", "true")).Output;
        await Eventually.Becomes(
            "only own is gone", Node2.Networks, networks => networks.ToHashSet().SetEquals(["shared", "used"]));
    }

    [Theory]
    [InlineData("dockerd")]
    [InlineData("meshnet")]
    public async Task A_prune_elsewhere_leaves_a_used_network_while_its_host_s_daemon_is_down(string daemon)
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.63.0.0/24");

        // A dockerd that is killed in the middle of a start leaves a shim behind, for which containerd refuses the container for ever. Its pause
        // between starts doubles from 100 ms, so the eighth is 12.8 s long.
        await MakeContainersThatDoNotRun(restarts: daemon == "dockerd" ? 8 : 5);

        _ = (await Lab.Script("stop", ["1", daemon, "KILL"])).Output;
        _ = (await Node3.Docker("network", "prune", "-f")).Output;
        _ = await Node2.Docker("network", "rm", "demo");
        await Task.WhenAll(new[] { Node2, Node3 }.Select(host =>
            Eventually.Becomes($"demo is back on {host.Name}", host.Networks, networks => networks.Contains("demo"))));
        _ = (await Lab.Script("start", ["1", daemon])).Output;

        await Eventually.Becomes("node 1 serves", () => Node1.Docker("ps"), result => result.Ok);
        await TheyStart();
        Figures.Print($"prune elsewhere while {daemon} of the host was down: {Kept.Length} of {Kept.Length} containers start");
    }

    [Fact]
    public async Task After_a_prune_on_their_own_host_containers_start_on_the_new_copy_with_all_they_had()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.63.0.0/24");
        await Node1.RunIdle("ended", "--network", "demo", "--ip", "10.63.0.77", "--network-alias", "shop");
        _ = (await Node1.Docker("stop", "-t", "0", "ended")).Output;
        string before = (await Node1.Docker("network", "inspect", "-f", "{{.Id}}", "demo")).Output;

        _ = (await Node1.Docker("network", "prune", "-f")).Output;
        _ = (await Node1.Docker("start", "ended")).Output;

        Assert.NotEqual(before, (await Node1.Docker("network", "inspect", "-f", "{{.Id}}", "demo")).Output);
        Assert.Equal("10.63.0.77", await Node1.AddressOf("ended", "demo"));
        await Node2.RunIdle("client", "--network", "demo");
        await Eventually.Prints("the alias is known", () => Node2.In("client", "dig", "+short", "shop"), text => text == "10.63.0.77");
        _ = (await Node2.In("client", "ping", "-c", "1", "-W", "2", "ended")).Output;
    }

    [Fact]
    public async Task Once_its_containers_are_removed_it_can_be_removed_on_any_host_at_once()
    {
        await CreateNetworkEverywhere("demo");
        _ = (await Node1.Docker("create", "--name", "made", "--network", "demo", "lab", "true")).Output;
        await Eventually.Becomes("node 2 knows of it", () => Node2.MeshNet("network", "rm", "demo"), result => result.Stderr.Contains("made"));

        _ = (await Node1.Docker("rm", "made")).Output;
        _ = (await Node2.Docker("network", "rm", "demo")).Output;
        await Task.WhenAll(Hosts.Select(host => Eventually.Becomes($"no demo on {host.Name}", host.Networks, networks => networks.Length == 0)));

        await CreateNetworkEverywhere("demo");
        await Node1.RunIdle("run", "--network", "demo");
        _ = (await Node1.Docker("stop", "-t", "0", "run")).Output;
        _ = (await Node1.Docker("rm", "run")).Output;
        _ = (await Node1.Docker("network", "rm", "demo")).Output;
        await Task.WhenAll(Hosts.Select(host => Eventually.Becomes($"no demo on {host.Name}", host.Networks, networks => networks.Length == 0)));
    }

    private async Task MakeContainersThatDoNotRun(int restarts)
    {
        _ = (await Node1.Docker("create", "--name", "made", "--network", "demo", "lab", "sleep", "100000")).Output;
        await Node1.RunIdle("ended", "--network", "demo");
        _ = (await Node1.Docker("stop", "-t", "0", "ended")).Output;
        _ = (await Node1.Docker(
            "run", "-d", "--name", "crashing", "--restart", "always", "--network", "demo", "lab", "sh", "-c",
            "test -e /fixed && exec sleep 100000; touch /tried; exit 1")).Output;
        await Eventually.Prints(
            "it restarts again and again, and pauses",
            () => Node1.Docker("inspect", "-f", "{{.State.Status}} {{.RestartCount}}", "crashing"),
            state => state.Split(' ') is ["restarting", var count] && int.Parse(count, CultureInfo.InvariantCulture) >= restarts,
            TimeSpan.FromMinutes(2));
    }

    /// <summary>The one that crashed does so for want of a file; with it, its next restart stays.</summary>
    private async Task TheyStart()
    {
        foreach (string name in new[] { "made", "ended" })
        {
            await Eventually.Becomes($"{name} starts", () => Node1.Docker("start", name), result => result.Ok);
        }

        string file = Path.GetTempFileName();
        _ = (await Node1.Docker("cp", file, "crashing:/fixed")).Output;
        File.Delete(file);
        await Eventually.Prints(
            "all run",
            () => Node1.Docker(["inspect", "-f", "{{.State.Status}}", .. Kept]),
            states => states.Split('\n').All(state => state.Trim() == "running"),
            TimeSpan.FromSeconds(90));
        await Node2.RunIdle("client", "--network", "demo");
        foreach (string name in Kept)
        {
            await Eventually.Prints($"{name} is reached", () => Node2.In("client", "ping", "-c", "1", "-W", "2", name), _ => true);
        }
    }
}
