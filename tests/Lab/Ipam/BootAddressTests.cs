namespace MeshNet.Lab.Tests;

/// <summary>dockerd starts all containers at once after a boot, and does not say for which it asks.</summary>
public sealed class BootAddressTests(DockerLab lab) : LabTest(lab)
{
    private static readonly string[] Always = ["--restart", "always", "--stop-timeout", "0"];

    [Fact]
    public async Task After_a_boot_every_container_has_its_address()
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

        Assert.Equal(before, after);
    }

    [Fact]
    public async Task A_container_that_replaces_one_of_its_name_has_its_address_but_not_its_rights()
    {
        await CreateNetworkEverywhere("demo");
        await Node1.RunIdle("api", "--network", "demo", "--label", "meshnet.service=trusted");
        await Node2.RunIdle("client", "--network", "demo");
        await Node2.RunIdle("db", "--network", "demo", "--label", "meshnet.allow=from:trusted");
        string address = await Node1.AddressOf("api", "demo");
        await Eventually.Becomes("api is admitted", () => Ping(Node1, "api", "db"), result => result.Ok);
        _ = (await Ping(Node2, "client", address)).Output;

        _ = (await Node1.Docker("rm", "-f", "api")).Output;
        await Node1.RunIdle("other", "--network", "demo");
        await Node1.RunIdle("api", "--network", "demo");

        Assert.Equal(address, await Node1.AddressOf("api", "demo"));
        _ = (await Ping(Node2, "client", address)).Output;
        Assert.False((await Ping(Node1, "api", "db")).Ok);

        static Task<CommandResult> Ping(LabHost host, string from, string to) =>
            host.In(from, "ping", "-c1", "-W2", to);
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
