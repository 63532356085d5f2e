using Akka.Actor;
using Akka.Event;
using MeshNet.Actors.Events;
using MeshNet.Node.Api;
using MeshNet.Node.Contracts;
using MeshNet.Node.Metrics;

namespace MeshNet.Node.Events;

/// <summary>Looks every few seconds at what nobody publishes: the problems of this host, and how far removals have come.</summary>
public sealed class HostWatch : IAsyncDisposable
{
    private readonly IMeshControl _control;
    private readonly ActorSystem _system;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _looking;

    /// <param name="system">Each <see cref="HostSnapshot"/> is published on its event stream.</param>
    /// <param name="interval">Between two looks. Each asks all parts of the daemon.</param>
    public HostWatch(IMeshControl control, ActorSystem system, TimeSpan interval)
    {
        _control = control;
        _system = system;
        _looking = Task.Run(() => RunAsync(interval));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _looking.ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task RunAsync(TimeSpan interval)
    {
        try
        {
            while (true)
            {
                await Task.Delay(interval, _stop.Token).ConfigureAwait(false);
                await TryLookAsync().ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // Disposed of.
        }
    }

    /// <summary>A look that fails must not end the watch, nor the daemon that waits for its end.</summary>
    private async Task TryLookAsync()
    {
        try
        {
            await LookAsync().ConfigureAwait(false);
        }
        catch (Exception failure) when (!_stop.IsCancellationRequested)
        {
            _system.Log.Error(failure, "events of this host's problems are late: a look at them failed, and is repeated");
        }
    }

    private async Task LookAsync()
    {
        Figures figures = await _control.FiguresAsync(_stop.Token).ConfigureAwait(false);
        StatusReport status = figures.Status;
        EpochReport? epoch = status.NodeId.Length > 0 ? await EpochAsync().ConfigureAwait(false) : null;
        _system.EventStream.Publish(new HostSnapshot([.. status.Problems.Except(status.MeshProblems)], epoch)
        {
            IsAnswered = figures.Told is null or { Missing.IsEmpty: true },
        });
    }

    private async Task<EpochReport?> EpochAsync()
    {
        try
        {
            return await _control.AskAsync<EpochReport>(GetEpoch.Instance, _stop.Token).ConfigureAwait(false);
        }
        catch (ControlException refused)
        {
            // The status says what is stuck.
            _system.Log.Debug("removals cannot be looked at: {0}", refused.Message);
            return null;
        }
    }
}
