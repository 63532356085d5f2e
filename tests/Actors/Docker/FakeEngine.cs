using System.Net.Sockets;
using MeshNet.Actors.Docker;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>An engine of lists that the test fills. Every call is answered at once, unless the test holds it.</summary>
internal sealed class FakeEngine : IEngine, IContainerProcesses
{
    private readonly SortedDictionary<string, TaskCompletionSource> _held = new(StringComparer.Ordinal);
    private readonly HashSet<int> _running = [];
    private Action<EngineEvent>? _handler;
    private Action<string>? _starting;
    private Action<string>? _unwatched;
    private Action<string>? _signalled;
    private TaskCompletionSource? _watch;

    public List<EngineNetwork> Networks { get; } = [];

    public List<EngineContainer> Containers { get; } = [];

    public Dictionary<string, EngineContainerDetails> Details { get; } = new(StringComparer.Ordinal);

    /// <summary>What the cgroups tell, by container; a container that is not in here has no process in time.</summary>
    public Dictionary<string, int> Processes { get; } = new(StringComparer.Ordinal);

    /// <summary>Sentences of refusals, by call ("create demo").</summary>
    public Dictionary<string, string> Refusals { get; } = new(StringComparer.Ordinal);

    public List<string> Calls { get; } = [];

    public List<EngineNetworkSpec> Created { get; } = [];

    public bool Away { get; set; }

    public int StartWatches { get; private set; }

    public string Version { get; set; } = "20.10.24";

    public string StartedAt { get; set; } = "today";

    /// <summary>The containers whose process stands still.</summary>
    public List<string> StandStill { get; } = [];

    /// <summary>Why no process can be held; empty: each can.</summary>
    public string HoldError { get; set; } = "";

    /// <summary>Whether the limit comes before whoever holds a process lets it go.</summary>
    public bool HoldExpires { get; set; }

    /// <summary>Whether processes are found only after their first instruction.</summary>
    public bool HoldIsLate { get; set; }

    /// <summary>The token of each search for a process.</summary>
    public List<CancellationToken> Searches { get; } = [];

    public bool Watched => _watch is not null;

    public long? Since { get; private set; }

    /// <summary>containerd begins to start a container.</summary>
    public void Begin(string containerId)
    {
        Assert.NotNull(_starting);
        _starting(containerId);
    }

    /// <summary>The kernel has no more watches to give.</summary>
    public void HideStarts(string reason)
    {
        Assert.NotNull(_unwatched);
        _unwatched(reason);
    }

    public void Emit(EngineEventKind kind, string networkId = "", string driver = "", string containerId = "", long time = 1)
    {
        if (kind == EngineEventKind.ContainerDied)
        {
            EndProcess(containerId);
        }

        EmitLate(kind, networkId, driver, containerId, time);
    }

    /// <summary>The container's process exits, and no event says so yet.</summary>
    public void EndProcess(string containerId) => _running.Remove(Processes.GetValueOrDefault(containerId));

    public bool IsRunning(int process) => _running.Contains(process);

    public EngineMount? FindLocalData(int process, ImmutableArray<EngineMount> mounts) =>
        mounts.FirstOrDefault(mount => mount.Destination == "/local");

    public HashSet<string> Directories { get; } = [];

    public bool HasPath(string path) => Directories.Contains(path);

    /// <summary>The ports on which every container listens; null if sockets cannot be read.</summary>
    public int[]? Listening { get; set; }

    public PortRange[]? FindListening(int process, PortRange[] ports, AddressFamily[] families) =>
        Listening is { } open
            ? [.. ports.Where(port => open.Contains(port.First) && families.Contains(ListeningFamily))]
            : null;

    public AddressFamily ListeningFamily { get; set; } = AddressFamily.InterNetwork;

    /// <summary>An event about something that happened a while ago, so no process changes.</summary>
    public void EmitLate(EngineEventKind kind, string networkId = "", string driver = "", string containerId = "", long time = 1)
    {
        Assert.NotNull(_handler);
        _handler(new EngineEvent(kind, networkId, driver, containerId, time));
    }

    /// <summary>The engine has noted that it will send a container a signal, or has written the note once more.</summary>
    public void NoteSignal(string containerId)
    {
        Assert.NotNull(_signalled);
        _signalled(containerId);
    }

    /// <summary>The engine has sent a container a signal.</summary>
    public void EmitSignal(string containerId, int signal)
    {
        Assert.NotNull(_handler);
        _handler(new EngineEvent(EngineEventKind.ContainerSignalled, "", "", containerId, 1) { Signal = signal });
    }

    /// <summary>A container's process has ended with this code.</summary>
    public void EmitExit(string containerId, int code)
    {
        Assert.NotNull(_handler);
        EndProcess(containerId);
        _handler(new EngineEvent(EngineEventKind.ContainerDied, "", "", containerId, 1) { ExitCode = code });
    }

