namespace MeshNet.Lab.Tests;

/// <summary>The mesh's key changes while containers talk and start, and while a host cannot hear of it.</summary>
public sealed class KeyTests(DockerLab lab) : LabTest(lab)
{
    /// <summary>A host has to be believed dead first, and the rest takes seconds; a busy machine takes its time.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_new_key_loses_nothing_reaches_a_host_that_was_cut_off_and_ends_the_old_token()
    {
        string oldToken = Lab.Token;
        await CreateNetworkEverywhere("demo");
        await Node1.RunIdle("first", "--network", "demo");
        await Node2.RunIdle("second", "--network", "demo");
        PingStream ping = await PingStream.Start(Node1, "first", await Node2.AddressOf("second", "demo"));
        await using (ping)
        {
            _ = (await Lab.Script("cut", ["3"])).Output;
            try
            {
                Task<string>[] starts = [Node1.RunIdle("third", "--network", "demo"), Node2.RunIdle("fourth", "--network", "demo")];
                Assert.Contains(Node3.Name, await Node1.RotateKey());
                await Task.WhenAll(starts);
                await KeyIs(Node2, "uses it", Node1, Node2);
                await KeyIs(Node2, "lacks it", Node3);
            }
            finally
            {
                _ = (await Lab.Script("heal", [])).Output;
            }

            await KeyIs(Node1, "uses it", Node1, Node2, Node3);
            await KeyIs(Node3, "uses it", Node1, Node2, Node3);
            _ = (await Node3.Docker("run", "--rm", "--network", "demo", "lab", "ping", "-c", "1", "-W", "2", "first")).Output;
            await ping.LostNothing("a change of the mesh's key");
        }

        await Lab.RenewToken(Node2);
        Assert.NotEqual(oldToken, Lab.Token);
        _ = (await Node3.MeshNet("leave")).Output;
        try
        {
            (await Node3.Join(oldToken)).Complains("token");
            Assert.DoesNotContain("filtered", (await Node2.MeshNet("node", "ls", "--json")).Output, StringComparison.Ordinal);
        }
        finally
        {
            _ = (await Node3.Join()).Output;
        }
    }

    [LongFact]
    public async Task A_host_that_was_off_and_two_sides_that_changed_the_key_both_end_with_one()
    {
        _ = (await Lab.Script("crash", ["3"])).Output;
        try
        {
            await Node1.RotateKey();
            await KeyIs(Node2, "uses it", Node1, Node2);
        }
        finally
        {
            _ = (await Lab.Script("boot", ["3"], TimeSpan.FromMinutes(2))).Output;
        }

        await KeyIs(Node3, "uses it", Node1, Node2, Node3);
        _ = (await Lab.Script("cut", ["1"])).Output;
        try
        {
            await Eventually.Prints("one side has a new key", () => Node1.MeshNet("key", "rotate"), _ => true, Timeout);
            await Eventually.Prints("and the other", () => Node2.MeshNet("key", "rotate"), _ => true, Timeout);
            await KeyIs(Node1, "uses it", Node1);
            await KeyIs(Node3, "uses it", Node2, Node3);
        }
        finally
        {
            _ = (await Lab.Script("heal", [])).Output;
        }

        await KeyIs(Node1, "uses it", Node1, Node2, Node3);
        await KeyIs(Node2, "uses it", Node1, Node2, Node3);
        Assert.Equal((await Node1.MeshNet("token", "--legacy")).Output.Split(' ')[1], (await Node2.MeshNet("token", "--legacy")).Output.Split(' ')[1]);
        await Lab.RenewToken(Node1);
    }

    private static Task<string> KeyIs(LabHost asked, string progress, params LabHost[] hosts) => Eventually.Prints(
        $"{asked.Name} shows '{progress}' for {string.Join(", ", hosts.Select(host => host.Name))}",
        () => asked.MeshNet("key", "status"),
        text => hosts.All(host => text.Split('\n').Any(
            line => line.Contains($" {host.Name} ", StringComparison.Ordinal) && line.TrimEnd().EndsWith(progress, StringComparison.Ordinal))),
        Timeout);
}
