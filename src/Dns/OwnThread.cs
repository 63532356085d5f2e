namespace MeshNet.Dns;

/// <summary>Runs blocking kernel calls on a dedicated thread, keeping the thread pool free to answer queries.</summary>
internal static class OwnThread
{
    public static Task RunAsync(Action action) =>
        Task.Factory.StartNew(action, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public static Task<T> RunAsync<T>(Func<T> function) =>
        Task.Factory.StartNew(function, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
