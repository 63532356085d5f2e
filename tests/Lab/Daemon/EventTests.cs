using System.Text.Json;

namespace MeshNet.Lab.Tests;

/// <summary>Whoever watches the events on one host sees what happens on the others.</summary>
public sealed class EventTests(DockerLab lab) : LabTest(lab)
{
    private const string Seen = "/tmp/events";

    [Fact]
    public async Task What_happens_on_one_host_is_seen_on_another()
    {
        DateTime start = DateTime.UtcNow;
        _ = (await Node3.Exec("sh", "-c", $"rm -f {Seen}; timeout 300 meshnet events --all --since 1h --json >{Seen} 2>&1 & echo $! >{Seen}.pid")).Output;
        await Eventually.Becomes("the first event", async () => (await Node3.Exec("cat", Seen)).Output, lines => lines.Length > 0);
        try
        {
            await Sees("network-created", Node1, "demo", async () => _ = (await Node1.CreateNetwork("demo")).Output);
            await Sees("endpoint-started", Node1, "web", () => Node1.RunIdle("web", "--network", "demo"));
            await Node2.RunIdle("api", "--network", "demo");
            await Sees("repaired", Node1, "programmed", async () => _ = (await Node1.InOverlay("demo", "bridge fdb flush dev mnvx0")).Output);
            await Sees("refused", Node1, "nonsense", async () => Assert.False((await Node1.CreateNetwork("bad", "-o", "nonsense=1")).Ok));
            await SeesAHostThatIsCutOff();
            await NothingIsLostOrDoubled(start);
        }
        finally
        {
            _ = await Node3.Exec("sh", "-c", $"kill $(cat {Seen}.pid)");
        }
    }

    /// <summary>What it does meanwhile comes when it can be heard again.</summary>
    private async Task SeesAHostThatIsCutOff()
    {
        _ = (await Lab.Script("cut", ["2"])).Output;
        try
        {
            await Sees("events-missing", Node2, "until it responds", () => Node2.RunIdle("alone", "--network", "demo"));
            await Sees("member-lost", Node3, Node2.Name, () => Task.CompletedTask);
        }
        finally
        {
            _ = (await Lab.Script("heal", [])).Output;
        }
        await Sees("member-returned", Node3, Node2.Name, () => Task.CompletedTask);
        await Sees("endpoint-started", Node2, "alone", () => Task.CompletedTask);
        await Sees("events-complete", Node2, "again", () => Task.CompletedTask);
    }

    /// <summary>Each host numbers its events without gaps. Notices about a journal have the number 0.</summary>
    /// <param name="start">Earlier events may have gaps: --since goes by the clock, which another test sets back.</param>
    private async Task NothingIsLostOrDoubled(DateTime start)
    {
        ILookup<string, ulong> numbers = (await Node3.Exec("cat", Seen)).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonElement.Parse(line))
            .Where(row => row.GetProperty("Number").GetUInt64() > 0 && row.GetProperty("Time").GetDateTime() is var time && time >= start && time <= DateTime.UtcNow)
            .ToLookup(row => row.GetProperty("Host").GetString()!, row => row.GetProperty("Number").GetUInt64());
        Assert.Equal(Hosts.Count, numbers.Count);
        Assert.All(numbers, host => Assert.Equal(host.Select((_, index) => host.First() + (ulong)index), host));
    }

    private async Task Sees(string kind, LabHost host, string text, Func<Task> deed)
    {
        await deed();
        (_, TimeSpan took) = await Eventually.Becomes(
            $"{kind} of {host.Name} is seen on {Node3.Name}",
            async () => (await Node3.Exec("cat", Seen)).Output,
            lines => lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Any(line => Is(line, kind, host, text)),
            TimeSpan.FromSeconds(20));
        Figures.Print($"{kind}: seen on another host {Figures.Milliseconds(took)} after the command for it returned");
    }

    private static bool Is(string line, string kind, LabHost host, string text)
    {
        using JsonDocument row = JsonDocument.Parse(line);
        return row.RootElement.GetProperty("Kind").GetString() == kind
            && row.RootElement.GetProperty("Host").GetString() == host.Name
            && row.RootElement.GetProperty("Text").GetString()!.Contains(text, StringComparison.Ordinal);
    }
}
