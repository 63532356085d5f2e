namespace MeshNet.Actors.Docker.Labels;

/// <summary>
/// What is known of containers before they run: their labels, which no container ever changes, and the processes of those that the
/// engine is starting. So a start needs no call to the engine.
/// </summary>
internal sealed class Starts(IContainerProcesses processes)
{
    /// <summary>By id; null for a container that carries no label of ours.</summary>
    private readonly SortedDictionary<string, LabelTarget?> _known = new(StringComparer.Ordinal);

    private readonly SortedDictionary<string, Task<StartingProcess>> _processes = new(StringComparer.Ordinal);

    /// <summary>What the container asks for; null when it asks for nothing.</summary>
    public LabelTarget? Learn(EngineContainer container) =>
        _known[container.Id] = LabelRequest.Read(container.Name, container.NetworkMode, container.Labels) is { } request
            ? new(container.Id, container.Name, container.NetworkMode, request)
            : null;

    /// <returns>False when the engine has to be asked.</returns>
    public bool TryGet(string id, out LabelTarget? target) => _known.TryGetValue(id, out target);

    /// <summary>Its name may have changed, or it is gone.</summary>
    public void Forget(string id)
    {
        _known.Remove(id);
        LetGo(id);
    }

    public void ForgetAllBut(Predicate<string> isThere)
    {
        foreach (string id in _known.Keys.Where(id => !isThere(id)).ToArray())
        {
            _known.Remove(id);
        }
    }

    /// <summary>Begins to look for the process of a container that starts, which then stands still until somebody lets it go.</summary>
    public void Begin(string id)
    {
        if (!_processes.ContainsKey(id))
        {
            _processes[id] = processes.HoldAsync(id, CancellationToken.None);
        }
    }

    /// <summary>Whoever takes it has to let it go.</summary>
    public Task<StartingProcess> Take(string id)
    {
        Begin(id);
        Task<StartingProcess> process = _processes[id];
        _processes.Remove(id);
        return process;
    }

    public void LetGo(string id)
    {
        if (_processes.TryGetValue(id, out Task<StartingProcess>? process))
        {
            _processes.Remove(id);
            LetGo(process);
        }
    }

    public void LetGoAll()
    {
        foreach (string id in _processes.Keys.ToArray())
        {
            LetGo(id);
        }
    }

    /// <summary>Whenever it is found: a search that failed found nothing that could be held.</summary>
    public static void LetGo(Task<StartingProcess> process) => process.ContinueWith(
        found => found.Result.Dispose(),
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnRanToCompletion | TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);
}

/// <summary>How far the engine has come with starting a container.</summary>
internal enum StartPhase
{
    /// <summary>It was only made.</summary>
    None,

    /// <summary>containerd, or Podman, prepares it.</summary>
    Begun,

    /// <summary>The engine made its endpoint: about 15 ms before its first instruction, or 150.</summary>
    Connected,

    /// <summary>It runs.</summary>
    Started,
}
