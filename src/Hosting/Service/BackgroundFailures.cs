using Akka.Event;
using MeshNet.Linux.Host;

namespace MeshNet.Hosting.Service;

/// <summary>Logs the failures of <see cref="BackgroundTasks"/>, and reports a crashed loop as a problem.</summary>
public sealed class BackgroundFailures : IDisposable
{
    private readonly ILoggingAdapter _log;
    private volatile Problem? _problem;

    public BackgroundFailures(ILoggingAdapter log)
    {
        _log = log;
        BackgroundTasks.Failed += OnFailed;
    }

    /// <summary>Describes the last loop that failed; null if none has.</summary>
    public Problem? Problem => _problem;

    public void Dispose() => BackgroundTasks.Failed -= OnFailed;

    private void OnFailed(BackgroundFailure failure)
    {
        _log.Error(failure.Cause, "{0} failed because of a bug", failure.What);
        if (failure.IsLoop)
        {
            _problem = DaemonFault.TaskFailed.Raise(failure.What, (task: failure.What, error: failure.Cause.Message));
        }
    }
}