    /// <summary>The engine dies: its stream breaks and nothing answers.</summary>
    public void Die()
    {
        Away = true;
        TaskCompletionSource? watch = _watch;
        (_handler, _watch) = (null, null);
        watch?.SetException(Unreachable());
    }

    /// <summary>Calls of this name wait until they are released.</summary>
    public void Hold(string call) => _held[call] = new();

    public void Release(string call)
    {
        _held.Remove(call, out TaskCompletionSource? held);
        held!.SetResult();
    }

    public void ReleaseIfHeld(string call)
    {
        if (_held.ContainsKey(call))
        {
            Release(call);
        }
    }

    public Task WatchAsync(long? since, Action<EngineEvent> handler, CancellationToken cancellationToken)
    {
        if (Away)
        {
            return Task.FromException(Unreachable());
        }

        Since = since;
        _handler = handler;
        _watch = new();
        TaskCompletionSource watch = _watch;
        cancellationToken.Register(() => watch.TrySetCanceled());
        return _watch.Task;
    }

    public Task<EngineDescription> DescribeAsync(CancellationToken cancellationToken) =>
        Answer("describe", () => new EngineDescription(Version, "/var/lib/docker") { StartedAt = StartedAt });

    public Task<ImmutableArray<EngineContainer>> ListContainersAsync(CancellationToken cancellationToken) =>
        Answer("containers", Containers.ToImmutableArray);

    public Task<EngineContainer?> FindContainerAsync(string id, CancellationToken cancellationToken) =>
        Answer($"find {id}", () => Containers.Find(container => container.Id == id));

    public Task<EngineContainer?> FindStartingAsync(string id, CancellationToken cancellationToken) =>
        FindContainerAsync(id, cancellationToken);

    public Task<EngineContainer?> FindContainerNamedAsync(string name, CancellationToken cancellationToken) =>
        Answer($"find {name}", () => Containers.Find(container => container.Name == name));

    public Task<EngineContainerDetails?> InspectContainerAsync(string id, CancellationToken cancellationToken) =>
        Answer($"inspect {id[0]}", () => Details.GetValueOrDefault(id));

    public Task StartContainerAsync(string id, CancellationToken cancellationToken) =>
        Answer($"start {id[0]}", () => Details[id] = Details[id] with { ProcessId = 7, StartError = "" });

    public Task ReconnectAsync(string containerId, string networkName, string networkId, CancellationToken cancellationToken) =>
        Answer($"reconnect {containerId[0]} {networkName} {networkId[0]}", () =>
        {
            EngineEndpoint present = new(networkId, "", []) { NetworkName = networkName };
            return Details[containerId] = Details[containerId] with { Endpoints = [present] };
        });

    /// <summary>What the engine has on its disk, by container.</summary>
    public Dictionary<string, StoredContainer> Configs { get; } = new(StringComparer.Ordinal);

    /// <summary>The container that Docker's files name for any sandbox.</summary>
    public string StartingId { get; set; } = "";

    public (string Id, ImmutableArray<NetworkKind> Networks) ReadStarting(string sandboxPath) => (StartingId, []);

    public bool HasConfigDirectory { get; set; } = true;

    public ImmutableArray<string> ListConfigs(string engineRoot) =>
        HasConfigDirectory ? [.. Configs.Keys] : throw new DirectoryNotFoundException();

    public StoredContainer? ReadConfig(string engineRoot, string containerId) => Configs.GetValueOrDefault(containerId);

    public Task ConnectAsync(string containerId, ConfiguredNetwork network, CancellationToken cancellationToken) =>
        Answer($"connect {containerId[0]}", () =>
        {
            Configure(
                containerId, Configs[containerId] with { Networks = [.. Configs[containerId].Networks, network] });
            return true;
        });

    public Task DisconnectAsync(string network, string container, CancellationToken cancellationToken) =>
        Answer($"disconnect {container[0]}", () =>
        {
            StoredContainer config = Configs[container];
            Configure(container, config with { Networks = [.. config.Networks.Where(one => one.Name != network)] });
            return true;
        });

    /// <summary>Changes a container on the disk, in the list and for an inspection.</summary>
    public void Configure(string id, StoredContainer config)
    {
        int row = Containers.FindIndex(container => container.Id == id);
        Configs[id] = config;
        Containers[row] = Containers[row] with
        {
            Running = config.Running,
            References = [.. config.Networks.Select(network => new EngineReference(network.Name, ""))],
        };
        Details[id] = Details[id] with
        {
            ProcessId = config.Running ? 7 : 0,
            StartError = config.StartError,
            Endpoints = [.. config.Networks.Select(one => new EngineEndpoint("", "", []) { NetworkName = one.Name })],
        };
    }

    public Task<ImmutableArray<EngineNetwork>> ListNetworksAsync(CancellationToken cancellationToken) =>
        Answer("networks", () => Networks.Select(network => network with { Attachments = [] }).ToImmutableArray());

