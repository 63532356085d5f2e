namespace MeshNet.Lab.Tests;

/// <summary>A swarm and the mesh on the same engines at once.</summary>
public sealed class SwarmTests(DockerLab lab) : LabTest(lab)
{
    [Fact]
    public async Task Services_of_a_swarm_have_networks_of_their_own_and_join_the_mesh_by_a_label()
    {
        await using LabSwarm swarm = new(Node1, Node2);
        await swarm.Make();
        await CreateNetworkEverywhere("demo");
        _ = (await Node1.Docker("network", "create", "-d", "overlay", "--attachable", "theirs")).Output;
        (await Node1.Docker("service", "create", "--detach", "--network", "demo", "lab", "sleep", "1000")).Complains("network demo");

        _ = (await Node1.Docker(
            "service", "create", "--detach", "--name", "task", "--mode", "global", "--stop-grace-period", "1s", "--network", "theirs",
            "--container-label", "meshnet.network=demo", "--container-label", "meshnet.alias=job", "lab", "sleep", "1000")).Output;
        await Node3.RunIdle("client", "--network", "demo");
        await Eventually.Becomes(
            "both tasks in the mesh",
            async () => (await Node3.In("client", "dig", "+short", "job")).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length,
            count => count == 2);
        foreach (string task in (await Node3.In("client", "dig", "+short", "job")).Output.Split('\n'))
        {
            await Eventually.Becomes($"task {task} answers", () => Node3.In("client", "ping", "-c", "1", "-W", "1", task), ping => ping.Ok);
        }

        string[] subnets = await Task.WhenAll(new[] { "demo", "theirs", "ingress" }.Select(async network =>
            (await Node1.Docker("network", "inspect", "-f", "{{(index .IPAM.Config 0).Subnet}}", network)).Output));
        Assert.Equal(subnets.Length, subnets.Distinct().Count());
        Assert.StartsWith("10.0.", subnets[1], StringComparison.Ordinal);
        Assert.False(subnets[0].StartsWith("10.0.", StringComparison.Ordinal));

        _ = (await Node1.Docker("service", "rm", "task")).Output;
        await Eventually.Becomes(
            "the tasks' end",
            async () => (await Node1.MeshNet("endpoint", "ls")).Output.Contains("task.", StringComparison.Ordinal),
            remain => !remain);
        // Swarm removes their containers in its own time, and refuses whoever else tries meanwhile.
        foreach (LabHost host in new[] { Node1, Node2 })
        {
            await Eventually.Prints("the tasks' removal", () => host.Docker("ps", "-aq"), text => text.Length == 0, TimeSpan.FromSeconds(30));
        }

        _ = (await Node1.Docker("network", "rm", "theirs")).Output;
    }
}
