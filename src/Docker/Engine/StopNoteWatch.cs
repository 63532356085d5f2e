using MeshNet.Linux.Files;

namespace MeshNet.Docker.Engine;

/// <summary>
/// Detects that a container is about to be stopped: the engine sets a flag in the container's config file before it sends the signal, whereas its event comes
/// after the signal.
/// </summary>
public sealed class StopNoteWatch : IDisposable
{
    private const string FileName = "config.v2.json";

    /// <summary>The engine sets this flag before any signal, and clears it at the next start.</summary>
    private static ReadOnlySpan<byte> Note => "\"HasBeenManuallyStopped\":true"u8;

    private readonly string _containers;
    private readonly Action<string> _stopping;
    private readonly Action<string> _unwatched;
    private readonly DirectoryWatch _watch;

    private StopNoteWatch(string containers, Action<string> stopping, Action<string> unwatched)
    {
        _containers = containers;
        _stopping = stopping;
        _unwatched = unwatched;
        // An inotify overflow is harmless: the engine's event follows.
        _watch = DirectoryWatch.Open(OnArrived, () => { }, failure => unwatched(failure.Message));
    }

    /// <param name="engineRoot">Where the engine keeps its files.</param>
    /// <param name="stopping">Called with the container's id whenever its file is written with the flag set, from any thread.</param>
    /// <param name="unwatched">Called with the reason when a container created later cannot be watched, from any thread.</param>
    /// <exception cref="IOException">The inotify watch limit is reached.</exception>
    public static StopNoteWatch Open(string engineRoot, Action<string> stopping, Action<string> unwatched)
    {
        StopNoteWatch watch = new(Path.Combine(engineRoot, "containers"), stopping, unwatched);
        try
        {
            if (watch._watch.Add(watch._containers))
            {
                Array.ForEach(Directory.GetDirectories(watch._containers), directory => watch._watch.Add(directory));
            }

            return watch;
        }
        catch
        {
            watch.Dispose();
            throw;
        }
    }

    public void Dispose() => _watch.Dispose();

    /// <summary>Runs on the watch's thread, where an unhandled exception would terminate the process.</summary>
    private void OnArrived(string path)
    {
        try
        {
            if (Path.GetDirectoryName(path) == _containers)
            {
                _watch.Add(path);
            }
            else if (Path.GetFileName(path) == FileName && File.ReadAllBytes(path).AsSpan().IndexOf(Note) >= 0)
            {
                _stopping(Path.GetFileName(Path.GetDirectoryName(path)!));
            }
        }
        catch (Exception failure) when (failure is FileNotFoundException or DirectoryNotFoundException)
        {
            // The container has just been removed.
            return;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _unwatched(failure.Message);
        }
    }
}
