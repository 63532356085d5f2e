using System.Net.Sockets;
using MeshNet.Actors.Docker;
using MeshNet.Actors.Driver;

namespace MeshNet.Simulation.Docker;

/// <summary>The engine's API, as one life of the daemon sees it.</summary>
internal sealed class EngineAdapter(Engine engine) : IEngine, IContainerProcesses, ISandboxLocator
{
    public Task WatchAsync(long? since, Action<EngineEvent> handler, CancellationToken cancellationToken) =>
        engine.IsUp ? engine.Events.WatchAsync(since, handler) : Task.FromException(Unreachable());

    public Task<EngineDescription> DescribeAsync(CancellationToken cancellationToken) =>
        Answer(() => new EngineDescription(engine.Is29 ? "29.7.2" : "20.10.24", "/var/lib/docker")
        {
            StartedAt = engine.StartedAt,
        });

    public Task<ImmutableArray<EngineContainer>> ListContainersAsync(CancellationToken cancellationToken) =>
        Answer(() => engine.Containers.Values.Select(Row).ToImmutableArray());

    public Task<EngineContainer?> FindContainerAsync(string id, CancellationToken cancellationToken) =>
        Answer(() => engine.Containers.TryGetValue(id, out Container? container) ? Row(container) : null);

    public Task<EngineContainer?> FindStartingAsync(string id, CancellationToken cancellationToken) =>
        FindContainerAsync(id, cancellationToken);

    public Task<EngineContainer?> FindContainerNamedAsync(string name, CancellationToken cancellationToken) =>
        Answer(() => engine.Containers.Values.Where(container => container.Name == name).Select(Row).FirstOrDefault());

    public async Task<EngineContainerDetails?> InspectContainerAsync(string id, CancellationToken cancellationToken)
    {
        if (engine.Containers.TryGetValue(id, out Container? locked))
        {
            await locked.UnlockedAsync();
        }

        return await Answer(() => engine.Containers.TryGetValue(id, out Container? container) ? Details(container) : null);
    }

    public async Task StartContainerAsync(string id, CancellationToken cancellationToken)
    {
        if (!engine.IsUp || !engine.Containers.TryGetValue(id, out Container? container))
        {
            return;
        }

        await engine.StartAsync(container);
        if (container is { IsRunning: false, StartError: { Length: > 0 } error })
        {
            throw new EngineException(EngineFault.Refused, error);
        }
    }

    public Task ReconnectAsync(string containerId, string networkName, string networkId, CancellationToken cancellationToken) =>
        Answer(() =>
        {
            engine.Reconnect(containerId, networkId);
            return true;
        });

    public Task ConnectAsync(string containerId, ConfiguredNetwork network, CancellationToken cancellationToken) =>
        engine.Containers.GetValueOrDefault(containerId) is { IsDisconnected: true } running
            ? AsApi(engine.ConnectRunningAsync(running))
            : Answer(() => engine.Containers.GetValueOrDefault(containerId)?.HasLostNetwork = false);

    public Task DisconnectAsync(string network, string container, CancellationToken cancellationToken) =>
        AsApi(engine.DisconnectRunningAsync(container));

    public (string Id, ImmutableArray<NetworkKind> Networks) ReadStarting(string sandboxPath) => ("", []);

    public ImmutableArray<string> ListConfigs(string engineRoot) => [.. engine.Containers.Keys];

    public StoredContainer? ReadConfig(string engineRoot, string containerId) =>
        engine.Containers.GetValueOrDefault(containerId) is { } one
            ? new(one.Name, one.IsRunning, one.StartError, NetworksOf(one))
            : null;

    private static ValueArray<ConfiguredNetwork> NetworksOf(Container one) => one.HasLostNetwork || one.IsDisconnected
        ? []
        : [new(one.NetworkName, one.WantedAddress is { } address ? [$"--ip={Ipv4.ToText(address)}"] : [])];

    public Task<ImmutableArray<EngineNetwork>> ListNetworksAsync(CancellationToken cancellationToken) =>
        Answer(() => engine.Networks.Values.Select(network => network with { Attachments = [] }).ToImmutableArray());

    public Task<EngineNetwork?> InspectNetworkAsync(string id, CancellationToken cancellationToken) =>
        Answer(() => engine.Networks.GetValueOrDefault(id));

    public Task<string> CreateNetworkAsync(EngineNetworkSpec network, CancellationToken cancellationToken) =>
        AsApi(engine.CreateNetworkAsync(network));

