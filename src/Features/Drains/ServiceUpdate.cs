using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using MeshNet.Actors.Docker;
using MeshNet.Cli.Drains;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Docker.Engine;
using MeshNet.Hocon;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Features.Drains;

/// <param name="Service">As the user wrote it: <c>web</c> or <c>shop/web</c>.</param>
/// <param name="LockDirectory">Takes the file that keeps two updates of one service apart.</param>
internal sealed record UpdateRequest(
    string Service, ComposeCommand Compose, TimeSpan ReadyTimeout, TimeSpan DrainTimeout, string LockDirectory)
{
    private static readonly TimeSpan s_dockerTimeoutMin = TimeSpan.FromMinutes(1);

    public string Name => Service.Split('/')[^1];

    /// <summary>How long each of Docker's answers may take. A short timeout must not make the undoing fail.</summary>
    public TimeSpan DockerTimeout => ReadyTimeout > s_dockerTimeoutMin ? ReadyTimeout : s_dockerTimeoutMin;
}

/// <summary>
/// Starts a Compose service's new containers beside the old, and stops the old ones only after the new ones have taken
/// over. Until then any failure or interrupt removes the new ones.
/// </summary>
internal sealed class ServiceUpdate(UpdateRequest request, DaemonClient daemon, EngineAdapter engine, TextWriter output)
{
    private const int LogLinesMax = 10;

    private readonly DrainClient _drain = new(daemon, host: null, output);
    private readonly ReadinessClient _readiness = new(daemon, output, request.DockerTimeout);
    private string _title = "";
    private EngineContainer[] _old = [];

    /// <exception cref="CliException">The update was refused, or has been undone.</exception>
    public async Task RunAsync(CancellationToken cancellation)
    {
        _title = await FindTitleAsync(cancellation);
        using FileStream exclusive = Lock();
        _old = await ListAsync(cancellation);
        await CheckAsync(cancellation);
        try
        {
            await HandOverAsync(cancellation);
        }
        catch (Exception failure) when (failure is CliException or EngineException or OperationCanceledException)
        {
            string reason = cancellation.IsCancellationRequested ? "interrupted" : failure.Message;
            output.WriteLine($"undoing the update: {reason}");
            await UndoAsync(showsLogs: !cancellation.IsCancellationRequested);
            throw new CliException($"{_title} was not updated, and keeps {NamesOf(_old)}: {reason}");
        }

        // An old container that got its signal cannot serve again, so an interrupt no longer undoes anything.
        output.WriteLine($"stopping {NamesOf(_old)}");
        await RemoveAsync(_old);
        output.WriteLine($"updated {_title} on this host: {NamesOf(await ListAsync(CancellationToken.None))}");
    }

    private static string NamesOf(IEnumerable<EngineContainer> containers) =>
        string.Join(", ", containers.Select(one => one.Name).Order(StringComparer.Ordinal));

    private static string TitleOf(EngineContainer container) => ListedService.TitleOf(
        container.Labels.GetValueOrDefault(ComposeNames.ProjectLabel, ""),
        container.Labels.GetValueOrDefault(ComposeNames.ServiceLabel, ""));

    /// <summary>Runs Compose to its end, even after an interrupt, so that the undoing finds all containers.</summary>
    /// <returns>What it has printed, if that is captured.</returns>
    private static async Task<string> RunComposeAsync(string[] words, bool captures)
    {
        try
        {
            ProcessStartInfo start = new(words[0], words[1..]) { RedirectStandardOutput = captures };
            using Process compose = Process.Start(start)!;
            string printed = captures ? await compose.StandardOutput.ReadToEndAsync() : "";
            await compose.WaitForExitAsync();
            return compose.ExitCode == 0
                ? printed
                : throw new CliException($"'{ShellCommand.Of($"{words}")}' ended with code {compose.ExitCode}");
        }
        catch (Win32Exception missing)
        {
            string reason = Marshal.GetPInvokeErrorMessage(missing.NativeErrorCode);
            throw new CliException($"cannot run '{words[0]}': {reason}");
        }
    }

