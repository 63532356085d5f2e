using MeshNet.Actors.Docker;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Interop;
using MeshNet.Linux.Processes;

namespace MeshNet.Docker.Engine;

/// <summary>Detects starting containers through containerd's directories, and has the kernel pause their processes.</summary>
/// <param name="processes">Finds their processes.</param>
/// <param name="timeout">The longest time for which a process is paused; zero disables pausing.</param>
public sealed class ContainerProcesses(CgroupProcesses processes, TimeSpan timeout, EngineDirectories directories)
    : IContainerProcesses
{
    private readonly HostsFileWatch _hostsFiles = new(TimeProvider.System);

    /// <summary>An instance for the local engine.</summary>
    public static ContainerProcesses OfThisHost(TimeSpan timeout, EngineDirectories directories) =>
        new(new CgroupProcesses(new CgroupProcessesOptions(), TimeProvider.System), timeout, directories);

    public IDisposable WatchStarts(Action<string> starting, Action<string> unwatched) =>
        BundleWatch.Open(ContainerdStates.Find(directories.States), starting, unwatched);

    public IDisposable WatchSignals(string engineRoot, Action<string> signalled, Action<string> unwatched) =>
        StopNoteWatch.Open(engineRoot, signalled, unwatched);

    public void CorrectHosts(string containerId, string address, Action<string> failed) =>
        _hostsFiles.Expect($"{directories.Root}/containers/{containerId}/hosts", address, failed);

    public string ReadHostname(string engineRoot, string containerId)
    {
        string path = $"{engineRoot}/containers/{containerId}/hostname";
        return File.Exists(path) ? ContainerHostsFile.ReadHostname(path) : "";
    }

    public StoredContainer? ReadConfig(string engineRoot, string containerId) =>
        ContainerConfigFile.Read(ContainerConfigFile.PathOf(engineRoot, containerId));

    public (string Id, ImmutableArray<NetworkKind> Networks) ReadStarting(string sandboxPath)
    {
        string root = directories.Root;
        NetworkStoreFile store = NetworkStoreFile.Read(root);
        string id = store.FindContainerId(sandboxPath) ?? "";
        if (id.Length == 0 || ReadConfig(root, id) is not { Running: false } stored)
        {
            return (id, []);
        }

        ImmutableArray<NetworkKind> found = [.. stored.NetworkIds.Select(store.FindNetwork).OfType<NetworkKind>()];
        return (id, found.Length == stored.Networks.Length ? found : []);
    }

    public ImmutableArray<string> ListConfigs(string engineRoot) =>
        ContainerConfigFile.ListIds(engineRoot) is [_, ..] ids ? ids : throw new IOException("it has none");

    public void AddHost(string engineRoot, string containerId, HostsEntry entry)
    {
        string path = $"{engineRoot}/containers/{containerId}/hosts";
        if (File.Exists(path))
        {
            ContainerHostsFile.Add(path, entry);
        }
    }

    public Task<int> FindAsync(string containerId, CancellationToken cancellationToken) => processes.FindAsync(containerId, cancellationToken);

    public Task<ImmutableArray<string>> FindMountedAsync(ImmutableArray<string> containerIds, CancellationToken cancellationToken) =>
        processes.FindMountedAsync(containerIds, cancellationToken);

    public bool IsRunning(int process) => processes.IsRunning(process);

    public EngineMount? FindLocalData(int process, ImmutableArray<EngineMount> mounts) =>
        processes.FindLocalData(process, mounts);

    /// <inheritdoc cref="CgroupProcesses.FindSharedData"/>
    public EngineMount? FindSharedData(int process, ImmutableArray<EngineMount> mounts) =>
        processes.FindSharedData(process, mounts);

    public bool HasPath(string path) => Path.Exists(path);

    public PortRange[]? FindListening(int process, PortRange[] ports, AddressFamily[] families)
    {
        try
        {
            return [.. ports.GroupBy(port => port.Protocol).SelectMany(Open)];
        }
        catch (IOException)
        {
            return null;
        }

        IEnumerable<PortRange> Open(IGrouping<string, PortRange> wanted)
        {
            IPEndPoint[] servers = [.. ListeningSockets.Of(process, wanted.Key).Where(IsReachable)];
            return wanted.Where(range => servers.Any(server => range.Contains(wanted.Key, (ushort)server.Port)));
        }

        bool IsReachable(IPEndPoint socket) =>
            families.Contains(socket.AddressFamily) && !IPAddress.IsLoopback(socket.Address);
    }

    public async Task<StartingProcess> HoldAsync(string containerId, CancellationToken cancellationToken)
    {
        int process = await processes.FindAsync(containerId, cancellationToken);
        if (process == 0 || timeout == TimeSpan.Zero)
        {
            return new(process);
        }

        try
        {
            ProcessHold hold = await ProcessHold.TakeAsync(process, timeout);
            return new(process, Hold: hold, HasResumed: () => hold.HasExpired) { HasRun = processes.HasExecuted(process) };
        }
        catch (SystemCallException refused)
        {
            return new(process, Error: refused.Message);
        }
    }
}
