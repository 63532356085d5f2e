using MeshNet.Linux.Files;

namespace MeshNet.Docker.Engine;

/// <summary>
/// Detects container starts early: containerd creates a bundle directory named after the container at least 70 ms before its first instruction. The directory
/// is in the engine's namespace under the state directory of containerd (the engine's own or the system's).
/// </summary>
public sealed class BundleWatch : IDisposable
{
    private const string Tasks = "io.containerd.runtime.v2.task";

    /// <summary>The engine's containerd namespace; with user namespaces, the uid and gid are appended.</summary>
    private const string EngineNamespace = "moby";

    private const int IdLength = 64;

    private readonly Action<string> _starting;
    private readonly Action<string> _unwatched;
    private readonly string[] _targets;
    private readonly DirectoryWatch _watch;

    private BundleWatch(IEnumerable<string> states, Action<string> starting, Action<string> unwatched)
    {
        _starting = starting;
        _unwatched = unwatched;
        _targets = [.. states.Select(state => Path.Combine(state, Tasks))];
        _watch = DirectoryWatch.Open(
            path => Try(() => OnArrived(path)), () => Try(() => Follow("/", isNew: true)), failure => unwatched(failure.Message));
    }

    /// <summary>The default state directories of the engine's own containerd, of the system's and of the snap's.</summary>
    public static IReadOnlyList<string> States { get; } = ["/run/docker/containerd/daemon", "/run/containerd", "/run/snap.docker/containerd/daemon"];

    /// <param name="states">State directories, which need not exist yet.</param>
    /// <param name="starting">Called with the container's id, from any thread.</param>
    /// <param name="unwatched">Called with the reason when a directory created later cannot be watched, from any thread.</param>
    /// <exception cref="IOException">The inotify watch limit is reached.</exception>
    public static BundleWatch Open(IEnumerable<string> states, Action<string> starting, Action<string> unwatched)
    {
        BundleWatch watch = new(states, starting, unwatched);
        try
        {
            watch.Follow("/", isNew: false);
            return watch;
        }
        catch
        {
            watch.Dispose();
            throw;
        }
    }

    /// <summary>The file to which containerd writes the PID of a container's init process as soon as it exists.</summary>
    internal static string ProcessFile(string state, string containerId) =>
        Path.Combine(state, Tasks, EngineNamespace, containerId, "init.pid");

    public void Dispose() => _watch.Dispose();

    /// <summary>Callbacks run on the watch's thread, where an unhandled exception would terminate the process.</summary>
    private void Try(Action callback)
    {
        try
        {
            callback();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _unwatched(failure.Message);
        }
    }

    private void OnArrived(string path)
    {
        string parent = Path.GetDirectoryName(path)!;
        if (IsNamespace(parent))
        {
            ReportStart(path);
        }
        else
        {
            Follow(path, isNew: true);
        }
    }

    /// <summary>Watches a directory and those of its subdirectories that are on the path to a bundle.</summary>
    /// <param name="isNew">The directory was just created, so its existing entries are new too.</param>
    private void Follow(string directory, bool isNew)
    {
        bool isNamespace = IsNamespace(directory);
        bool isTarget = _targets.Contains(directory);
        string prefix = directory == "/" ? directory : directory + "/";
        if (!isNamespace && !isTarget && !_targets.Any(target => target.StartsWith(prefix, StringComparison.Ordinal)))
        {
            return;
        }

        if (!_watch.Add(directory))
        {
            return;
        }

        if (isNamespace)
        {
            Array.ForEach(isNew ? Inside(directory) : [], ReportStart);
        }
        else if (isTarget)
        {
            Array.ForEach(Inside(directory), inner => Follow(inner, isNew));
        }
        else
        {
            IEnumerable<string> next = _targets.Where(target => target.StartsWith(prefix, StringComparison.Ordinal))
                .Select(target => prefix + target[prefix.Length..].Split('/')[0]).Distinct();
            foreach (string inner in next)
            {
                Follow(inner, isNew);
            }
        }
    }

    private bool IsNamespace(string directory) =>
        _targets.Contains(Path.GetDirectoryName(directory)) && Path.GetFileName(directory).StartsWith(EngineNamespace, StringComparison.Ordinal);

    private void ReportStart(string path)
    {
        string id = Path.GetFileName(path);
        if (id.Length == IdLength)
        {
            _starting(id);
        }
    }

    private static string[] Inside(string directory)
    {
        try
        {
            return Directory.GetDirectories(directory);
        }
        catch (IOException)
        {
            // The directory was removed again; the watch reports if it is recreated.
            return [];
        }
    }
}
