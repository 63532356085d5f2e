using System.Diagnostics;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests.Chaos;

/// <summary>
/// Hosts are cut off, crash and boot, daemons are killed, while containers come and go on every host: no address is ever held twice, and
/// once it is over every host's kernel is as the mesh says and every container reaches every other.
/// </summary>
public sealed class ChaosTests(DockerLab lab) : LabTest(lab)
{
    /// <summary>A network so small that hosts run out of addresses of their own and have to ask each other.</summary>
    private const string Tight = "tight";

    /// <summary>Of a /27, without its first, its last and the gateway.</summary>
    private const int TightAddresses = 29;

    /// <summary>A network of 13 addresses, nearly filled by containers that run always.</summary>
    private static readonly ChaosNetwork Brim = new("brim", "10.83.0.0/28");

    private const int BrimAddresses = 13;

    /// <summary>After the last fault; what the hosts promise is seconds, and this machine runs all of them.</summary>
    private static readonly TimeSpan Convergence = TimeSpan.FromMinutes(3);

    /// <summary>So long a trouble that is over may still be felt: what was asked of a plugin waits as long for it.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(45);

    [ChaosFact]
    public async Task No_address_is_ever_held_twice_and_everything_is_right_again_once_the_chaos_is_over()
    {
        (TimeSpan duration, int seed) = (ChaosSettings.Duration!.Value, ChaosSettings.Seed);
        Figures.Print($"chaos on {Hosts.Count} hosts for {duration.TotalSeconds:0} s with the seed {seed}");
        using ChaosJournal journal = new(Path.Combine(ChaosSettings.Directory, "journal"));
        await CreateNetworkEverywhere(Tight, "--subnet", "10.81.0.0/27");
        ChaosNetwork[] networks = [await MakeAutomatic("wide"), new(Tight, "10.81.0.0/27")];
        foreach (ChaosNetwork network in networks)
        {
            // Never started: without it a prune in a moment without containers would rightly end the network.
            _ = (await Node1.Docker("create", "--name", AnchorOf(network), "--network", network.Name, "lab", "sleep", "100000")).Output;
        }

        int keepers = await StartKeepers();
        ChaosRun run = new(Lab, networks, Brim, journal, new HostTroubles(Hosts.Count, Grace), seed);
        try
        {
            await run.Through(duration);
            run.Print();
            Nothing("an address was held twice", run.Clashes);
            Assert.True(run.Started > 0, "not one container was started: nothing was tried");
            Assert.True(run.Operator.Done.Values.Sum() > 0, "every command of the operator was refused");
            await EveryKeeperRuns(keepers, journal);
            await run.Operator.CheckAndCleanUp(Convergence);
            await ComesToRest(run);
            await AnchorsStart(networks);
            Nothing("a refusal makes no sense", run.Senseless);
        }
        catch
        {
            Lab.SaveLogs(ChaosSettings.Directory);
            throw;
        }
    }

    /// <summary>A network with an automatic subnet, made by no engine: Docker refuses --ip on the host whose own automatic subnet it is.</summary>
    private async Task<ChaosNetwork> MakeAutomatic(string name)
    {
        _ = (await Node1.MeshNet("network", "create", name)).Output;
        await Task.WhenAll(Hosts.Select(host =>
            Eventually.Becomes($"network {name} on {host.Name}", host.Networks, present => present.Contains(name))));
        return new(name, (await Node1.Docker("network", "inspect", "-f", "{{(index .IPAM.Config 0).Subnet}}", name)).Output);
    }

    private async Task<int> StartKeepers()
    {
        await CreateNetworkEverywhere(Brim.Name, "--subnet", Brim.Subnet);
        int each = (BrimAddresses - 1) / Hosts.Count;
        await Task.WhenAll(Hosts.SelectMany(host => Enumerable.Range(1, each).Select(number =>
            RunKeeper(host, ContainerWorker.KeeperOn(host.Number, number)))));
        return each * Hosts.Count;
    }

    private static async Task RunKeeper(LabHost host, string name) =>
        await host.RunIdle(name, "--network", Brim.Name, "--restart", "always");

    /// <summary>Whatever was done to them. What containerd has of one that a dockerd was killed over, an operator has to take away.</summary>
    private async Task EveryKeeperRuns(int keepers, ChaosJournal journal)
    {
        (int running, TimeSpan took) = await Eventually.Becomes("every container that runs always runs", async () =>
        {
            CommandResult[] listed = await Task.WhenAll(Hosts.Select(host => host.Docker("ps", "--filter", "name=^keeper", "--format", "{{.Names}}")));
            await Task.WhenAll(Hosts.Select(StartStranded));
            await Task.WhenAll(journal.FailedByHand.Distinct().Select(one => one.Host.Docker("start", one.Container)));
            return listed.Sum(list => list.Lines.Length);
        }, count => count == keepers, Convergence);
        Figures.Print($"{running} of {keepers} containers that run always on a network of {BrimAddresses} addresses run {took.TotalSeconds:0.0} s "
            + "after the last fault was undone");
    }

