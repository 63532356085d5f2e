namespace MeshNet.Linux.Host;

/// <summary>Reports the failures of tasks that are never awaited. .NET drops their exceptions.</summary>
public static class BackgroundTasks
{
    /// <summary>Raised from any thread. Without a subscriber the failure goes to standard error.</summary>
    public static event Action<BackgroundFailure>? Failed;

    /// <summary>For a task that serves one client or request.</summary>
    /// <param name="what">The subject of "... failed".</param>
    public static void Observe(this Task task, string what) => Watch(task, what, isLoop: false);

    /// <summary>For a task that has to run as long as its owner lives.</summary>
    /// <param name="what">The subject of "... failed".</param>
    public static void ObserveLoop(this Task task, string what) => Watch(task, what, isLoop: true);

    private static void Watch(Task task, string what, bool isLoop) => task.ContinueWith(
        faulted => (Failed ?? Print)(new(what, faulted.Exception!.GetBaseException(), isLoop)),
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    private static void Print(BackgroundFailure failure) => Console.Error.WriteLine($"meshnet: {failure.What} failed: {failure.Cause}");
}

/// <param name="IsLoop">The task was a long-running loop, which has now stopped.</param>
public sealed record BackgroundFailure(string What, Exception Cause, bool IsLoop);
