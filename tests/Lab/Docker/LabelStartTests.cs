namespace MeshNet.Lab.Tests;

/// <summary>What a labelled container has at its first instruction. Docker waits for nobody who hears of a start; the daemon makes it wait.</summary>
public sealed class LabelStartTests(DockerLab lab) : LabTest(lab)
{
    /// <summary>What the container does first: to tell what it has.</summary>
    private const string Look = "echo BEGIN; ip -4 -o address; ip route; own=$(hostname -i); getent ahostsv4 server; "
        + "for one in $own; do ip -o address | grep -qF \" $one/24\" && echo hostname resolves; done; echo END";

    private static readonly string[] Labelled = ["--network", "none", "--label", "meshnet.network=demo", "--hostname", "queue"];

    private static readonly SortedDictionary<string, Func<LabHost, int, Task<string[]>>> Kinds =
        new(StringComparer.Ordinal) { ["docker restart"] = Restart, ["docker run"] = Run, ["docker start"] = Start };

    [Fact]
    public Task The_first_instruction_of_a_labelled_container_has_both_interfaces_and_names() => Count(Kinds.Keys, 10);

    [LongTheory]
    [InlineData("docker run")]
    [InlineData("docker start")]
    [InlineData("docker restart")]
    public Task Of_a_hundred_starts_none_is_without_its_network(string kind) => Count([kind], 100);

    [LongFact]
    public async Task After_a_boot_it_has_them_too_and_no_warning_is_logged()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.66.0.0/24");
        await Node1.RunIdle("server", "--network", "demo");
        string server = await Node1.AddressOf("server", "demo");
        _ = (await Node2.Docker([
            "run", "-d", "--name", "early", "--restart", "always", "-p", "8075:80", .. Labelled, "lab", "sh", "-c",
            $"({Look}) >/tmp/seen; exec httpd -f -h /tmp",
        ])).Output;

        _ = (await Lab.Script("crash", ["2"])).Output;
        _ = (await Lab.Script("boot", ["2"], TimeSpan.FromMinutes(3))).Output;

        string seen = await Eventually.Prints(
            "its port is published", () => Node1.Exec("curl", "-sfm1", $"{Node2.Address}:8075/seen"), _ => true);
        Assert.True(HasAll(seen, server), seen);
        Assert.DoesNotContain("label-attached-late", await Node2.Status(), StringComparison.Ordinal);
    }

    /// <summary>On one host of each engine, all at once: that is how busy a host may be.</summary>
    private async Task Count(IReadOnlyCollection<string> kinds, int times)
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.66.0.0/24");
        await Node1.RunIdle("server", "--network", "demo");
        string server = await Node1.AddressOf("server", "demo");
        foreach (string kind in kinds)
        {
            await Task.WhenAll(Hosts.Skip(1).Append(Node1).DistinctBy(host => host.Engine).Select(host => Count(host, kind, server, times)));
        }
    }

    private static async Task Count(LabHost host, string kind, string server, int times)
    {
        string[] seen = await Kinds[kind](host, times);
        string[] lacking = [.. seen.Index().Where(start => !HasAll(start.Item, server)).Select(start => $"start {start.Index + 1} saw:\n{start.Item}")];
        Figures.Print($"label, Docker {host.Engine}: {seen.Length - lacking.Length} of {times} times '{kind}' had interfaces, "
            + "routes and names at the first instruction");
        Assert.Equal(times, seen.Length);
        Assert.True(lacking.Length == 0, $"'{kind}' on {host.Name}: {string.Join("\n\n", lacking)}\n\n{await host.Status()}");
    }

    private static async Task<string[]> Run(LabHost host, int times)
    {
        List<string> seen = [];
        while (seen.Count < times)
        {
            seen.Add((await host.Docker(["run", "--rm", .. Labelled, "lab", "sh", "-c", Look])).Output);
        }

        return [.. seen];
    }

    private static async Task<string[]> Start(LabHost host, int times)
    {
        // On a network a name is taken once, on whichever host.
        string name = $"started-{host.Number}";
        _ = (await host.Docker(["create", "--name", name, .. Labelled, "lab", "sh", "-c", Look])).Output;
        List<string> seen = [];
        while (seen.Count < times)
        {
            seen.Add((await host.Docker("start", "-a", name)).Output);
        }

        return [.. seen];
    }

    private static async Task<string[]> Restart(LabHost host, int times)
    {
        string name = $"restarted-{host.Number}";
        _ = (await host.Docker(["run", "-d", "--name", name, .. Labelled, "lab", "sh", "-c", $"{Look}; exec sleep 100000"])).Output;
        for (int runs = 1; runs <= times; runs++)
        {
            // A restart would kill a run that is still printing.
            await Told(runs);
            _ = (await host.Docker("restart", "-t", "0", name)).Output;
        }

        return (await Told(times + 1)).Split("BEGIN")[2..];

        Task<string> Told(int runs) => Eventually.Prints("the container has told what it has", () => host.Docker("logs", name), text => text.Split("END").Length == runs + 1);
    }

    private static bool HasAll(string seen, string server) =>
        seen.Contains("inet 10.66.0.", StringComparison.Ordinal) && seen.Contains("default via", StringComparison.Ordinal)
        && seen.Contains("dev eth1", StringComparison.Ordinal) && seen.Contains(server, StringComparison.Ordinal)
        && seen.Contains("hostname resolves", StringComparison.Ordinal);
}
