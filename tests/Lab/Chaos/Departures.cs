namespace MeshNet.Lab.Tests.Chaos;

/// <summary>Takes hosts out of the mesh by <c>meshnet leave</c>, as docs/operations/remove-a-host.md says.</summary>
public sealed class Departures(ChaosJournal journal, string exposedNetwork)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private readonly HashSet<LabHost> _leaving = [];
    private readonly List<(LabHost Host, string Id)> _stopped = [];

    public Task Begin(LabHost host, ChaosRemedies remedies)
    {
        _leaving.Add(host);
        return Continue(host, remedies);
    }

    /// <summary>A leave that a fault has interrupted cannot be undone, so it is repeated until it succeeds.</summary>
    /// <returns>True if the host has left now, even if no other host can confirm it.</returns>
    public async Task<bool> Continue(LabHost host, ChaosRemedies remedies)
    {
        if (!_leaving.Contains(host))
        {
            return false;
        }

        string[] running = await LinesOf(host.Docker("ps", "-q"));
        _stopped.AddRange(running.Select(id => (host, id)));
        await host.Docker(Timeout, ["stop", "-t", "0", .. running]);
        await host.MeshNet("network", "unexpose", exposedNetwork);
        string[] clients = await LinesOf(host.MeshNet("client", "ls"));
        foreach (string row in clients.Where(row => row.Contains(host.Name, StringComparison.Ordinal)))
        {
            await host.MeshNet("client", "rm", row.Split(' ')[0]);
        }

        CommandResult leave = await host.Exec(Timeout, ["meshnet", "leave"]);
        journal.Write($"{host.Name}: meshnet leave: {(leave.Ok ? leave.Stdout : leave.Stderr).Trim()}");
        if (leave.Ok)
        {
            _leaving.Remove(host);
        }

        remedies.Read(leave);
        return leave.Ok || leave.Stderr.Contains("this host has left the mesh", StringComparison.Ordinal);
    }

    /// <summary>A host that was removed while it was leaving has joined again.</summary>
    public void End(LabHost host) => _leaving.Remove(host);

    /// <summary>Starts the containers that were stopped for a leave, unless they have been removed since.</summary>
    public async Task StartStopped()
    {
        foreach ((LabHost host, string id) in _stopped)
        {
            CommandResult start = await host.Docker(Timeout, ["start", id]);
            journal.Write($"{host.Name}: docker start {id}: {(start.Ok ? "done" : start.Stderr.Trim())}");
            if (!start.Ok)
            {
                journal.FailedByHand.Enqueue((host, id));
            }
        }
    }

    /// <returns>No lines if a fault fails the command.</returns>
    private static async Task<string[]> LinesOf(Task<CommandResult> command) =>
        await command is { Ok: true } result ? result.Lines : [];
}
