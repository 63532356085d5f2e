namespace MeshNet.Dns;

/// <summary>
/// Caches a sandbox's routes for a second, because each read costs two threads. Failures are cached too, so a host that is out of file descriptors is not asked
/// for more on every query.
/// </summary>
internal sealed class CachedRoutes(Func<Task<(string V4, string V6)>> read, TimeProvider time)
{
    private static readonly TimeSpan Age = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private Task<(string V4, string V6)>? _routes;
    private long _readAt;

    /// <exception cref="IOException">The routes could not be read.</exception>
    public Task<(string V4, string V6)> ReadAsync()
    {
        lock (_gate)
        {
            if (_routes is null || (_routes.IsCompleted && time.GetElapsedTime(_readAt) >= Age))
            {
                _readAt = time.GetTimestamp();
                _routes = read();
            }

            return _routes;
        }
    }
}
