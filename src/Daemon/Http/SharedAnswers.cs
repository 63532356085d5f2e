using System.Diagnostics;

namespace MeshNet.Daemon.Http;

/// <summary>A cache for expensive results: one is computed at a time, and identical requests share it until it expires.</summary>
public sealed class SharedAnswers<T>(TimeSpan timeToLive) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly Dictionary<string, (T Answer, long FoundAt)> _cache = new(StringComparer.Ordinal);

    /// <param name="question">The cache key.</param>
    /// <param name="find">Computes the result. A failure is not cached, so the next caller retries.</param>
    public async Task<T> GetAsync(string question, Func<Task<T>> find, CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation);
        try
        {
            foreach (string old in _cache.Where(known => Stopwatch.GetElapsedTime(known.Value.FoundAt) >= timeToLive).Select(known => known.Key).ToArray())
            {
                _cache.Remove(old);
            }

            if (!_cache.TryGetValue(question, out (T Answer, long FoundAt) found))
            {
                found = (await find(), Stopwatch.GetTimestamp());
                _cache[question] = found;
            }

            return found.Answer;
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();
}