    public Task<ImmutableArray<EngineContainer>> ListNewContainersAsync(CancellationToken cancellationToken) =>
        Answer(() => engine.Containers.Values.Select(Row)
            .Where(container => container.IsNewOrRemoved).ToImmutableArray());

    public Task<EngineActivity?> ReadActivityAsync(CancellationToken cancellationToken) =>
        Task.FromResult<EngineActivity?>(null);

    public Task<bool> IsPruningAsync(CancellationToken cancellationToken) => Answer(() => engine.IsPruning);

    public Task RemoveNetworkAsync(string id, CancellationToken cancellationToken) => AsApi(RemoveAsync(id));

    /// <summary>No container of the simulation joins by label, which is all that a start is watched for.</summary>
    public IDisposable WatchStarts(Action<string> starting, Action<string> unwatched) => new CancellationTokenSource();

    /// <summary>Here a container that is stopped has ended at once.</summary>
    public IDisposable WatchSignals(string engineRoot, Action<string> signalled, Action<string> unwatched) => new CancellationTokenSource();

    public void CorrectHosts(string containerId, string address, Action<string> failed)
    {
        // Its containers have no files.
    }

    public string ReadHostname(string engineRoot, string containerId) => "";

    public void AddHost(string engineRoot, string containerId, HostsEntry entry)
    {
        // Its containers have no files.
    }

    public async Task<StartingProcess> HoldAsync(string containerId, CancellationToken cancellationToken) =>
        new(await FindAsync(containerId, cancellationToken));

    public bool IsRunning(int process) => engine.Containers.Values.Any(container => container.ProcessId == process);

    public EngineMount? FindLocalData(int process, ImmutableArray<EngineMount> mounts) => mounts.FirstOrDefault();

    public bool HasPath(string path) => true;

    public PortRange[]? FindListening(int process, PortRange[] ports, AddressFamily[] families) => null;

    public Task<int> FindAsync(string containerId, CancellationToken cancellationToken) =>
        Answer(() => engine.Containers.TryGetValue(containerId, out Container? container) ? container.ProcessId : 0);

    /// <summary>Here the storage driver mounts nothing.</summary>
    public Task<ImmutableArray<string>> FindMountedAsync(ImmutableArray<string> containerIds, CancellationToken cancellationToken) =>
        Task.FromResult(containerIds);

    public Task<int?> FindProcessAsync(string containerId) => Answer<int?>(() =>
        engine.Containers.TryGetValue(containerId, out Container? container) && container.IsRunning ? container.ProcessId : null);

    private async Task<bool> RemoveAsync(string id)
    {
        await engine.RemoveNetworkAsync(id);
        return true;
    }

    public static EngineContainer Row(Container container) => new(
        container.Id,
        container.Name,
        container.IsRunning,
        container.EngineNetworkId,
        container.Labels,
        [container.EngineNetworkId])
    {
        IsNewOrRemoved = !container.HasRun,
        References = container.HasLostNetwork ? [] : [new(container.NetworkName, container.EngineNetworkId) { FixedAddress = container.WantedAddress is { } wanted ? Ipv4.ToText(wanted) : "" }],
    };

    private static EngineContainerDetails Details(Container container) => new(
        container.Id,
        container.Name,
        container.ProcessId,
        EndpointHealth.None,
        container.RestartsAlways ? "always" : "no",
        container.StartError,
        "",
        container.Labels,
        [],
        container.HasLostNetwork ? [] : [EndpointOf(container)])
    {
        NeverRan = !container.HasRun,
        Restarting = container.IsRestarting && !container.IsRunning,
        RestartCount = container.RestartCount,
        WritableMounts = container.Labels.TryGetValue(Container.Volume, out string? path) ? [new(path, "/data")] : [],
    };

    private static EngineEndpoint EndpointOf(Container one) =>
        new(one.EngineNetworkId, one.EngineEndpointId, [one.Id[..12], .. one.Aliases]) { NetworkName = one.NetworkName };

    private Task<T> Answer<T>(Func<T> answer) => engine.IsUp ? Task.FromResult(answer()) : Task.FromException<T>(Unreachable());

    /// <summary>A call that dockerd did not live to answer.</summary>
    private static async Task<T> AsApi<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (EngineGone gone)
        {
            throw new EngineException(EngineFault.Unreachable, gone.Message, gone);
        }
    }

    private static EngineException Unreachable() => new(EngineFault.Unreachable, "no Docker daemon listens there");
}
