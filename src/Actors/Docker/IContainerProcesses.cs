namespace MeshNet.Actors.Docker;

/// <summary>What the host shows of containers before the engine tells it.</summary>
public interface IContainerProcesses
{
    /// <summary>
    /// Reports each container that the engine begins to start, until the result is disposed of. A start may be reported twice, and where
    /// the engine cannot be watched none is.
    /// </summary>
    /// <param name="starting">Called with the container's id, from any thread; must not block.</param>
    /// <param name="unwatched">Called with the reason where later starts are not reported, from any thread; must not block.</param>
    /// <exception cref="IOException">No start can be reported.</exception>
    IDisposable WatchStarts(Action<string> starting, Action<string> unwatched);

    /// <summary>
    /// Reports each container that the engine is about to send a signal, some milliseconds before, until the result is disposed of. It is
    /// reported again whenever the engine writes its state down, until it is started again.
    /// </summary>
    /// <param name="engineRoot">Where the engine keeps its files.</param>
    /// <param name="signalled">Called with the container's id, from any thread; must not block.</param>
    /// <param name="unwatched">Called with the reason where a later container is not reported, from any thread; must not block.</param>
    /// <exception cref="IOException">None can be reported.</exception>
    IDisposable WatchSignals(string engineRoot, Action<string> signalled, Action<string> unwatched);

    /// <summary>Has a container find its own name where the engine has written its address in a way that not every program reads.</summary>
    /// <param name="engineRoot">Where the engine keeps its files.</param>
    /// <exception cref="IOException">The container's file cannot be written.</exception>
    void CorrectHosts(string engineRoot, string containerId);

    /// <summary>
    /// Waits until the container has a process in a network namespace of its own and returns its id; 0 when none came up in time.
    /// While the engine starts a container, that is 30 to 110 ms before the container's first instruction.
    /// </summary>
    Task<int> FindAsync(string containerId, CancellationToken cancellationToken);

    /// <summary>
    /// The containers without those whose file system is known not to be mounted: the engine mounts it as the first step of a start, before
    /// it asks for an address. All of them where the engine's storage driver mounts nothing.
    /// </summary>
    Task<ImmutableArray<string>> FindMountedAsync(ImmutableArray<string> containerIds, CancellationToken cancellationToken);

    /// <summary>The same, and the process is kept from its first instruction until the result is disposed of, but not for long.</summary>
    Task<StartingProcess> HoldAsync(string containerId, CancellationToken cancellationToken);
}

/// <summary>The first process of a container that starts.</summary>
/// <param name="Id">0 when none came up in time.</param>
/// <param name="Error">Why it is not held, as a sentence; empty when it is or need not be.</param>
/// <param name="Hold">Lets it go on when disposed of; null when nothing holds it.</param>
/// <param name="HasGoneOn">Whether it did not wait for that, since it is not held for long; null when nothing holds it.</param>
public sealed record StartingProcess(int Id, string Error = "", IDisposable? Hold = null, Func<bool>? HasGoneOn = null) : IDisposable
{
    public void Dispose() => Hold?.Dispose();
}
