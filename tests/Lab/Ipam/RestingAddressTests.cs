using System.Diagnostics;

namespace MeshNet.Lab.Tests;

/// <summary>
/// A subnet with hardly a free address: whatever has just been released serves whoever needs it, and what restarts gets its own again.
/// </summary>
public sealed class RestingAddressTests(DockerLab lab) : LabTest(lab)
{
    /// <summary>A sleep that is process 1 does not hear TERM, and dockerd would wait 10 s for it.</summary>
    private static readonly string[] Always = ["--restart", "always", "--stop-timeout", "0"];

    [Fact]
    public async Task The_only_container_of_a_subnet_restarts_as_often_as_it_likes()
    {
        await CreateNetworkEverywhere("tiny", "--subnet", "10.65.0.0/30");
        await Node2.RunIdle("only", ["--network", "tiny", .. Always]);
        int alive = 0;
        for (int restart = 0; restart < 5; restart++)
        {
            _ = (await Node2.Docker("restart", "-t", "0", "only")).Output;
            alive += await Node2.AddressOf("only", "tiny") == "10.65.0.2" ? 1 : 0;
        }

        Assert.Equal(5, alive);
        Figures.Print($"/30 with one container: alive with its own address after {alive} of 5 restarts");
    }

    [LongFact]
    public async Task Containers_of_a_nearly_full_subnet_restarted_all_at_once_all_run_with_their_addresses()
    {
        SortedDictionary<string, string> before = await RunEight();
        await Task.WhenAll(before.Keys.Select(name => Node2.Docker("restart", "-t", "0", name)));
        (int alive, int same) = await Compare(before, TimeSpan.FromSeconds(20));
        Figures.Print($"/28 with 8 of 13 addresses used, all restarted at once: {alive} of 8 run, {same} with their own address");

        before = await AddressesOf([.. before.Keys]);
        foreach (string name in before.Keys)
        {
            _ = (await Node2.Docker("stop", "-t", "0", name)).Output;
        }

        foreach (string name in before.Keys.Reverse())
        {
            _ = (await Node2.Docker("start", name)).Output;
        }

        (alive, same) = await Compare(before, TimeSpan.FromSeconds(20));
        Assert.Equal(8, same);
        Figures.Print($"/28, stopped one by one and started in the opposite order: {alive} of 8 run, {same} with their own address");
    }

    [LongFact]
    public async Task Containers_of_a_nearly_full_subnet_run_again_after_a_power_cut()
    {
        SortedDictionary<string, string> before = await RunEight();
        _ = (await Lab.Script("crash", ["2"])).Output;
        Stopwatch clock = Stopwatch.StartNew();
        _ = (await Lab.Script("boot", ["2"], TimeSpan.FromMinutes(2))).Output;
        (int alive, int same) = await Compare(before, TimeSpan.FromSeconds(60));
        Figures.Print($"/28 with 8 of 13 addresses used, power cut and boot: {alive} of 8 run {clock.Elapsed.TotalSeconds:0.0} s after, {same} with "
            + "their own address");
    }

    [LongFact]
    public async Task Twenty_containers_that_fail_at_once_leave_room_for_the_next()
    {
        await CreateNetworkEverywhere("small", "--subnet", "10.66.0.0/28");
        int refused = 0;
        for (int failure = 0; failure < 20; failure++)
        {
            CommandResult failed = await Node2.Docker("run", "--name", $"fails{failure}", "--network", "small", "lab", "/nothing/there");
            refused += failed.Stderr.Contains("no free address", StringComparison.Ordinal) ? 1 : 0;
        }

        Assert.Equal(0, refused);
        Assert.Matches("(?m)RELEASED", (await Node1.MeshNet("address-space", "small")).Output);
        await Node2.RunIdle("next", "--network", "small");
        await Node3.RunIdle("elsewhere", "--network", "small");
        Figures.Print($"/28: of 20 containers that fail at once {refused} were refused for want of an address, and the next two run");
    }

    [Fact]
    public async Task A_static_address_moves_from_host_to_host()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.67.0.0/24");
        TimeSpan longest = TimeSpan.Zero, ordinary = TimeSpan.Zero;
        await Hosts[0].RunIdle("c0", "--network", "demo", "--ip", "10.67.0.77");
        for (int move = 1; move <= 4; move++)
        {
            LabHost from = Hosts[(move - 1) % Hosts.Count];
            LabHost to = Hosts[move % Hosts.Count];
            _ = (await from.Docker("rm", "-f", $"c{move - 1}")).Output;
            Stopwatch clock = Stopwatch.StartNew();
            await to.RunIdle($"c{move}", "--network", "demo", "--ip", "10.67.0.77");
            longest = clock.Elapsed > longest ? clock.Elapsed : longest;
            clock.Restart();
            await to.RunIdle($"any{move}", "--network", "demo");
            ordinary = clock.Elapsed > ordinary ? clock.Elapsed : ordinary;
        }

        Assert.True(
            longest < ordinary + TimeSpan.FromSeconds(5), $"a move took {longest.TotalSeconds:0.0} s, an ordinary start {ordinary.TotalSeconds:0.0} s");
        Figures.Print($"a static address moved between hosts 4 times: {Figures.Milliseconds(longest)} for the slowest container's start, "
            + $"{Figures.Milliseconds(ordinary)} for the slowest with any address");
    }

    [Fact]
    public async Task A_labelled_container_restarts_with_its_own_address()
    {
        await CreateNetworkEverywhere("tiny", "--subnet", "10.65.0.0/29");
        await Node2.RunIdle("labelled", ["--network", "none", "--label", "meshnet.network=tiny", .. Always]);
        string address = await LabelAddress();
        for (int restart = 0; restart < 3; restart++)
        {
            _ = (await Node2.Docker("restart", "-t", "0", "labelled")).Output;
            Assert.Equal(address, await LabelAddress());
        }
    }

    private async Task<string> LabelAddress() => await Eventually.Prints(
        "the labelled container has an address",
        () => Node2.In("labelled", "sh", "-c", "ip -4 -o addr show dev eth0 | awk '{print $4}'"),
        text => text.Trim().Length > 0);

    private async Task<SortedDictionary<string, string>> RunEight()
    {
        await CreateNetworkEverywhere("small", "--subnet", "10.66.0.0/28");
        string[] names = [.. Enumerable.Range(1, 8).Select(number => $"always{number}")];
        foreach (string name in names)
        {
            await Node2.RunIdle(name, ["--network", "small", .. Always]);
        }

        return await AddressesOf(names);
    }

    private async Task<SortedDictionary<string, string>> AddressesOf(string[] names)
    {
        SortedDictionary<string, string> addresses = new(StringComparer.Ordinal);
        foreach (string name in names)
        {
            addresses[name] = await Node2.AddressOf(name, "small");
        }

        return addresses;
    }

    private async Task<(int Alive, int Same)> Compare(SortedDictionary<string, string> before, TimeSpan within)
    {
        await Eventually.Becomes(
            "all eight run", async () => (await Node2.Docker("ps", "--filter", "name=^always", "--format", "{{.Names}}")).Lines.Length,
            running => running == before.Count, within);
        int same = 0;
        foreach ((string name, string address) in before)
        {
            same += await Node2.AddressOf(name, "small") == address ? 1 : 0;
        }

        return (before.Count, same);
    }
}
