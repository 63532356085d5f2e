namespace MeshNet.Actors.Docker;

/// <summary>The local Docker Engine: its socket in the daemon, a model in the simulator. All calls except the watch have a timeout.</summary>
/// <remarks>
/// A call fails with <see cref="EngineException"/>. While the engine waits for an answer from our plugin it may hold the lock of the
/// object concerned: <see cref="InspectContainerAsync"/> then waits, everything else answers at once.
/// </remarks>
public interface IEngine
{
    /// <summary>Delivers events in order, possibly with duplicates. Completes when cancelled and fails when the stream breaks.</summary>
    /// <param name="since">Replay buffered events from this time on (<see cref="EngineEvent.TimeNanoseconds"/>); null for new ones only.</param>
    /// <param name="handler">Called from any thread; must not block.</param>
    Task WatchAsync(long? since, Action<EngineEvent> handler, CancellationToken cancellationToken);

    Task<EngineDescription> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>All containers, those that do not run included. Takes no lock.</summary>
    Task<ImmutableArray<EngineContainer>> ListContainersAsync(CancellationToken cancellationToken);

    /// <summary>The containers that have never run. Takes no lock.</summary>
    Task<ImmutableArray<EngineContainer>> ListNewContainersAsync(CancellationToken cancellationToken);

    /// <summary>One row of the list; null when there is no such container. Takes no lock.</summary>
    Task<EngineContainer?> FindContainerAsync(string id, CancellationToken cancellationToken);

    /// <summary>
    /// The same for a dockerd that is starting its containers, and answers only afterwards. A container without
    /// Docker's networks is read from its files.
    /// </summary>
    Task<EngineContainer?> FindStartingAsync(string id, CancellationToken cancellationToken);

    /// <inheritdoc cref="FindContainerAsync"/>
    Task<EngineContainer?> FindContainerNamedAsync(string name, CancellationToken cancellationToken);

    /// <summary>Null when there is no such container. Waits for the container's lock, that is for the end of a start in progress.</summary>
    Task<EngineContainerDetails?> InspectContainerAsync(string id, CancellationToken cancellationToken);

    /// <summary>Starts a container; one that runs already is left as it is.</summary>
    Task StartContainerAsync(string id, CancellationToken cancellationToken);

    /// <summary>Reconnects a stopped container to the named network under the network's current id, keeping its address, aliases and other settings.</summary>
    Task ReconnectAsync(string containerId, string networkName, string networkId, CancellationToken cancellationToken);

    /// <summary>Connects a container, running or not, to a network that it lacks.</summary>
    Task ConnectAsync(string containerId, ConfiguredNetwork network, CancellationToken cancellationToken);

    /// <summary>Disconnects a container, which may be stopped or removed, from a network.</summary>
    Task DisconnectAsync(string network, string container, CancellationToken cancellationToken);

    /// <summary>All networks, without their endpoints.</summary>
    Task<ImmutableArray<EngineNetwork>> ListNetworksAsync(CancellationToken cancellationToken);

    /// <summary>One network with its endpoints; null when there is none of this id.</summary>
    Task<EngineNetwork?> InspectNetworkAsync(string id, CancellationToken cancellationToken);

    /// <summary>Creates a MeshNet network and returns its engine id. The engine calls the plugin meanwhile.</summary>
    Task<string> CreateNetworkAsync(EngineNetworkSpec network, CancellationToken cancellationToken);

    /// <summary>What the engine is in the middle of; null if it does not tell.</summary>
    Task<EngineActivity?> ReadActivityAsync(CancellationToken cancellationToken);

    /// <summary>Whether the engine is running a prune of any kind.</summary>
    Task<bool> IsPruningAsync(CancellationToken cancellationToken);

    /// <summary>Removes a network; the engine calls our plugin back meanwhile. One that is already gone is not an error.</summary>
    Task RemoveNetworkAsync(string id, CancellationToken cancellationToken);
}

/// <summary>The requests that an engine has under way. No call or event tells them before their end.</summary>
/// <param name="Removals">The removals of a network that wait for a plugin's answer, other than a prune's.</param>
/// <param name="IsPruneRemoving">A prune waits for that answer too. It removes one network at a time.</param>
/// <param name="Stops">The stops and restarts that wait for their container's exit.</param>
public sealed record EngineActivity(int Removals, bool IsPruneRemoving, int Stops);
