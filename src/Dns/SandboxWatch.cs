using MeshNet.Linux.Files;
using MeshNet.Linux.Interop;

namespace MeshNet.Dns;

/// <summary>
/// Tells when the engine creates a sandbox's file. In a burst of starts that is seconds after the container has joined its network, and polling for that long would slow
/// the burst down. Thread-safe.
/// </summary>
internal sealed class SandboxWatch : IDisposable
{
    private readonly Lock _lock = new();
    private DirectoryWatch? _watch;
    private TaskCompletionSource? _next;
    private bool _hasEnded;

    /// <returns>Completes when any watched directory gets a new file. Null if this one cannot be watched, so the caller must poll.</returns>
    public Task? NextFileIn(string directory)
    {
        lock (_lock)
        {
            try
            {
                return !_hasEnded && (_watch ??= DirectoryWatch.Open(_ => Wake(), Wake, _ => Dispose())).Add(directory)
                    ? (_next ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task
                    : null;
            }
            catch (SystemCallException)
            {
                // The inotify limit is reached. Polling finds the file as well, and only costs CPU time.
                _hasEnded = true;
                return null;
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _hasEnded = true;
        }

        // Outside the lock, because this waits for the callbacks.
        _watch?.Dispose();
        Wake();
    }

    private void Wake()
    {
        lock (_lock)
        {
            _next?.SetResult();
            _next = null;
        }
    }
}
