using System.Diagnostics;

namespace MeshNet.Lab.Tests;

/// <summary>Commands that ask all hosts, when some of them cannot answer.</summary>
public sealed class MeshWideTests(DockerLab lab) : LabTest(lab)
{
    [Fact]
    public async Task Hosts_that_are_cut_off_or_frozen_are_named_and_not_waited_for()
    {
        Assert.Contains($"{Node3.Name}: ready;", (await Node1.MeshNet("status", "--all")).Output);
        Assert.Contains("debug", (await Node2.MeshNet("log-level", "debug", "--all")).Output);
        Assert.Contains($"the settings are the same on {Node1.Name}, {Node2.Name}, {Node3.Name}", (await Node3.MeshNet("config", "--all")).Output);
        Assert.DoesNotContain("WRONG", (await Node1.MeshNet("doctor", "--all")).Output);

        _ = (await Lab.Script("cut", ["3"])).Output;
        _ = (await Signal("STOP")).Output;
        try
        {
            CommandResult said = await Node1.MeshNet("status", "--all", "--timeout", "1s");
            Figures.Print($"status --all --timeout 1s with one host cut off and one frozen: {Figures.Milliseconds(said.Took)}");
            said.Complains($"no answer from {Node2.Name}, {Node3.Name}");
            Assert.Contains($"{Node1.Name}: ready", said.Stdout);
        }
        finally
        {
            _ = (await Signal("CONT")).Output;
            _ = (await Lab.Script("heal", [])).Output;
        }

        await Eventually.Prints(
            "all answer and are well", () => Node1.MeshNet("status", "--all"), said => said.Contains($"{Node2.Name}: ready"), TimeSpan.FromMinutes(1));
    }

    /// <summary>Other hosts vouch for such a host, so its connections stay as they are; TCP then waits longer with each packet that is lost.</summary>
    [LongFact]
    public async Task A_host_that_heard_nothing_of_another_for_long_answers_it_soon_after()
    {
        string rule = $"INPUT -s {Node1.Address} -j DROP";
        _ = (await Node2.Exec("sh", "-c", $"iptables -I {rule}")).Output;
        try
        {
            Stopwatch shut = Stopwatch.StartNew();
            while (shut.Elapsed < TimeSpan.FromSeconds(60))
            {
                (await Node1.MeshNet("status", "--all", "--timeout", "1s")).Complains(Node2.Name);
            }
        }
        finally
        {
            _ = (await Node2.Exec("sh", "-c", $"iptables -D {rule}")).Output;
        }

        (_, TimeSpan took) = await Eventually.Becomes(
            $"{Node2.Name} answers {Node1.Name}", () => Node1.MeshNet("status", "--all", "--timeout", "1s"), said => said.Ok, TimeSpan.FromSeconds(10));
        Figures.Print($"status --all is whole {Figures.Milliseconds(took)} after a minute in which a host heard nothing of this one");
    }

    /// <summary>One grep over all logs tells what became of a container.</summary>
    [Fact]
    public async Task An_endpoint_has_one_id_in_the_logs_of_all_hosts()
    {
        await CreateNetworkEverywhere("demo");
        await Node2.RunIdle("other", "--network", "demo");
        string container = await Node1.RunIdle("web", "--network", "demo");
        string id = (await Node1.Docker("inspect", "-f", "{{.NetworkSettings.Networks.demo.EndpointID}}", container)).Output[..8];

        await Eventually.Becomes("the id in the log of its host", () => Task.FromResult(LinesWith(Node1, id)), lines =>
            lines.Contains("plugin: ") && lines.Contains("driver: ") && lines.Contains("names: "));
        await Eventually.Becomes("the id in the log of the other", () => Task.FromResult(LinesWith(Node2, id)), lines =>
            lines.Contains($"is reachable through {Node1.Address}"));
    }

    private static string LinesWith(LabHost host, string id) => string.Join('\n', host.Log.Split('\n').Where(line => line.Contains(id)));

    private Task<CommandResult> Signal(string signal) => Node2.Exec("sh", "-c", $"kill -{signal} $(cat /run/lab/meshnet.pid)");
}
