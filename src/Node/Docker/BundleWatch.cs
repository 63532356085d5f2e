using MeshNet.Linux.Files;

namespace MeshNet.Node.Docker;

/// <summary>
/// Sees containers begin to start: containerd makes a directory for each, named after the container, 70 ms and more before its first
/// instruction. It lies below the state of containerd, the engine's own or the system's, and a directory of the engine's.
/// </summary>
public sealed class BundleWatch : IDisposable
{
    private const string Tasks = "io.containerd.runtime.v2.task";

    /// <summary>The engine's namespace in containerd; with user namespaces their numbers follow.</summary>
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

    /// <summary>containerd's state directories where they are unless someone moved them: the engine's own containerd's, and the system's.</summary>
    public static IReadOnlyList<string> States { get; } = ["/run/docker/containerd/daemon", "/run/containerd"];

    /// <param name="states">State directories, which need not be there yet.</param>
    /// <param name="starting">Called with the container's id, from any thread.</param>
    /// <param name="unwatched">Called with the reason when something that came later cannot be watched, from any thread.</param>
    /// <exception cref="IOException">The kernel has no more watches to give.</exception>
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

    /// <summary>Where containerd writes the number of a container's first process, as soon as it is made.</summary>
    internal static string ProcessFile(string state, string containerId) =>
        Path.Combine(state, Tasks, EngineNamespace, containerId, "init.pid");

    public void Dispose() => _watch.Dispose();

    /// <summary>What the watch calls runs in its own thread, where an exception would end the process.</summary>
    private void Try(Action look)
    {
        try
        {
            look();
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
            Tell(path);
        }
        else
        {
            Follow(path, isNew: true);
        }
    }

    /// <summary>Watches a directory and what is in it, as far as it is on the way to a container's.</summary>
    /// <param name="isNew">What is in it already came after it, and so a moment ago.</param>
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
            Array.ForEach(isNew ? Inside(directory) : [], Tell);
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

    private void Tell(string path)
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
            // It was gone at once; the next one is reported.
            return [];
        }
    }
}