    /// <summary>Compose knows which project its options and directory mean.</summary>
    private async Task<string> FindTitleAsync(CancellationToken cancellation)
    {
        string[] ids = (await RunComposeAsync(request.Compose.List(request.Name), captures: true)).Split('\n');
        EngineContainer found = (await engine.ListContainersAsync(cancellation))
            .FirstOrDefault(one => one.Running && ids.Contains(one.Id))
            ?? throw new CliException(
                $"no container of {request.Name} runs on this host, so there is nothing to update: use Compose's 'up'");
        return request.Service == request.Name || NameComparer.AreOne(request.Service, TitleOf(found))
            ? TitleOf(found)
            : throw new CliException(
                $"the Compose command means {TitleOf(found)}, not {request.Service}: check its -p");
    }

    private FileStream Lock()
    {
        string path = Path.Combine(request.LockDirectory, $"update-{Uri.EscapeDataString(_title)}.lock");
        try
        {
            return new(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException) when (File.Exists(path))
        {
            throw new CliException($"another update of {_title} is under way on this host: wait for it");
        }
    }

    /// <summary>The containers that Compose counts for its scale, running or not.</summary>
    private async Task<EngineContainer[]> ListAsync(CancellationToken cancellation) =>
    [
        .. (await engine.ListContainersAsync(cancellation))
            .Where(one => TitleOf(one) == _title && ComposeJob.IsRegular(one.Labels)),
    ];

    private async Task<EngineContainer[]> ListNewAsync() =>
        [.. (await ListAsync(CancellationToken.None)).ExceptBy(_old.Select(one => one.Id), one => one.Id)];

    private async Task<ReadinessRow[]> ReadAsync(
        IEnumerable<EngineContainer> containers, CancellationToken cancellation) =>
        await Task.WhenAll(containers.Select(one => _readiness.ReadAsync(one.Id, cancellation)));

    private async Task CheckAsync(CancellationToken cancellation)
    {
        ReadinessRow[] rows = await ReadAsync(_old, cancellation);
        _readiness.FormerPorts = [.. rows.SelectMany(row => row.UnnamedPorts ?? []).Distinct()];
        if (!rows.Any(row => row.IsOnMesh))
        {
            throw new CliException(
                $"{_title} is on no mesh network, so its requests cannot be moved: use Compose's 'up'");
        }

        string[] stacks = [.. _old.Select(one => $"container:{one.Id}")];
        ImmutableArray<EngineContainer> all = await engine.ListContainersAsync(cancellation);
        if (all.FirstOrDefault(one => stacks.Contains(one.NetworkMode)) is { } sidecar)
        {
            throw new CliException(
                $"{sidecar.Name} shares the network stack of {_title}, and would lose it: use Compose's 'up' for both");
        }

        if (Array.Find(rows, row => row.Data.Length > 0) is { } keeper)
        {
            string declare = ShellCommand.Of($"meshnet service use {_title} --all");
            throw new CliException(
                $"{_title} keeps data in {keeper.Data}, and an update runs two containers at once: use Compose's 'up', "
                + $"which stops the old one first. If they may share that data as replicas, run '{declare}'");
        }
    }

    private async Task HandOverAsync(CancellationToken cancellation)
    {
        output.WriteLine($"starting new containers of {_title} beside {NamesOf(_old)}");
        await StartNewAsync();
        EngineContainer[] started = await ListNewAsync();
        if (started.Length != _old.Length)
        {
            throw new CliException($"Compose has created {started.Length} new containers instead of {_old.Length}");
        }

        // Whatever their health, they get no request that an old one can serve until all of them have passed.
        ReadinessRow[] added = [.. (await ReadAsync(started, cancellation)).Select(row => row with { Restarts = 0 })];
        await DrainAsync(started, cancellation);
        await _readiness.WaitAsync(added, request.ReadyTimeout, cancellation);
        await ResumeAsync(started, cancellation);

        output.WriteLine($"draining {NamesOf(_old)}");
        DrainOutcome outcome = await DrainAndWaitAsync(_old, () => StayReadyAsync(added, cancellation), cancellation);
        if (outcome.Needed.Length > 0)
        {
            throw new CliException($"the new containers get no requests for {Printable.List(outcome.Needed)}");
        }

        Array.ForEach([.. outcome.Exceptions()], output.WriteLine);
        if (outcome.Remaining.Length > 0)
        {
            string limit = Durations.Format(request.DrainTimeout);
            output.WriteLine($"no longer waiting for {outcome.Remaining} after {limit}");
        }
    }

    private async Task StartNewAsync()
    {
        try
        {
            await RunComposeAsync(request.Compose.Scale(request.Name, 2 * _old.Length), captures: false);
        }
        catch (CliException failure)
        {
            throw new CliException(
                $"{failure.Message}. If the service has 'container_name' or 'ports', which two containers cannot "
                + "share, remove the name and publish the port with the label meshnet.ingress");
        }
    }

    private async Task StayReadyAsync(ReadinessRow[] containers, CancellationToken cancellation)
    {
        ReadinessRow[] rows = await _readiness.ReadRunningAsync(containers, cancellation);
        if (Array.Find(rows, row => row.State != ReadinessRow.Ready) is { } failed)
        {
            throw new CliException($"{failed.Name} {failed.Reason}");
        }
    }

    private async Task UndoAsync(bool showsLogs)
    {
        EngineContainer[] started = await ListNewAsync();
        foreach (EngineContainer one in showsLogs ? started : [])
        {
            string[] log = await engine.ReadLogAsync(one.Id, LogLinesMax);
            Array.ForEach(log, line => output.WriteLine($"{one.Name} | {line}"));
        }

        try
        {
            await ResumeAsync(_old, CancellationToken.None);
            if (started.Any(one => one.Running))
            {
                await DrainAndWaitAsync(started, check: null, CancellationToken.None);
            }
        }
        catch (CliException failure)
        {
            // Once the new containers are gone, the old ones get the requests even if they are still drained.
            output.WriteLine($"removing the new containers without a drain: {failure.Message}");
        }

        await RemoveAsync(started);
    }

    private async Task<DrainOutcome> DrainAndWaitAsync(
        EngineContainer[] containers, Func<Task>? check, CancellationToken cancellation)
    {
        await DrainAsync(containers, cancellation);
        return await _drain.WaitAsync([.. containers.Select(one => one.Id)], request.DrainTimeout, check, cancellation);
    }

    private async Task DrainAsync(EngineContainer[] containers, CancellationToken cancellation)
    {
        if (await OnMeshAsync(containers, cancellation) is { } some)
        {
            await _drain.DrainAsync(some, cancellation);
        }
    }

    private async Task ResumeAsync(EngineContainer[] containers, CancellationToken cancellation)
    {
        if (await OnMeshAsync(containers, cancellation) is { } some)
        {
            await _drain.ResumeAsync(some, cancellation);
        }
    }

    /// <returns>Null if none runs on a mesh network, because a request without containers means the host.</returns>
    private async Task<DrainRequest?> OnMeshAsync(EngineContainer[] containers, CancellationToken cancellation)
    {
        ImmutableArray<string> ids =
            [.. (await ReadAsync(containers, cancellation)).Where(row => row.IsOnMesh).Select(row => row.Id)];
        return ids.IsEmpty ? null : new() { Containers = ids };
    }

    private Task RemoveAsync(EngineContainer[] containers) => Task.WhenAll(containers.Select(async one =>
    {
        await engine.StopContainerAsync(one.Id, CancellationToken.None);
        await engine.RemoveContainerAsync(one.Id, CancellationToken.None);
    }));
}
