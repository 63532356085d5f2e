namespace MeshNet.Lab.Tests.Chaos;

/// <summary>Does to a lab what a plan says, and undoes all of it at the end.</summary>
public sealed class FaultRunner(DockerLab lab, HostTroubles troubles, Departures departures, ChaosJournal journal)
{
    /// <summary>dockerd looks 15 s for the plugin of each network and stale endpoint when it is alone.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    /// <summary>For a host that was removed to hear of it, when all cuts have ended.</summary>
    private static readonly TimeSpan Healed = TimeSpan.FromMinutes(2);

    private readonly ChaosRemedies _remedies = new(lab, journal);
    private readonly SortedDictionary<string, int> _done = new(StringComparer.Ordinal);

    /// <summary>How often each kind of action was done.</summary>
    public IReadOnlyDictionary<string, int> Done => _done;

    /// <summary>Carries out a plan, then waits to be stopped. Pauses keep their length: a slow machine does less, not faster.</summary>
    public async Task Run(IReadOnlyList<ChaosStep> plan, CancellationToken stop)
    {
        TimeSpan last = TimeSpan.Zero;
        foreach (ChaosStep step in plan)
        {
            await Pause(step.At - last, stop);
            if (stop.IsCancellationRequested)
            {
                return;
            }

            last = step.At;
            journal.Write($"fault: {step.Action}");
            await Do(step.Action);
            journal.Write($"fault done: {step.Action}");
            _done[step.Action.Kind] = _done.GetValueOrDefault(step.Action.Kind) + 1;
        }
        await Pause(System.Threading.Timeout.InfiniteTimeSpan, stop);
    }

    public async Task UndoAll()
    {
        await Do(new Heal());
        await Task.WhenAll(lab.Hosts.Where(host => troubles.IsIn(host.Number)).Select(async host =>
        {
            await Do(new Boot(host.Number));
            await Do(new Restart(host.Number, LabHost.MeshNetDaemon));
            await Do(new Restart(host.Number, LabHost.DockerDaemon));
        }));
        foreach (int host in troubles.Removed)
        {
            // It hears of its removal when it can be reached again.
            await Eventually.Becomes($"host {host} is in the mesh again", () => JoinAgain(host), joined => joined, Healed);
        }

        await Eventually.Becomes(
            "no removal is asked for", _remedies.RemoveFormerIdentities, ids => ids.Length == 0, Healed);
        await departures.StartStopped();
        journal.Write("all faults undone");
    }

    /// <summary>Any other host will do. One without a majority locks the host out, and completes the removal later.</summary>
    private async Task RemoveHost(int target)
    {
        foreach (LabHost by in lab.Hosts.Where(host => host.Number != target && !troubles.IsIn(host.Number)))
        {
            CommandResult removal = await by.MeshNet("node", "rm", $"docker-node{target}", "--force");
            journal.Write($"{by.Name}: {(removal.Ok ? removal.Stdout : removal.Stderr).Trim()}");
            if (removal.Ok)
            {
                troubles.Remove(target);
                return;
            }
        }
    }

    /// <summary>What the status of a host that was removed says: join it, and restart its containers.</summary>
    /// <returns>False while it has not heard of its removal, or reaches nobody to join.</returns>
    private async Task<bool> JoinAgain(int number)
    {
        LabHost host = lab.Hosts[number - 1];
        bool hasLeft = await departures.Continue(host, _remedies);
        CommandResult status = await host.MeshNet("status");
        if (!troubles.Removed.Contains(number))
        {
            return true;
        }

        // A join that was tried in vain has left the host without any mesh.
        string[] signs = ["this host was removed from the mesh (", "this host is not in a mesh"];
        if (!hasLeft && !signs.Any(text => status.Stdout.Contains(text, StringComparison.Ordinal)))
        {
            return false;
        }

        foreach (LabHost through in lab.Hosts.Where(other => other != host && !troubles.Removed.Contains(other.Number) && !troubles.IsIn(other.Number)))
        {
            // The token that founded the lab ends with its host's removal.
            string line = (await through.MeshNet("token")).Stdout;
            CommandResult join = await host.Exec(Timeout, ["meshnet", "join", "--token", "-", through.Address], line);
            journal.Write($"{host.Name}: {(join.Ok ? join.Stdout : join.Stderr).Trim()}");
            _remedies.Read(join);
            if (join.Ok && join.Stdout.StartsWith("joined", StringComparison.Ordinal))
            {
                string[] running = (await host.Docker("ps", "-q")).Lines;
                if (running.Length > 0)
                {
                    CommandResult restarted = await host.Docker(Timeout, ["restart", "-t", "0", .. running]);
                    journal.Write($"{host.Name}: restarted {running.Length} containers {restarted.Stderr.Trim()}");
                    Array.ForEach([.. running.Except(restarted.Lines)], id => journal.FailedByHand.Enqueue((host, id)));
                }

                departures.End(host);
                troubles.Rejoin(number, journal.Now);
                return true;
            }
        }

        return false;
    }

    /// <summary>Ends without an exception when it is stopped.</summary>
    private static Task Pause(TimeSpan time, CancellationToken stop) =>
        Task.Delay(time, stop).ContinueWith(_ => { }, TaskScheduler.Default);

    private async Task Do(ChaosAction action)
    {
        switch (action)
        {
            case Split(var sides):
                troubles.Begin(HostTroubles.Everywhere);
                foreach ((int one, int other) in sides.Pairs)
                {
                    await Script("cut", $"{one}", $"{other}");
                }

                break;
            case CutOneWay(var from, var to):
                troubles.Begin(HostTroubles.Everywhere);
                await Script("cut", "--one-way", $"{from}", $"{to}");
                break;
            case Isolate(var host):
                troubles.Begin(HostTroubles.Everywhere);
                await Script("cut", $"{host}");
                break;
            case Heal:
                await Script("heal");
                troubles.End(HostTroubles.Everywhere, journal.Now);
                break;
            case Crash(var host):
                troubles.Begin(host);
                await Script("crash", $"{host}");
                break;
            case Boot(var host):
                await Script("boot", $"{host}");
                troubles.End(host, journal.Now);
                break;
            case Remove(var host):
                troubles.Begin(host);
                await RemoveHost(host);
                break;
            case Leave(var host):
                troubles.Begin(host);
                troubles.Remove(host);
                await departures.Begin(lab.Hosts[host - 1], _remedies);
                break;
            case Rejoin(var host):
                // If it cannot join yet, it stays removed until all faults are undone.
                await JoinAgain(host);
                troubles.End(host, journal.Now);
                break;
            case Kill(var host, var daemon):
                troubles.Begin(host);
                await Script("stop", $"{host}", daemon, "KILL");
                break;
            case Restart(var host, var daemon):
                await Script("start", $"{host}", daemon);
                troubles.End(host, journal.Now);
                break;
            default:
                throw new InvalidOperationException($"nobody knows how to {action}");
        }
    }

    private async Task Script(string name, params string[] arguments) => _ = (await lab.Script(name, arguments, Timeout)).Output;
}
