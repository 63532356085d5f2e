namespace MeshNet.Actors.Docker.Labels;

/// <summary>Tracks the processes of starting containers, so that a start needs no engine call.</summary>
internal sealed class Starts(IContainerProcesses processes)
{
    private readonly SortedDictionary<string, ProcessSearch> _processes = new(StringComparer.Ordinal);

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
    /// <summary>containerd or Podman is preparing it.</summary>
    Begun,

    /// <summary>The engine created its endpoint, about 15 or 150 ms before its first instruction.</summary>
    Connected,

    /// <summary>It runs.</summary>
    Started,
}