    private static async Task StartStranded(LabHost host)
    {
        foreach (string keeper in (await host.Docker("ps", "-a", "--filter", "name=^keeper", "--filter", "status=exited", "--format", "{{.Names}}")).Lines)
        {
            if (Refusals.IsStranded((await host.Docker("inspect", "-f", "{{.State.Error}}", keeper)).Stdout))
            {
                // Docker does not delete a task that is still running.
                _ = await host.Exec("sh", "-c", $"""
                    ctr -a /run/docker/containerd/containerd.sock -n moby task rm -f $(docker inspect {keeper} |
                      jq -r '.[0].Id')
                    """);
                if (Refusals.IsStranded((await host.Docker("start", keeper)).Stderr))
                {
                    // The task has outlived containerd's record of its container, so ctr cannot remove it either.
                    _ = (await host.Docker("rm", "-f", keeper)).Output;
                    await RunKeeper(host, keeper);
                }
            }
        }
    }

    private async Task ComesToRest(ChaosRun run)
    {
        Stopwatch clock = Stopwatch.StartNew();
        await ClusterOracle.Agrees(Hosts, Convergence);
        Figures.Print($"links, FDB, neighbours, rules and names of every host equal the mesh {clock.Elapsed.TotalSeconds:0.0} s after the "
            + "last fault was undone");
        await Task.WhenAll(Hosts.Select(host => Eventually.Becomes($"no problem on {host.Name}", host.Status, Healthy, Convergence)));

        (int sent, IReadOnlyList<string> failures) = await Reachability.Try(Hosts);
        Nothing("a container is not reached", failures);
        Nothing("an address is held twice", await run.LastLook());
        Figures.Print($"every container reaches every other: {sent} pings by address and by name");
        await EveryAddressCanBeHad();
    }

    /// <summary>None was lost on its way between hosts: containers come until every address of the small network is in use.</summary>
    private async Task EveryAddressCanBeHad()
    {
        await Task.WhenAll(Hosts.Select(RemoveStopped));
        int number = 0;
        (int count, TimeSpan took) = await Eventually.Becomes("all addresses of the small network are in use", async () =>
        {
            await Task.WhenAll(Hosts.Select(host => host.Docker(
                "run", "-d", "--name", $"last-{Interlocked.Increment(ref number)}", "--network", Tight, "lab", "sleep", "100000")));
            return (await Node1.MeshNet("endpoint", "ls")).Lines.Count(line => line.StartsWith($"{Tight} ", StringComparison.Ordinal));
        }, count => count == TightAddresses, Convergence);
        await ClusterOracle.Agrees(Hosts);
        Figures.Print($"all {count} addresses of the small network were in use {took.TotalSeconds:0.0} s later: none was lost");
    }

    /// <summary>A stopped container keeps its --ip from all others.</summary>
    private static async Task RemoveStopped(LabHost host)
    {
        foreach (string id in (await host.Docker("ps", "-aq", "--filter", "name=^c[0-9]", "--filter", "status=created", "--filter", "status=exited")).Lines)
        {
            _ = (await host.Docker("rm", "-f", id)).Output;
        }
    }

    /// <summary>Through all prunes, what was created before the first of them can be started.</summary>
    private async Task AnchorsStart(ChaosNetwork[] networks)
    {
        foreach (ChaosNetwork network in networks)
        {
            _ = (await Node1.Docker(["rm", "-f", .. (await Node1.Docker("ps", "-q", "--filter", $"network={network.Name}")).Lines])).Stdout;
            await Eventually.Becomes(
                $"{AnchorOf(network)} starts", () => Node1.Docker("start", AnchorOf(network)), result => result.Ok, Convergence);
        }
    }

    private static string AnchorOf(ChaosNetwork network) => $"{ContainerWorker.Anchor}-{network.Name}";

    private static void Nothing(string what, IReadOnlyCollection<string> found) =>
        Assert.True(found.Count == 0, $"{what}:\n{string.Join('\n', found)}");

    private bool Healthy(string status) =>
        status.Contains($"{Hosts.Count} alive of {Hosts.Count}", StringComparison.Ordinal)
            && !status.Contains("problem:", StringComparison.Ordinal);
}
