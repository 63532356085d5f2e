using MeshNet.Protocol.Endpoints;

namespace MeshNet.Actors.Docker.Labels;

/// <summary>Caches containers' labels, which are immutable, and tracks the processes of starting containers, so that a start needs no engine call.</summary>
internal sealed class Starts(IContainerProcesses processes)
{
    /// <summary>By id; null for a container that carries no label of ours.</summary>
    private readonly SortedDictionary<string, LabelTarget?> _known = new(StringComparer.Ordinal);

    private readonly SortedDictionary<string, ProcessSearch> _processes = new(StringComparer.Ordinal);

    /// <summary>What the container asks for; null when it asks for nothing.</summary>
    public LabelTarget? Learn(EngineContainer container) =>
        _known[container.Id] = LabelRequest.Read(container.NetworkMode, container.Labels) is { } request
            ? new(container.Id, container.Name, container.NetworkMode, request) { IsNameGenerated = EndpointNames.IsGenerated(container.Name, container.Labels) }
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
        if (!IsWaiting(id))
        {
            ResumeProcess(id);
            _processes[id] = new(processes, id);
        }
    }

    /// <summary>Whether a run has begun that nobody attaches yet, and has not ended.</summary>
    public bool IsWaiting(string id) => _processes.TryGetValue(id, out ProcessSearch? search) && IsLive(search);

    /// <summary>
    /// Whether the run that is being attached, or was, still lasts. The engine's events can arrive after the next run has begun, and do not say which run they are about.
    /// </summary>
    public bool IsLive(LabelledContainer container) => container.Search is { } search ? IsLive(search) : IsRunning(container.ProcessId);

    private bool IsLive(ProcessSearch search) => !search.Result.IsCompleted || IsRunning(search.ProcessId);

    private bool IsRunning(int process) => process != 0 && processes.IsRunning(process);

    /// <summary>The caller must release the process.</summary>
    public ProcessSearch Take(string id)
    {
        Begin(id);
        ProcessSearch process = _processes[id];
        _processes.Remove(id);
        return process;
    }

    public void ResumeProcess(string id)
    {
        if (_processes.Remove(id, out ProcessSearch? process))
        {
            process.Dispose();
        }
    }

    public void ResumeAllProcesses()
    {
        foreach (string id in _processes.Keys.ToArray())
        {
            ResumeProcess(id);
        }
    }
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
