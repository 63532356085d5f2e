using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests;

/// <summary>One host's clock jumps. Hosts share the machine's clock, so a library shifts the time that one daemon is told.</summary>
public sealed class ClockTests(DockerLab lab) : LabTest(lab)
{
    private const string Clock = "/run/lab/clock";

    // Timed waits need the library's "fix" if it shifts the monotonic clock, and return at once with it otherwise.
    private const string WallClock = "FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0";
    private const string AllClocks = "FAKETIME_DONT_FAKE_MONOTONIC=0 FAKETIME_FORCE_MONOTONIC_FIX=1";

    [LongFact]
    public async Task A_clock_that_jumps_by_a_year_changes_nothing()
    {
        await CreateNetworkEverywhere("demo");
        await Node1.RunIdle("first", "--network", "demo");
        await Node2.RunIdle("second", "--network", "demo");
        await StartWithClockOfItsOwn(WallClock);
        try
        {
            await using PingStream ping = await PingStream.Start(Node1, "first", await Node2.AddressOf("second", "demo"));
            await Jump("+365d", "31536000.0 s ahead of this host's");
            await Jump("-365d", "31536000.0 s behind this host's");
            await Jump("+0", "");
            await ping.LostNothing("jumps of a year of a host's clock, forwards, backwards and back");
        }
        finally
        {
            await StartWithMachinesClock();
        }
    }

    [LongFact]
    public async Task A_container_starts_after_dockerds_connection_to_the_plugin_has_been_idle_for_a_day()
    {
        await CreateNetworkEverywhere("demo");
        await Node2.RunIdle("second", "--network", "demo");
        await StartWithClockOfItsOwn(AllClocks);
        try
        {
            await Node1.RunIdle("first", "--network", "demo");
            Assert.NotEmpty((await PluginConnections()).Output);

            _ = (await Node1.Exec("sh", "-c", $"echo +25h >{Clock}")).Output;
            await Eventually.Prints("the plugin closes the connection", PluginConnections, text => text.Length == 0);

            _ = (await Node1.Docker("run", "--rm", "--network", "demo", "lab", "ping", "-c", "1", "second")).Output;
            _ = (await Node2.In("second", "ping", "-c", "1", "first")).Output;
            await ClusterOracle.Agrees(Hosts);
        }
        finally
        {
            await StartWithMachinesClock();
        }

        Task<CommandResult> PluginConnections() =>
            Node1.Exec("ss", "-xH", "state", "established", "src", "/run/docker/plugins/meshnet.sock");
    }

    /// <summary>After the jump the other host's doctor sees it, members are members, and what is new comes and goes by both ways in.</summary>
    private async Task Jump(string shift, string seen)
    {
        _ = (await Node1.Exec("sh", "-c", $"echo {shift} >{Clock}")).Output;
        await Eventually.Prints(
            $"the clock of {Node1.Name} is '{seen}'", () => Node2.MeshNet("doctor"),
            text => text.Contains($"the clock of {Node1.Name} is", StringComparison.Ordinal) == (seen.Length > 0) && text.Contains(seen, StringComparison.Ordinal));

        await Node1.RunIdle("labelled", "--network", "none", "--label", "meshnet.network=demo");
        await Eventually.Prints("the labelled one is reached", () => Node2.In("second", "ping", "-c", "1", "-W", "2", "labelled"), _ => true);
        _ = (await Node1.Docker("run", "--rm", "--network", "demo", "lab", "ping", "-c", "1", "-W", "2", "second")).Output;
        _ = (await Node2.Docker("run", "--rm", "--network", "demo", "lab", "ping", "-c", "1", "-W", "2", "first")).Output;
        _ = (await Node1.Docker("rm", "-f", "labelled")).Output;
        await ClusterOracle.Agrees(Hosts);
        string rows = (await Node2.MeshNet("node", "ls")).Output;
        Assert.DoesNotContain(" suspect ", rows);
        Assert.DoesNotContain(" dead ", rows);
    }

    private async Task StartWithMachinesClock()
    {
        _ = await Node1.Exec("sh", "-c", "[ ! -e /run/lab/bin/former ] || mv /run/lab/bin/former /run/lab/bin/meshnet");
        _ = await Lab.Script("stop", ["1", "meshnet"]);
        _ = await Lab.Script("start", ["1", "meshnet"]);
    }

    private async Task StartWithClockOfItsOwn(string clocks)
    {
        _ = (await Node1.Exec("sh", "-ec", $"""
            library=$(ls /usr/lib/*/faketime/libfaketimeMT.so.1)
            echo +0 >{Clock}
            shift="FAKETIME_TIMESTAMP_FILE={Clock} FAKETIME_NO_CACHE=1 {clocks}"
            sed "2i export LD_PRELOAD=$library $shift" \
              /run/lab/bin/meshnet >/run/lab/bin/shifted
            chmod +x /run/lab/bin/shifted
            mv /run/lab/bin/meshnet /run/lab/bin/former
            mv /run/lab/bin/shifted /run/lab/bin/meshnet
            """)).Output;
        _ = (await Lab.Script("stop", ["1", "meshnet"])).Output;
        _ = (await Lab.Script("start", ["1", "meshnet"])).Output;
    }
}
