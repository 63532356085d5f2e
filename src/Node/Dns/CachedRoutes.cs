namespace MeshNet.Node.Dns;

/// <summary>
/// A sandbox's routes, read at most once a second however many queries want to know: each look costs two threads. A failed look counts
/// as one, so that a host without free descriptors is not asked for more with every query.
/// </summary>
internal sealed class CachedRoutes(Func<Task<(string V4, string V6)>> read, TimeProvider time)
{
    private static readonly TimeSpan Age = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private Task<(string V4, string V6)>? _routes;
    private long _readAt;

    /// <exception cref="IOException">They could not be read.</exception>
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
