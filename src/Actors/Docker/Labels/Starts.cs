using MeshNet.Protocol.Endpoints;

namespace MeshNet.Actors.Docker.Labels;

/// <summary>Caches containers' labels, which are immutable, and tracks the processes of starting containers, so that a start needs no engine call.</summary>
internal sealed class Starts(IContainerProcesses processes)
{
    /// <summary>By id; null for a container that carries no label of ours.</summary>
    private readonly SortedDictionary<string, LabelTarget?> _known = new(StringComparer.Ordinal);

    private readonly SortedDictionary<string, Task<StartingProcess>> _processes = new(StringComparer.Ordinal);

    /// <summary>What the container asks for; null when it asks for nothing.</summary>
    public LabelTarget? Learn(EngineContainer container) =>
        _known[container.Id] = LabelRequest.Read(container.NetworkMode, container.Labels) is { } request
            ? new(container.Id, container.Name, container.NetworkMode, request) { IsNameGenerated = ComposeNames.IsGenerated(container.Name, container.Labels) }
            : null;

    /// <returns>False on a cache miss.</returns>
    public bool TryGet(string id, out LabelTarget? target) => _known.TryGetValue(id, out target);

    /// <summary>Call when the container is renamed or removed.</summary>
    public void Forget(string id)
    {
        _known.Remove(id);
        ResumeProcess(id);
    }

    public void ForgetAllBut(Predicate<string> isThere)
    {
        foreach (string id in _known.Keys.Where(id => !isThere(id)).ToArray())
        {
            _known.Remove(id);
        }
    }

    /// <summary>Starts looking for a starting container's process, which is then held until it is released.</summary>
    public void Begin(string id)
    {
        if (!_processes.ContainsKey(id))
        {
            _processes[id] = processes.HoldAsync(id, CancellationToken.None);
        }
    }

    /// <summary>The caller must release the process.</summary>
    public Task<StartingProcess> Take(string id)
    {
        Begin(id);
        Task<StartingProcess> process = _processes[id];
        _processes.Remove(id);
        return process;
    }

    public void ResumeProcess(string id)
    {
        if (_processes.TryGetValue(id, out Task<StartingProcess>? process))
        {
            _processes.Remove(id);
            ResumeProcess(process);
        }
    }

    public void ResumeAllProcesses()
    {
        foreach (string id in _processes.Keys.ToArray())
        {
            ResumeProcess(id);
        }
    }

    /// <summary>Releases the process once it is found. A failed search holds nothing.</summary>
    public static void ResumeProcess(Task<StartingProcess> process) => process.ContinueWith(
        found => found.Result.Dispose(),
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnRanToCompletion | TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);
}

/// <summary>The phases of a container's start.</summary>
internal enum StartPhase
{
    /// <summary>Only created.</summary>
    None,

    /// <summary>containerd or Podman is preparing it.</summary>
    Begun,

    /// <summary>The engine created its endpoint, about 15 or 150 ms before its first instruction.</summary>
    Connected,

    /// <summary>It runs.</summary>
    Started,
}
