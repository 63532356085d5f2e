using System.Net.Sockets;

namespace MeshNet.Actors.Docker;

/// <summary>Observes containers directly on the host, before the engine reports on them.</summary>
public interface IContainerProcesses
{
    /// <summary>
    /// Reports each container that the engine begins to start, until the result is disposed of. A start may be reported twice, and where
    /// the engine cannot be watched none is.
    /// </summary>
    /// <param name="starting">Called with the container's id, from any thread; must not block.</param>
    /// <param name="unwatched">Called with the reason if later starts cannot be reported, from any thread; must not block.</param>
    /// <exception cref="IOException">Starts cannot be watched.</exception>
    IDisposable WatchStarts(Action<string> starting, Action<string> unwatched);

    /// <summary>
    /// Reports each container a few milliseconds before the engine signals it, until the result is disposed. The report repeats whenever the engine saves the container's
    /// state, until the container restarts.
    /// </summary>
    /// <param name="engineRoot">The engine's data root.</param>
    /// <param name="signalled">Called with the container's id, from any thread; must not block.</param>
    /// <param name="unwatched">Called with the reason if a later container cannot be watched, from any thread; must not block.</param>
    /// <exception cref="IOException">Signals cannot be watched.</exception>
    IDisposable WatchSignals(string engineRoot, Action<string> signalled, Action<string> unwatched);

    /// <summary>
    /// Corrects a joining container's hosts file once the engine has added an address, in a form that some programs
    /// cannot parse.
    /// </summary>
    /// <param name="failed">Called with the reason if the file cannot be written, from any thread.</param>
    /// <exception cref="IOException">The file cannot be watched.</exception>
    void CorrectHosts(string containerId, string address, Action<string> failed);

    /// <summary>A starting container's hostname, which the engine's API reports only after the start; empty if the engine keeps it elsewhere.</summary>
    /// <exception cref="IOException">The container's file cannot be read.</exception>
    string ReadHostname(string engineRoot, string containerId);

    /// <summary>Does not wait for the end of a start. Null if there is no such container.</summary>
    /// <exception cref="IOException">The container's file cannot be read.</exception>
    StoredContainer? ReadConfig(string engineRoot, string containerId);

    /// <summary>The container that is starting in a sandbox.</summary>
    /// <returns>An empty id if it is unknown, and no networks if any of them is.</returns>
    /// <exception cref="IOException">The engine's files cannot be read.</exception>
    (string Id, ImmutableArray<NetworkKind> Networks) ReadStarting(string sandboxPath);

    /// <summary>The ids of all containers, running or not, at a time when the engine is known to have one.</summary>
    /// <exception cref="IOException">The directory cannot be read, or is empty and thus not the engine's.</exception>
    ImmutableArray<string> ListConfigs(string engineRoot);

    /// <summary>Adds the container's own name to its hosts file, unless it is there.</summary>
    /// <exception cref="IOException">The container's file cannot be written.</exception>
    void AddHost(string engineRoot, string containerId, HostsEntry entry);

    /// <summary>
    /// Waits until the container has a process in a network namespace of its own and returns its id; 0 when none came up in time.
    /// While the engine starts a container, that is 30 to 110 ms before the container's first instruction.
    /// </summary>
    Task<int> FindAsync(string containerId, CancellationToken cancellationToken);

    /// <summary>
    /// Filters out containers whose file system is known not to be mounted. The engine mounts it first in a start, before it requests an address. Returns all of them if
    /// the storage driver mounts nothing. The one whose start has advanced furthest comes first.
    /// </summary>
    Task<ImmutableArray<string>> FindMountedAsync(ImmutableArray<string> containerIds, CancellationToken cancellationToken);

    /// <summary>Like <see cref="FindAsync"/>, but holds the process before its first instruction until disposal or a short timeout.</summary>
    Task<StartingProcess> HoldAsync(string containerId, CancellationToken cancellationToken);

    /// <summary>Whether a process exists. A container's is gone before the engine reports its exit.</summary>
    bool IsRunning(int process);

    /// <summary>A process's first mount that is a directory or file on this host's disks. Null after its exit.</summary>
    EngineMount? FindLocalData(int process, ImmutableArray<EngineMount> mounts);

    /// <summary>Whether a directory or file of the host exists.</summary>
    bool HasPath(string path);

    /// <summary>Those of the TCP and UDP ports at which a process's network namespace serves other machines.</summary>
    /// <param name="families">Only sockets that take clients of these count.</param>
    /// <returns>Null if the process has exited.</returns>
    PortRange[]? FindListening(int process, PortRange[] ports, AddressFamily[] families);
}

/// <summary>On the event stream, perhaps twice: the runtime is creating a container's process.</summary>
/// <param name="Hooks">The join hooks, which must have their rules in place before that process runs.</param>
public sealed record RuntimeStarting(string Id, ImmutableArray<IActorRef> Hooks);

/// <summary>A container's own line in its hosts file.</summary>
/// <param name="Domainname">Empty for none.</param>
public sealed record HostsEntry(string Address, string Hostname, string Domainname);

/// <summary>The first process of a container that starts.</summary>
/// <param name="Id">0 when none came up in time.</param>
/// <param name="Error">Why it is not held; empty if it is, or need not be.</param>
/// <param name="Hold">Resumes the process when disposed; null if it is not held.</param>
/// <param name="HasResumed">Whether the hold timed out and the process resumed; null if it is not held.</param>
public sealed record StartingProcess(int Id, string Error = "", IDisposable? Hold = null, Func<bool>? HasResumed = null) : IDisposable
{
    /// <summary>It was found too late: the runtime had already executed the container's program.</summary>
    public bool HasRun { get; init; }

    public void Dispose() => Hold?.Dispose();
}
