using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Docker.DotNet;
using MeshNet.Actors.Health;
using MeshNet.Actors.Plugin;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Daemon.Control;
using MeshNet.Docker.Engine;
using MeshNet.Docker.Import.Bridges;
using MeshNet.Hosting.Configuration;

namespace MeshNet.Features.Import;

public interface IImports
{
    /// <returns>The id of its <see cref="ConversionProgress"/>.</returns>
    /// <exception cref="ControlException">Another conversion is not finished.</exception>
    string Begin(ConversionRequest request);

    ConversionProgress[] List();
}

/// <summary>
/// Carries out conversions, one at a time, and recovers unfinished ones before it takes another. It is no actor of the
/// mesh, because a host that leaves or is removed meanwhile must still get its bridge back.
/// </summary>
internal sealed class Imports(MeshNetSettings settings) : IImports, IStatusSource
{
    /// <limit of="Management" beyond="the oldest is forgotten">Imports whose progress the daemon keeps</limit>
    private const int AttemptsMax = 16;

    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(5);

    private readonly ConversionStore _store = new(settings.StateDirectory);
    private readonly Channel<ConversionRequest> _requests = Channel.CreateBounded<ConversionRequest>(1);
    private readonly Lock _gate = new();

    /// <summary>Only the last can be under way.</summary>
    private readonly List<ConversionProgress> _attempts = [];

    /// <summary>No attempt is under way, and no record is unfinished.</summary>
    private bool _isIdle;

    public string Begin(ConversionRequest request)
    {
        lock (_gate)
        {
            return _isIdle && _requests.Writer.TryWrite(request)
                ? Add(request.Network)
                : throw ControlException.Conflict(
                    "another import is not finished on this host: wait for it, or see 'meshnet status'",
                    RefusalCode.Busy);
        }
    }

    public ConversionProgress[] List()
    {
        lock (_gate)
        {
            return [.. _attempts];
        }
    }

    public StatusReport AddTo(StatusReport status) => List() is [.., { IsDone: false } attempt]
        ? status with { Import = $"{attempt.Network}: {attempt.Steps.LastOrDefault("planning")}" }
        : status;

