using System.Diagnostics;

namespace MeshNet.Node.Api;

/// <summary>
/// Answers that cost something and that many may ask for: one is found at a time, and while it is young, whoever asks the same gets it again.
/// </summary>
internal sealed class SharedAnswers<T>(TimeSpan youth) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly Dictionary<string, (T Answer, long FoundAt)> _young = new(StringComparer.Ordinal);

    /// <param name="question">What tells it from others.</param>
    /// <param name="find">Finds the answer. Its failure is the asker's alone, and the next one tries again.</param>
    /// <param name="cancellation">Gives up.</param>
    public async Task<T> GetAsync(string question, Func<Task<T>> find, CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            foreach (string old in _young.Where(known => Stopwatch.GetElapsedTime(known.Value.FoundAt) >= youth).Select(known => known.Key).ToArray())
            {
                _young.Remove(old);
            }

            if (!_young.TryGetValue(question, out (T Answer, long FoundAt) found))
            {
                found = (await find().ConfigureAwait(false), Stopwatch.GetTimestamp());
                _young[question] = found;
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
