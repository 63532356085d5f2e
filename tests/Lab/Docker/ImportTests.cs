namespace MeshNet.Lab.Tests;

/// <summary>Containers move from a network of Docker's own overlay driver to the mesh, and can reach each other all the time.</summary>
public sealed class ImportTests(DockerLab lab) : LabTest(lab)
{
    [Fact]
    public async Task Containers_move_from_a_swarm_to_the_mesh_and_outlive_it()
    {
        LabSwarm swarm = new(Node1, Node2);
        await swarm.Make();
        try
        {
            _ = (await Node1.Docker("network", "create", "-d", "overlay", "--attachable", "demo")).Output;
            // A sleep that is process 1 does not hear TERM, and dockerd would wait 10 s for it.
            await Node1.RunIdle("web", "--network", "demo", "--network-alias", "www", "--stop-timeout", "1");
            await Node2.RunIdle("db", "--network", "demo");
            await ReachEachOther("over Swarm's network");

            string plan = (await Node1.MeshNet("import", "--from", "swarm", "demo")).Output;
            Assert.Contains("docker network connect --alias www demo-mesh web", plan, StringComparison.Ordinal);
            Assert.Empty(await Node1.Networks());

            await using PingStream old = await PingStream.Start(Node1, "web", await Node2.AddressOf("db", "demo"));
            await OnBoth("import", "--from", "swarm", "demo", "--apply");
            await ReachEachOther("over both networks");
            await old.LostNothing("the import of a network of Swarm's");

            await using PingStream moved = await PingStream.Start(Node1, "web", await Node2.AddressOf("db", "demo-mesh"));
            await OnBoth("import", "--from", "swarm", "demo", "--disconnect", "--apply");
            _ = (await Node1.Docker("network", "rm", "demo")).Output;
            await swarm.End();
            await ReachEachOther("without the swarm");
            await moved.LostNothing("the end of the swarm that they came from");
        }
        finally
        {
            await swarm.End();
        }

        const string Rename = "meshnet import --from mesh demo-mesh --apply";
        await LostTerminal.During(Node1, Rename, "docker network create", "KILL");
        await LostTerminal.AwaitEnd(Node1, Rename);
        _ = await Node1.AddressOf("web", "demo");
        await Eventually.Becomes("the other host has it", Node2.Networks, networks => networks.Contains("demo"));
        _ = (await Node2.Exec(Rename.Split(' '))).Output;
        await OnBoth("import", "--from", "mesh", "demo-mesh", "--disconnect", "--apply");
        _ = (await Node1.Docker("network", "rm", "demo-mesh")).Output;
        await ReachEachOther("on a network that has the old name again");
        // Engines from 26 on start no container without the network that it was made on, by name.
        _ = (await Node1.Docker("restart", "web")).Output;
        await ReachEachOther("after a restart");
    }

    /// <summary>One host after the other, as an operator does.</summary>
    private async Task OnBoth(params string[] command)
    {
        _ = (await Node1.MeshNet(command)).Output;
        _ = (await Node2.MeshNet(command)).Output;
    }

    private async Task ReachEachOther(string how)
    {
        await Eventually.Prints($"web reaches db {how}", () => Node1.In("web", "ping", "-c", "1", "-W", "1", "db"), _ => true);
        await Eventually.Prints($"db reaches web {how}", () => Node2.In("db", "ping", "-c", "1", "-W", "1", "www"), _ => true);
    }
}