    /// <summary>An interrupted conversion may have left Docker unable to start.</summary>
    public void RepairDocker(ILoggingAdapter log)
    {
        // RunAsync reports a record that cannot be read.
        if (FindUnfinished(out _) is not { FragileStore: [_, ..] path, Bridge: var bridge })
        {
            return;
        }

        try
        {
            string copy = _store.CopyOfDatabase(bridge.Id);
            if (HalfRemovedBridge.Repair(path, bridge.Id, copy))
            {
                const string Text = "import of {0}: repaired the half-removed bridge in {1}, after saving that as {2}";
                log.Warning(Text, bridge.Name, path, copy);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.Info("import of {0}: {1} cannot be checked at the moment: {2}", bridge.Name, path, failure.Message);
        }
    }

    public async Task RunAsync(ActorSystem system, Func<CancellationToken, Task<MeshView>> view, CancellationToken stop)
    {
        ProblemReporter problems = new(system);
        ProblemReporter underWay = new(system);
        UndoneImports undone = new(_store, view, system);
        CliException? failure = null;
        while (true)
        {
            ConversionRecord? unfinished = FindUnfinished(out Problem? unreadable);
            bool isStuck = unreadable is not null || (unfinished is not null && failure is not null);
            Report(system, problems, unreadable, isStuck, failure);
            AnnounceRepairs(system);
            await undone.ReviewAsync(stop);
            underWay.Clear();
            system.EventStream.Publish(new Importing(Network: null));
            End(failure, isIdle: unfinished is null && unreadable is null);
            failure = null;
            if (isStuck)
            {
                RepairDocker(system.Log);
                await Task.Delay(s_retry, stop);
            }

            if (unfinished is not null)
            {
                Add(unfinished.Bridge.Name);
                failure = await AttemptAsync(
                    system, underWay, (host, say) => new Converter(host, _store, unfinished, say).RecoverAsync(stop));
            }
            else if (unreadable is null)
            {
                Task<ConversionRequest> next = _requests.Reader.ReadAsync(stop).AsTask();
                await undone.FollowAsync(until: next, stop);
                ConversionRequest request = await next;
                failure = await AttemptAsync(system, underWay, (host, say) => ConvertAsync(host, request, say, stop));
            }
        }
    }

    private async Task ConvertAsync(
        IConversionHost host, ConversionRequest request, Action<string> progress, CancellationToken stop)
    {
        Conversion conversion = (await BridgePlanner.ReadAsync(host, _store, stop)).Plan(request);
        if (conversion.Refusal is { } refusal)
        {
            throw new CliException(refusal);
        }

        if (conversion.Record is { } record)
        {
            await new Converter(host, _store, record, progress).RunAsync(conversion, stop);
        }
    }

    /// <returns>Null on success.</returns>
    private async Task<CliException?> AttemptAsync(
        ActorSystem system, ProblemReporter underWay, Func<IConversionHost, Action<string>, Task> work)
    {
        string network = List()[^1].Network;
        underWay.Report(ImportProblems.Slow.Raise(network, network));
        try
        {
            string socket = settings.DockerSocket;
            using DockerClient docker = EngineClient.Open(socket, DockerConversionHost.Limits, new(socket));
            using DaemonClient daemon = new(Path.Combine(settings.RunDirectory, OwnSocket.Name));
            await work(new DockerConversionHost(new(docker, TimeProvider.System), daemon), step =>
            {
                system.Log.Info("import of {0}: {1}", network, step);

                // At each step, because a recovery can begin before the plugin listens.
                system.EventStream.Publish(new Importing(network));
                lock (_gate)
                {
                    _attempts[^1] = _attempts[^1] with { Steps = _attempts[^1].Steps.Add(step) };
                }
            });
            return null;
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            string cause = failure is CliException ? failure.Message : $"{failure}";
            system.Log.Warning("import of {0}: {1}", network, cause);
            return failure as CliException ?? new(failure.Message);
        }
    }

    private ConversionRecord? FindUnfinished(out Problem? unreadable)
    {
        unreadable = null;
        try
        {
            return _store.ReadAll().FirstOrDefault(record => record.IsUnfinished);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            unreadable = ImportProblems.Unreadable.Raise("", failure.Message);
            return null;
        }
    }

    private void Report(
        ActorSystem system, ProblemReporter problems, Problem? unreadable, bool isStuck, CliException? failure)
    {
        string network = List().LastOrDefault()?.Network ?? "";
        Problem? stuck = isStuck && failure is not null
            ? ImportProblems.Unfinished.Raise(network, (network, failure.Message))
            : null;
        problems.Report(new[] { unreadable ?? stuck }.OfType<Problem>());
        ProblemBoard board = ProblemBoard.Of(system);
        board.Withdraw(notice => notice.Type == ImportProblems.Failed && notice.Subject == network);
        if (failure is not null && !isStuck)
        {
            board.Announce(ImportProblems.Failed.Raise(network, (network, failure.Message)));
        }
    }

    /// <summary>The copies are the record, because most repairs happen before the daemon has a status.</summary>
    private void AnnounceRepairs(ActorSystem system)
    {
        try
        {
            foreach ((string id, string copy) in _store.ListCopiesOfDatabase())
            {
                ProblemBoard.Of(system).Announce(ImportProblems.DatabaseRepaired.Raise(id, (id, copy)));
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Status reports that the folder cannot be read.
            system.Log.Debug("the copies of Docker's database cannot be listed: {0}", failure.Message);
        }
    }

    private string Add(string network)
    {
        lock (_gate)
        {
            _isIdle = false;
            _attempts.Add(new($"{Guid.NewGuid():N}", network, []));
            _attempts.RemoveRange(0, Math.Max(0, _attempts.Count - AttemptsMax));
            return _attempts[^1].Id;
        }
    }

    private void End(CliException? failure, bool isIdle)
    {
        lock (_gate)
        {
            _isIdle = isIdle;
            if (_attempts is [.., { IsDone: false } last])
            {
                _attempts[^1] =
                    last with { IsDone = true, Error = failure?.Message ?? "", Reason = failure?.Reason ?? "" };
            }
        }
    }
}
