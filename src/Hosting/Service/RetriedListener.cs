using Akka.Event;
using MeshNet.Contracts;

namespace MeshNet.Hosting.Service;

/// <summary>
/// Opens an API's listener, with retries. A port in use, a missing address or a bad certificate must not delay containers, so it is reported as a problem
/// until a retry succeeds.
/// </summary>
/// <param name="name">The API's name in the log.</param>
/// <param name="closed">The problem to report, which takes the error.</param>
public sealed class RetriedListener(string name, ProblemType<string> closed, ILoggingAdapter log, TimeSpan interval) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Task _repeating = Task.CompletedTask;
    private volatile Problem? _problem;

    /// <summary>Why the listener is closed; null if it is open or not wanted.</summary>
    public Problem? Problem => _problem;

    /// <summary>Returns after the first attempt, and retries in the background if that failed.</summary>
    public async Task OpenAsync(Func<Task> open)
    {
        if (!await TryAsync(open))
        {
            _repeating = RepeatAsync(open);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _repeating;
        _stop.Dispose();
    }

    private async Task RepeatAsync(Func<Task> open)
    {
        do
        {
            await Task.Delay(interval, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!_stop.IsCancellationRequested && !await TryAsync(open));
    }

    private async Task<bool> TryAsync(Func<Task> open)
    {
        try
        {
            await open();
            if (_problem is not null)
            {
                log.Info("{0} is listening now", name);
            }

            _problem = null;
            return true;
        }
        catch (ControlException failure)
        {
            Problem problem = closed.Raise("", failure.Message);
            if (_problem != problem)
            {
                _problem = problem;
                log.Warning("{0}", _problem);
            }

            return false;
        }
    }
}
