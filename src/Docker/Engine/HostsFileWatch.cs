using MeshNet.Linux.Files;

namespace MeshNet.Docker.Engine;

/// <summary>
/// Corrects a container's hosts file as soon as Docker has added an address to it, which is between a join and the
/// container's first instruction. Docker's event would come later, and not at all during a boot.
/// </summary>
internal sealed class HostsFileWatch(TimeProvider clock)
{
    /// <summary>A start that fails after its join never adds the address.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private readonly List<Expected> _expected = [];

    /// <summary>Null while nothing is expected.</summary>
    private DirectoryWatch? _watch;

    /// <param name="failed">Called with the reason if the file cannot be corrected, from any thread.</param>
    /// <exception cref="IOException">The inotify limit is reached.</exception>
    public void Expect(string path, string address, Action<string> failed)
    {
        lock (_lock)
        {
            _watch ??= DirectoryWatch.Open(OnWritten, OnLost, failure => OnBroken(failure.Message));
            if (_watch.AddNextWrite(path))
            {
                _expected.Add(new(path, address, clock.GetTimestamp(), failed));
            }

            _expected.RemoveAll(IsOverdue);
        }
    }

    private bool IsOverdue(Expected one) => clock.GetElapsedTime(one.Since) > s_timeout;

    private void OnWritten(string path)
    {
        lock (_lock)
        {
            if (_expected.Find(one => one.Path == path) is { } first)
            {
                Correct(first);
            }

            _expected.RemoveAll(IsOverdue);
            if (_expected.Count == 0)
            {
                _watch?.Dispose();
                _watch = null;
            }
        }
    }

    /// <summary>Runs on the watch's thread, where an unhandled exception would terminate the process.</summary>
    private void Correct(Expected file)
    {
        try
        {
            // In this order, no write is missed. The file is gone if the container has been removed.
            string[]? addresses = _watch!.AddNextWrite(file.Path) ? ContainerHostsFile.Correct(file.Path) : null;
            _expected.RemoveAll(one => one.Path == file.Path && addresses?.Contains(one.Address) != false);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _expected.RemoveAll(one => one.Path == file.Path);
            if (File.Exists(file.Path))
            {
                file.Failed(failure.Message);
            }
        }
    }

    private void OnLost()
    {
        lock (_lock)
        {
            Array.ForEach([.. _expected], Correct);
        }
    }

    private void OnBroken(string reason)
    {
        lock (_lock)
        {
            _expected.ForEach(one => one.Failed(reason));
            _expected.Clear();
            _watch = null;
        }
    }

    private sealed record Expected(string Path, string Address, long Since, Action<string> Failed);
}
