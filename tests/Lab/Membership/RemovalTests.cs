using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests;

/// <summary>Hosts that are gone for good, on a lab of its own: removed, waited for, asserted off, and back.</summary>
[Trait("Category", "Lab")]
public sealed class RemovalTests : IAsyncLifetime
{
    private static readonly TimeSpan Booting = TimeSpan.FromMinutes(2);

    private readonly DockerLab _lab = DockerLab.Another(hosts: 3);

    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);

    private LabHost Node1 => _lab.Hosts[0];

    private LabHost Node2 => _lab.Hosts[1];

    private LabHost Node3 => _lab.Hosts[2];

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [LongFact]
    public async Task A_crashed_hosts_addresses_are_used_again_once_it_is_asserted_off_and_it_comes_back_as_a_new_host()
    {
        // The last host makes the network, so that all of its addresses are that host's at first.
        _ = (await Node3.CreateNetwork("small", "--subnet", "10.65.0.0/29")).Output;
        await Node3.RunIdle("lost", "--network", "small", "--restart", "always");
        await Eventually.Prints("three voters", () => Node1.MeshNet("node", "ls"), text => text.Contains("3 voters", StringComparison.Ordinal));
        (await Node1.MeshNet("node", "rm", "docker-node3", "--assert-off")).Complains("is reachable, so it is not off");
        _ = (await _lab.Script("crash", ["3"])).Output;

        Assert.Contains("withdrawal of docker-node3", (await Node1.MeshNet("node", "rm", "docker-node3")).Output);
        Assert.Contains("withdrawal of docker-node3", (await Node2.MeshNet("node", "ls")).Output);
        Assert.Contains("withdrawal of docker-node3", await Node2.Status());
        Assert.DoesNotContain("lost", (await Node2.MeshNet("endpoint", "ls")).Output);
        string[] doctor = (await Node2.MeshNet("doctor")).Stdout.Split('\n');
        Assert.Contains(doctor, line => line.Contains("docker-node1 with packets", StringComparison.Ordinal));
        Assert.All(doctor.Where(line => line.Contains("docker-node3", StringComparison.Ordinal)), line => Assert.Contains("withdrawal of docker-node3", line));

        Assert.Contains("has taken over", (await Node2.MeshNet("node", "rm", "docker-node3", "--assert-off")).Output);
        foreach (LabHost host in new[] { Node1, Node2 })
        {
            _ = (await host.Docker("network", "prune", "-f")).Output;
            Assert.Matches("small .* docker-node3", (await host.MeshNet("network", "ls")).Output);
        }

        for (int i = 0; i < 5; i++)
        {
            await _lab.Hosts[i % 2].RunIdle($"c{i}", "--network", "small");
        }

        string[] addresses = await Task.WhenAll(Enumerable.Range(0, 5).Select(i => _lab.Hosts[i % 2].AddressOf($"c{i}", "small")));
        Assert.Equal(5, addresses.Distinct().Count());

        _ = (await _lab.Script("boot", ["3"], Booting)).Output;
        await Eventually.Prints("node 3 says that it was removed", () => Node3.MeshNet("status"),
            text => text.Contains("was removed from the mesh", StringComparison.Ordinal));
        Assert.Matches("docker-node3 +removed", (await Node3.MeshNet("node", "ls")).Output);
        (await Node3.MeshNet("network", "create", "refused")).Complains("was removed from the mesh", "meshnet join");
        string diagnosis = (await Node3.MeshNet("doctor")).Stdout;
        Assert.Contains("was removed from the mesh", diagnosis);
        Assert.DoesNotContain("paths:", diagnosis);

        _ = (await Node3.Join()).Output;
        await Eventually.Prints("node 3 is a voter again", () => Node1.MeshNet("node", "ls"), text => text.Contains("3 voters", StringComparison.Ordinal));
        Assert.Contains("small", (await Node3.MeshNet("network", "ls")).Output);
    }

    [LongFact]
    public async Task A_host_that_was_reset_and_joins_without_replace_is_told_how_to_remove_its_former_identity()
    {
        await Eventually.Prints("three voters", () => Node1.MeshNet("node", "ls"), text => text.Contains("3 voters"));
        _ = (await Node1.CreateNetwork("shared")).Output;
        await Node1.RunIdle("stayed", "--network", "shared");
        await Eventually.Becomes("node 3 has the network", Node3.Networks, networks => networks.Length == 1);
        await Node3.RunIdle("lost", "--network", "shared");
        await ClusterOracle.Agrees(_lab.Hosts);
        _ = (await Node3.MeshNet("reset", "--force")).Output;
        _ = (await _lab.Script("start", ["3", LabHost.MeshNetDaemon])).Output;
        _ = (await Node3.Docker("rm", "-f", "lost")).Output;
        await Eventually.Becomes("node 3 is missed", Node1.Status, text => text.Contains("is unreachable"), Soon);
        Assert.Contains("fix: Create a mesh or join one", (await Node3.MeshNet("doctor")).Stdout);
        string joined = (await Node3.Join()).Output;
        Assert.Contains("meshnet node rm", joined);
        Assert.DoesNotMatch("paths: .*docker-node3", joined);

        string command = "";
        foreach (LabHost host in (LabHost[])[Node1, Node3])
        {
            (string status, _) =
                await Eventually.Becomes("advice", host.Status, text => text.Contains("If it was reset"), Soon);
            command = status.Split('\'').First(part => part.StartsWith("meshnet node rm", StringComparison.Ordinal));
            string doctor = (await host.MeshNet("doctor")).Stdout;
            Assert.Matches($"fix: .*{command}", doctor);
            Assert.DoesNotContain("a firewall drops", doctor);
        }

        // Status lists the former identity's containers first, so they need the same advice.
        (string before, _) =
            await Eventually.Becomes("a lost endpoint", Node1.Status, text => text.Contains("endpoint lost"), Soon);
        Assert.Matches($"endpoint lost.*'{command}'", before);

        _ = (await Node3.Exec(Booting, command.Split(' '))).Output;
        await Eventually.Becomes("a whole mesh", Node1.Status, text => text.Contains("3 alive of 3"), Soon);
        await Eventually.Becomes("no lost endpoint", Node1.Status, text => !text.Contains("endpoint lost"), Soon);
    }

    [LongFact]
    public async Task A_rejoin_is_finished_after_its_terminal_has_hung_up()
    {
        const string Id = "meshnet status --json | jq -r .NodeId";
        await Eventually.Prints("three voters", () => Node1.MeshNet("node", "ls"), text => text.Contains("3 voters"));
        string former = (await Node3.Exec("sh", "-c", Id)).Output;
        _ = (await _lab.Script("stop", ["3", LabHost.MeshNetDaemon])).Output;
        _ = (await Node3.Exec("sh", "-c", $"echo {Guid.NewGuid():N} >/etc/machine-id")).Output;
        _ = (await _lab.Script("start", ["3", LabHost.MeshNetDaemon])).Output;

        // The frozen daemons keep the command from ending.
        await Signal("STOP", Node1, Node2);
        await LostTerminal.Once(Node3, "meshnet rejoin", $"{Id} | grep -qv -e {former} -e '^$'");
        await Signal("CONT", Node1, Node2);
        await Eventually.Becomes("node 3 is back", Node1.Status, text => text.Contains("3 alive of 4"), Booting);

        static Task Signal(string signal, params LabHost[] hosts) => Task.WhenAll(hosts.Select(
            async host => _ = (await host.Exec("sh", "-c", $"kill -{signal} $(cat /run/lab/meshnet.pid)")).Output));
    }

    [LongTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_host_whose_leave_timed_out_says_so_and_can_join_again(bool rotatesKey)
    {
        _ = (await Node3.CreateNetwork("kept")).Output;
        await Eventually.Prints("three voters", () => Node3.MeshNet("node", "ls"), Has("3 voters"));
        _ = (await _lab.Script("cut", ["3"])).Output;
        (await Node3.Exec(Booting, ["meshnet", "leave"])).Complains("this host is leaving");
        Assert.Contains("run 'meshnet leave' to finish", await Node3.Status(), StringComparison.Ordinal);
        (await Node3.Join()).Complains("run 'meshnet leave' to finish");

        _ = (await _lab.Script("heal", [])).Output;
        await Eventually.Becomes(
            "node 3 has left",
            async () => (await Node3.MeshNet("network", "create", "refused")).Stderr,
            Has("to come back, run 'meshnet join'"),
            Booting);
        (await Node3.MeshNet("token", "create")).Complains("cannot invite others");
        if (rotatesKey)
        {
            _ = (await Node1.MeshNet("key", "rotate")).Output;
            await Eventually.Becomes("node 3 is shut out", Node1.Status, Has("2 alive"), Booting);
        }

        string line = (await Node1.MeshNet("token")).Output;
        CommandResult join = await Node3.Exec(Booting, ["meshnet", "join", "--token", "-", Node1.Address], line);
        Assert.StartsWith("joined", join.Output, StringComparison.Ordinal);
        await Node1.RunIdle("stayed", "--network", "kept");
        await ClusterOracle.Agrees(_lab.Hosts);
        _ = (await Node3.Docker("run", "--rm", "--network", "kept", "lab", "ping", "-c", "1", "stayed")).Output;
        await Eventually.Becomes("the former identity is gone", Node1.Status, Has("3 alive of 3"), Booting);
        Assert.DoesNotContain("problem:", await Node1.Status(), StringComparison.Ordinal);

        static Func<string, bool> Has(string part) => text => text.Contains(part, StringComparison.Ordinal);
    }

    [LongFact]
    public async Task A_join_on_a_host_that_has_yet_to_learn_that_it_is_out_joins_anew_or_fails()
    {
        await Eventually.Prints("three voters", () => Node1.MeshNet("node", "ls"), text => text.Contains("3 voters"));
        Assert.StartsWith("already joined", (await Node3.Join()).Output, StringComparison.Ordinal);

        Assert.StartsWith("joined", (await JoinAfterRemoval(rotations: 0)).Output, StringComparison.Ordinal);
        await Eventually.Becomes(
            "the notice means the former identity", Node1.Status, text => text.Contains("the former docker-node3 ("));

        // The others then no longer have the key with which they could tell the host of its removal.
        (await JoinAfterRemoval(rotations: 5)).Complains("meshnet reset --force");

        async Task<CommandResult> JoinAfterRemoval(int rotations)
        {
            _ = (await _lab.Script("cut", ["3"])).Output;
            _ = (await Node1.MeshNet("node", "rm", "docker-node3", "--assert-off")).Output;
            await Eventually.Becomes("node 3 is gone", Node1.Status, text => text.Contains("2 alive of 2"), Booting);
            for (int done = 0; done < rotations; done++)
            {
                await Eventually.Prints("the key is new", () => Node1.MeshNet("key", "rotate"), _ => true, Booting);
            }

            string line = (await Node1.MeshNet("token")).Output;
            _ = (await _lab.Script("heal", [])).Output;
            return await Node3.Exec(Booting, ["sh", "-c", line]);
        }
    }

    [Fact]
    public async Task A_host_that_answers_is_removed_by_force_only_and_serves_everything_again_when_it_has_joined_and_done_what_the_status_says()
    {
        _ = (await Node3.CreateNetwork("made", "--subnet", "10.66.0.0/24")).Output;
        _ = (await Node3.CreateNetwork("automatic")).Output;
        _ = (await Node1.CreateNetwork("mirrored")).Output;
        await Eventually.Becomes("all networks are everywhere", async () => (await Node3.Networks()).Length + (await Node1.Networks()).Length, count => count == 6);
        await Node3.RunIdle("onmade", "--network", "made", "--ip", "10.66.0.77");
        await Node3.RunIdle("onautomatic", "--network", "automatic");
        await Node3.RunIdle("onmirrored", "--network", "mirrored");
        await Node3.RunIdle("stopped", "--network", "made");
        _ = (await Node3.Docker("stop", "-t", "0", "stopped")).Output;
        string[] networks = ["made", "automatic", "mirrored"];
        foreach (string network in networks)
        {
            await Node1.RunIdle($"peer-{network}", "--network", network);
        }

        await Eventually.Prints("three voters", () => Node1.MeshNet("node", "ls"), text => text.Contains("3 voters", StringComparison.Ordinal));
        (await Node1.MeshNet("node", "rm", "docker-node3")).Complains("docker-node3 (192.168.205.12:7947) is reachable", "--force");
        Assert.Contains("docker-node3", (await Node1.MeshNet("node", "ls")).Output);
        Assert.Contains("was removed", (await Node1.MeshNet("node", "rm", "docker-node3", "--force")).Output);
        await Eventually.Prints("node 3 says what to do", () => Node3.MeshNet("status"),
            text => text.Contains("run 'meshnet token' on a host of the mesh", StringComparison.Ordinal));

        System.Diagnostics.Stopwatch clock = System.Diagnostics.Stopwatch.StartNew();
        _ = (await Node3.Join()).Output;
        await Eventually.Prints("the containers that are cut off are named", () => Node3.MeshNet("status"),
            text => new[] { "onmade", "onautomatic", "onmirrored" }.All(name => text.Contains($"docker restart {name}", StringComparison.Ordinal)), Soon);
        _ = (await Node3.Docker("restart", "-t", "0", "onmade", "onautomatic", "onmirrored")).Output;
        _ = (await Node3.Docker("start", "stopped")).Output;
        Assert.Equal("10.66.0.77", await Node3.AddressOf("onmade", "made"));
        foreach (string network in networks)
        {
            _ = (await Node3.In($"on{network}", "ping", "-c", "1", "-W", "2", $"peer-{network}")).Output;
            _ = (await Node1.In($"peer-{network}", "ping", "-c", "1", "-W", "2", $"on{network}")).Output;
        }

        _ = (await Node1.In("peer-made", "ping", "-c", "1", "-W", "2", "stopped")).Output;
        Figures.Print($"a host that was removed serves its three networks with four containers {Figures.Milliseconds(clock.Elapsed)} after it began to join again");
        await Eventually.Prints("nothing is wrong", () => Node3.MeshNet("status"), text => !text.Contains("problem:", StringComparison.Ordinal), Soon);
        await ClusterOracle.Agrees(_lab.Hosts);
    }
}
