using Akka.Actor;
using Akka.Event;
using MeshNet.Actors.Events;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;

namespace MeshNet.Daemon.Events;

/// <summary>
/// Polls every few seconds for state that no actor publishes: this host's problems, and the progress of removals.
/// </summary>
public sealed class HostWatch : IAsyncDisposable
{
    private readonly IMeshControl _control;
    private readonly ActorSystem _system;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _polling;

    /// <param name="system">Each <see cref="HostSnapshot"/> is published on its event stream.</param>
    /// <param name="interval">The poll interval. Each poll queries all parts of the daemon.</param>
    public HostWatch(IMeshControl control, ActorSystem system, TimeSpan interval)
    {
        _control = control;
        _system = system;
        _polling = Task.Run(() => RunAsync(interval));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _polling;
        _stop.Dispose();
    }

    private async Task RunAsync(TimeSpan interval)
    {
        try
        {
            while (true)
            {
                await Task.Delay(interval, _stop.Token);
                await TryPollAsync();
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // Disposed of.
        }
    }

    /// <summary>A failed poll must not end the loop, nor crash the daemon that awaits it.</summary>
    private async Task TryPollAsync()
    {
        try
        {
            await PollAsync();
        }
        catch (Exception failure) when (!_stop.IsCancellationRequested)
        {
            _system.Log.Error(failure, "polling this host's problems failed and will be retried; their events are delayed");
        }
    }

    private async Task PollAsync()
    {
        Figures figures = await _control.FiguresAsync(_stop.Token);
        StatusReport status = figures.Status;
        EpochReport? epoch = status.NodeId.Length > 0 ? await EpochAsync() : null;
        _system.EventStream.Publish(new HostSnapshot(figures.Problems, epoch)
        {
            IsAnswered = figures.Told is null or { Missing.IsEmpty: true },
        });
    }

    private async Task<EpochReport?> EpochAsync()
    {
        try
        {
            return await _control.AskAsync<EpochReport>(GetEpoch.Instance, _stop.Token);
        }
        catch (ControlException refused)
        {
            // The status says what is stuck.
            _system.Log.Debug("the state of removals cannot be read: {0}", refused.Message);
            return null;
        }
    }
}