    public Task<EngineNetwork?> InspectNetworkAsync(string id, CancellationToken cancellationToken) =>
        Answer($"network {id[0]}", () => Networks.Find(network => network.Id == id));

    public Task<string> CreateNetworkAsync(EngineNetworkSpec network, CancellationToken cancellationToken) =>
        Answer($"create {network.Name}", () =>
        {
            Created.Add(network);
            string id = Mesh.EngineId((char)('0' + Created.Count));
            Networks.Add(Mesh.Engine(id, network.Name) with { Subnets = [network.Subnet], Options = network.Options, Internal = network.Internal });
            return id;
        });

    public Task<ImmutableArray<EngineContainer>> ListNewContainersAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Containers.Where(container => container.IsNewOrRemoved).ToImmutableArray());

    public bool IsPruning { get; set; }

    public EngineActivity? Activity { get; set; }

    public Task<EngineActivity?> ReadActivityAsync(CancellationToken cancellationToken) => Task.FromResult(Activity);

    public Task<bool> IsPruningAsync(CancellationToken cancellationToken) => Task.FromResult(IsPruning);

    public Task RemoveNetworkAsync(string id, CancellationToken cancellationToken) =>
        Answer($"remove {id[0]}", () => Networks.RemoveAll(network => network.Id == id));

    /// <summary>The containers whose file systems are mounted; none: the storage driver mounts nothing.</summary>
    public List<string> Mounted { get; } = [];

    public Task<ImmutableArray<string>> FindMountedAsync(ImmutableArray<string> containerIds, CancellationToken cancellationToken) =>
        Task.FromResult(Mounted.Count == 0 ? containerIds : [.. containerIds.Where(Mounted.Contains)]);

    public IDisposable WatchStarts(Action<string> starting, Action<string> unwatched)
    {
        _starting = starting;
        _unwatched = unwatched;
        StartWatches++;
        return new Undo(() => _starting = --StartWatches == 0 ? null : _starting);
    }

    public IDisposable WatchSignals(string engineRoot, Action<string> signalled, Action<string> unwatched)
    {
        _signalled = signalled;
        return new Undo(() => _signalled = null);
    }

    /// <summary>The container whose hosts file is being watched, and the address that it is about to get.</summary>
    public (string Id, string Address)? CorrectedHosts { get; private set; }

    public void CorrectHosts(string containerId, string address, Action<string> failed) =>
        CorrectedHosts = (containerId, address);

    /// <summary>What every container's hostname file holds.</summary>
    public string Hostname { get; set; } = "";

    public List<HostsEntry> HostsEntries { get; } = [];

    public string ReadHostname(string engineRoot, string containerId) => Hostname;

    public void AddHost(string engineRoot, string containerId, HostsEntry entry) => HostsEntries.Add(entry);

    public Task<StartingProcess> HoldAsync(string containerId, CancellationToken cancellationToken)
    {
        Searches.Add(cancellationToken);
        return Answer($"process {containerId[0]}", () => Held(containerId, Processes.GetValueOrDefault(containerId)));
    }

    public Task<int> FindAsync(string containerId, CancellationToken cancellationToken) =>
        Answer($"process {containerId[0]}", () =>
        {
            _running.Add(Processes.GetValueOrDefault(containerId));
            return Processes.GetValueOrDefault(containerId);
        });

    private StartingProcess Held(string containerId, int process)
    {
        _running.Add(process);
        if (process == 0 || HoldError.Length != 0)
        {
            return new(process, HoldError);
        }

        StandStill.Add(containerId);
        return new(process, Hold: new Undo(() => StandStill.Remove(containerId)), HasResumed: () => HoldExpires) { HasRun = HoldIsLate };
    }

    /// <summary>A held call goes on within <see cref="Release"/>, whatever context the test runs in: virtual time waits for no thread.</summary>
    private Task<T> Answer<T>(string call, Func<T> answer)
    {
        Calls.Add(call);
        return _held.TryGetValue(call, out TaskCompletionSource? held)
            ? held.Task.ContinueWith(
                _ => Now(call, answer), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default)
            : AtOnce(call, answer);
    }

    private Task<T> AtOnce<T>(string call, Func<T> answer)
    {
        try
        {
            return Task.FromResult(Now(call, answer));
        }
        catch (EngineException refusal)
        {
            return Task.FromException<T>(refusal);
        }
    }

    private T Now<T>(string call, Func<T> answer)
    {
        if (Away)
        {
            throw Unreachable();
        }

        return Refusals.TryGetValue(call, out string? refusal) ? throw new EngineException(EngineFault.Refused, refusal) : answer();
    }

    private static EngineException Unreachable() =>
        new(EngineFault.Unreachable, "not reachable at /var/run/docker.sock: no Docker daemon listens there");

    private sealed class Undo(Action undo) : IDisposable
    {
        public void Dispose() => undo();
    }
}
