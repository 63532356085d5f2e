using MeshNet.Actors.Docker;
using MeshNet.Contracts;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>Carries out a conversion or its undoing, and restores the bridge if a conversion fails.</summary>
/// <param name="progress">Takes a line for each step.</param>
public sealed class Converter(IConversionHost host, ConversionStore store, Action<string> progress)
{
    /// <summary>The reason of a failure if another host has just created the mesh network.</summary>
    public const string NameTaken = "name-taken";

    /// <summary>In pauses. The daemon lists Docker's containers at least every 30 s.</summary>
    private const int AttemptsMax = 400;

    /// <exception cref="CliException">It has failed; the message says in which state the network is.</exception>
    public Task RunAsync(Conversion conversion, CancellationToken cancellation) => conversion.Record!.IsUndo
        ? UndoAsync(conversion, cancellation)
        : ConvertAsync(conversion, conversion.Record, cancellation);

    private static bool IsFailure(Exception failure) => failure is EngineException or CliException or IOException;

    private async Task ConvertAsync(Conversion conversion, ConversionRecord record, CancellationToken cancellation)
    {
        string name = record.Bridge.Name;
        string step = "beginning";
        store.Write(record with { Step = step });
        try
        {
            // The mesh checks the network before any container is touched. Docker gets it when the bridge has gone.
            if (conversion.NewNetwork is { } network)
            {
                Note($"creating mesh network {name}");
                await host.CreateMeshNetworkAsync(network, cancellation);
            }

            Reattachment work = new(host, name, conversion.Moves, Note);
            await work.AttachAsync(bridge: null, cancellation);
            if (conversion.Exposure is { } exposure)
            {
                Note($"exposing mesh network {name}");
                await InsistAsync(() => host.ExposeAsync(exposure, cancellation), "unsupported", cancellation);
            }

            foreach (HostContainer container in await work.StoppedAsync(cancellation))
            {
                await work.StartAsync(container, cancellation);
            }

            await ReportExitedAsync(work, cancellation);
            store.Write(record with { Step = "" });
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            if (failure is CliException { Reason: NameTaken })
            {
                // Another host was faster.
                record = record with { OwnsNetwork = false };
            }

            string cause = $"{step} failed: {failure.Message.TrimEnd('.')}";
            progress($"{step} failed, so the bridge is restored");
            throw new CliException($"{cause}. {await RestoreAsync(record, cancellation)}")
            {
                Reason = (failure as CliException)?.Reason ?? "",
            };
        }

        progress($"{name} is a mesh network. To go back: {ConversionRecord.CommandFor(name, isUndo: true)}");

        void Note(string next)
        {
            step = next;
            store.Write(record with { Step = step });
            progress(step);
        }
    }

    /// <returns>The outcome, as a sentence.</returns>
    private async Task<string> RestoreAsync(ConversionRecord record, CancellationToken cancellation)
    {
        record = record with { IsUndo = true };
        try
        {
            record = record with { Containers = record.ContainersIn(await host.SurveyAsync(cancellation)) };
            string[] errors = await ReturnAsync(record, UndoPlanner.MovesOf(record), cancellation);
            return errors.Length == 0
                ? "The bridge is restored"
                : $"The bridge is restored, but {string.Join("; ", errors)}";
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            return $"Restoring the bridge failed too: {failure.Message.TrimEnd('.')}. "
                + $"When that is corrected, run '{record.Command}'";
        }
    }

    private async Task UndoAsync(Conversion conversion, CancellationToken cancellation)
    {
        ConversionRecord record = conversion.Record!;
        store.Write(record with { Step = "beginning" });
        string[] errors;
        try
        {
            errors = await ReturnAsync(record, conversion.Moves, cancellation);
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            throw new CliException(
                $"the last step failed: {failure.Message.TrimEnd('.')}. When that is corrected, repeat this command");
        }

        if (errors.Length > 0)
        {
            throw new CliException($"{record.Bridge.Name} is a bridge again, but {string.Join("; ", errors)}");
        }

        progress($"{record.Bridge.Name} is a bridge again");
    }

    /// <returns>Why containers did not start. One that cannot must not keep the others down.</returns>
    private async Task<string[]> ReturnAsync(
        ConversionRecord record, ImmutableArray<Move> moves, CancellationToken cancellation)
    {
        string name = record.Bridge.Name;
        Reattachment work = new(host, name, moves, Note);
        await work.AttachAsync(record.Bridge, cancellation);
        List<string> errors = [];
        foreach (HostContainer container in await work.StoppedAsync(cancellation))
        {
            try
            {
                await work.StartAsync(container, cancellation);
            }
            catch (EngineException refusal) when (refusal.Fault == EngineFault.Refused)
            {
                errors.Add($"container {container.Name} does not start: {refusal.Message}");
            }
        }

        await ReportExitedAsync(work, cancellation);
        await LeaveMeshNetworkAsync(record, Note, cancellation);
        store.Delete(name);
        return [.. errors];

        void Note(string step)
        {
            try
            {
                store.Write(record with { Step = step });
            }
            catch (IOException failure)
            {
                // A full disk must not keep the containers from their bridge, and the earlier record is enough.
                progress($"warning: the next step could not be recorded: {failure.Message}");
            }

            progress(step);
        }
    }

    /// <summary>Comes last, so that the containers are back on their bridge even if the daemon is down.</summary>
    private async Task LeaveMeshNetworkAsync(
        ConversionRecord record, Action<string> note, CancellationToken cancellation)
    {
        string name = record.Bridge.Name;
        MeshUsage mesh = await host.ReadMeshAsync(cancellation);
        if (mesh.Networks.FirstOrDefault(one => one.Network.Name == name) is not { } network)
        {
            return;
        }

        if (network.IsExposed)
        {
            note($"unexposing mesh network {name}");
            await host.UnexposeAsync(name, cancellation);
        }

        if (record.HostsThatNeed(network, mesh) is [_, ..] hosts)
        {
            progress($"mesh network {name} stays for {Printable.List(hosts)}");
        }
        else if (record.OwnsNetwork)
        {
            note($"removing mesh network {name}");
            await InsistAsync(() => host.RemoveMeshNetworkAsync(name, cancellation), "in-use", cancellation);
        }
    }

    /// <summary>Repeats a request that the daemon refuses because it has not noticed a change in Docker yet.</summary>
    private async Task InsistAsync(Func<Task> request, string reason, CancellationToken cancellation)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await request();
                return;
            }
            catch (CliException refusal) when (refusal.Reason == reason && attempt < AttemptsMax)
            {
                await host.PauseAsync(cancellation);
            }
        }
    }

    private async Task ReportExitedAsync(Reattachment work, CancellationToken cancellation)
    {
        foreach (HostContainer container in await work.StoppedAsync(cancellation))
        {
            string logs = ShellCommand.Of($"docker logs {container.Name}");
            progress($"warning: container {container.Name} is not running: see '{logs}'");
        }
    }
}
