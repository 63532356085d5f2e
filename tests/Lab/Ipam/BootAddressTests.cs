namespace MeshNet.Lab.Tests;

/// <summary>dockerd starts all containers at once after a boot, and does not say for which it asks.</summary>
public sealed class BootAddressTests(DockerLab lab) : LabTest(lab)
{
    private static readonly string[] Always = ["--restart", "always", "--stop-timeout", "0"];

    [Fact]
    public async Task After_a_boot_no_container_has_a_neighbours_address()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.73.0.0/24");
        await CreateNetworkEverywhere("own", "--subnet", "10.74.0.0/24");
        await Node2.RunIdle("alone", ["--network", "own", .. Always]);
        for (int number = 1; number <= 3; number++)
        {
            await Node2.RunIdle($"loose{number}", ["--network", "demo", .. Always]);
            await Node2.RunIdle($"fixed{number}", ["--network", "demo", "--ip", $"10.73.0.25{number}", .. Always]);
        }

        Dictionary<string, string> before = await Addresses();
        _ = (await Lab.Script("crash", ["2"])).Output;
        _ = (await Lab.Script("boot", ["2"], TimeSpan.FromMinutes(2))).Output;
        (Dictionary<string, string> after, _) = await Eventually.Becomes("all run again", Addresses, now => now.Count == before.Count, TimeSpan.FromMinutes(1));

        Assert.All(after, now => Assert.True(
            now.Value == before[now.Key] || (now.Key.StartsWith("loose", StringComparison.Ordinal) && !before.ContainsValue(now.Value)),
            $"{now.Key} had {before[now.Key]} and has {now.Value}"));
    }

    /// <summary>Of the containers that run, by name.</summary>
    private async Task<Dictionary<string, string>> Addresses()
    {
        const string Format = "{{range .Containers}}{{println .Name .IPv4Address}}{{end}}";
        string[] running = (await Node2.Docker("ps", "--format", "{{.Names}}")).Lines;
        return (await Node2.Docker("network", "inspect", "-f", Format, "demo", "own")).Lines
            .Select(line => line.Split(' ')).Where(words => running.Contains(words[0])).ToDictionary(words => words[0], words => words[1]);
    }
}
