using MeshNet.Actors.GatewayBridge;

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

    /// <summary>Whether the engine is running a prune of networks.</summary>
    Task<bool> IsPruningAsync(CancellationToken cancellationToken);

    /// <summary>Removes a network; the engine calls our plugin back meanwhile. One that is already gone is not an error.</summary>
    Task RemoveNetworkAsync(string id, CancellationToken cancellationToken);
}

/// <param name="Version">For display, for example <c>28.5.2</c> or <c>Podman 5.8.2</c>.</param>
/// <param name="RootDirectory">The engine's data root, for example <c>/var/lib/docker</c>.</param>
public sealed record EngineDescription(string Version, string RootDirectory)
{
    /// <summary>Podman serves Docker's API but has no network plugins, so its containers attach by label.</summary>
    public const string Podman = "Podman";

    /// <summary>The program of each configured OCI runtime, by the runtime's name.</summary>
    public ImmutableSortedDictionary<string, string> Runtimes { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <inheritdoc cref="IEngineGateway.ListPoolsAsync"/>
    public ImmutableArray<AddressPool> AddressPools { get; init; } = [];

    /// <summary>Where Docker takes the IPv4 subnets of new bridges from, with its defaults.</summary>
    public ImmutableArray<Block> BridgePools => AddressPools.IsEmpty
        ? [Block.Of(IPNetwork.Parse("172.16.0.0/12")), Block.Of(IPNetwork.Parse("192.168.0.0/16"))]
        : [.. AddressPools.Select(pool => pool.Base)];

    public string Id { get; init; } = "";

    /// <inheritdoc cref="IEngineGateway.ReadDefaultBinding"/>
    public IPAddress? DefaultBinding { get; init; }

    /// <summary>Differs for each run of dockerd; empty if it is not known.</summary>
    public string StartedAt { get; init; } = "";

    public bool IsPodman => Version.StartsWith(Podman, StringComparison.Ordinal);

    /// <summary>Docker's major version; null for Podman, and for a build without a number.</summary>
    public int? MajorVersion =>
        int.TryParse(Version.Split('.')[0], CultureInfo.InvariantCulture, out int major) ? major : null;

    /// <summary>It can lose a container's network at a failed start, and its ports after a live-restore.</summary>
    public bool HasFaultsOf29 => MajorVersion >= 29;

    /// <summary>Formats a version for use in a message.</summary>
    public static string Describe(string version) => version.StartsWith(Podman, StringComparison.Ordinal) ? version : $"version {version}";

    /// <summary>The host path of /etc/resolv.conf for a container without a network; null if it has none. The engine reports it only while the container runs.</summary>
    public string? ResolverFile(string containerId) => IsPodman ? null : $"{RootDirectory}/containers/{containerId}/resolv.conf";

    /// <summary>
    /// Whether the engine created this file for this container: Docker and Podman keep it in a directory named after the id. If the container mounts its
    /// /etc/resolv.conf, they report the mount's source instead, which may be the host's own file.
    /// </summary>
    public static bool IsOwnResolverFile(string path, string containerId) =>
        path.EndsWith($"/{containerId}/resolv.conf", StringComparison.Ordinal) || path.EndsWith($"/{containerId}/userdata/resolv.conf", StringComparison.Ordinal);
}
