namespace MeshNet.Actors.Docker;

/// <summary>The search for a starting container's process, which is then held until <see cref="Dispose"/>.</summary>
internal sealed class ProcessSearch : IDisposable
{
    private readonly CancellationTokenSource _end = new();
    private int _hasEnded;

    public ProcessSearch(IContainerProcesses processes, string containerId) => Result = processes.HoldAsync(containerId, _end.Token);

    public Task<StartingProcess> Result { get; }

    /// <summary>0 while no process has been found.</summary>
    public int ProcessId => Result.IsCompletedSuccessfully ? Result.Result.Id : 0;

    /// <summary>
    /// Resumes the process, or ends the search. A search that went on would take the next run's process, which only one can hold. Any thread may call this, repeatedly.
    /// </summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _hasEnded, 1) != 0)
        {
            return;
        }

        _end.Cancel();
        _end.Dispose();
        Result.ContinueWith(
            found => found.Result.Dispose(),
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnRanToCompletion | TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }
}
