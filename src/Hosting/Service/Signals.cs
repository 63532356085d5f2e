using System.Runtime.InteropServices;

namespace MeshNet.Hosting.Service;

/// <summary>
/// Handles signals from startup on: SIGTERM stops the daemon, and SIGHUP, fatal by default, reloads its settings. A signal that arrives before the daemon is ready is
/// deferred.
/// </summary>
public sealed class Signals : IDisposable
{
    private readonly TaskCompletionSource _stopping = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private readonly PosixSignalRegistration _term;
    private readonly PosixSignalRegistration _hangUp;
    private Action? _reload;
    private bool _reloadWaits;

    public Signals()
    {
        _term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, context =>
        {
            context.Cancel = true;
            _stopping.TrySetResult();
        });
        _hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, context =>
        {
            context.Cancel = true;
            HangUp();
        });
    }

    /// <summary>Completes on SIGTERM or cancellation.</summary>
    public async Task UntilStopAsync(CancellationToken stop)
    {
        using CancellationTokenRegistration registration = stop.Register(() => _stopping.TrySetResult());
        await _stopping.Task;
    }

    /// <summary>Sets the SIGHUP handler.</summary>
    public void OnHangUp(Action reload)
    {
        bool isDue;
        lock (_gate)
        {
            _reload = reload;
            isDue = _reloadWaits;
        }

        if (isDue)
        {
            reload();
        }
    }

    public void Dispose()
    {
        _term.Dispose();
        _hangUp.Dispose();
    }

    private void HangUp()
    {
        Action? reload;
        lock (_gate)
        {
            reload = _reload;
            _reloadWaits = reload is null;
        }

        reload?.Invoke();
    }
}
