namespace MeshNet.Actors.Docker;

/// <summary>The local Docker Engine: in the node over its socket, in the simulator a model. Calls are bounded, watching is not.</summary>
/// <remarks>
/// A call fails with <see cref="EngineException"/>. While the engine waits for an answer from our plugin it may hold the lock of the
/// object concerned: <see cref="InspectContainerAsync"/> then waits, everything else answers at once.
/// </remarks>
public interface IEngine
{
    /// <summary>Passes events on, in order and some perhaps twice, until cancelled (completes) or the stream breaks (fails).</summary>
    /// <param name="since">Replay what the engine still has from this moment on (<see cref="EngineEvent.TimeNanoseconds"/>); null: new ones only.</param>
    /// <param name="handler">Called from any thread; must not block.</param>
    Task WatchAsync(long? since, Action<EngineEvent> handler, CancellationToken cancellationToken);

    Task<EngineDescription> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>All containers, those that do not run included. Takes no lock.</summary>
    Task<ImmutableArray<EngineContainer>> ListContainersAsync(CancellationToken cancellationToken);

    /// <summary>One row of the list; null when there is no such container. Takes no lock.</summary>
    Task<EngineContainer?> FindContainerAsync(string id, CancellationToken cancellationToken);

    /// <inheritdoc cref="FindContainerAsync"/>
    Task<EngineContainer?> FindContainerNamedAsync(string name, CancellationToken cancellationToken);

    /// <summary>Null when there is no such container. Waits for the container's lock, that is for the end of a start in progress.</summary>
    Task<EngineContainerDetails?> InspectContainerAsync(string id, CancellationToken cancellationToken);

    /// <summary>Starts a container; one that runs already is left as it is.</summary>
    Task StartContainerAsync(string id, CancellationToken cancellationToken);

    /// <summary>
    /// Makes a container that does not run refer to a network of this name under the network's present id, with the address, aliases and
    /// other wishes that it had before.
    /// </summary>
    Task ReconnectAsync(string containerId, string networkName, string networkId, CancellationToken cancellationToken);

    /// <summary>All networks, without their endpoints.</summary>
    Task<ImmutableArray<EngineNetwork>> ListNetworksAsync(CancellationToken cancellationToken);

    /// <summary>One network with its endpoints; null when there is none of this id.</summary>
    Task<EngineNetwork?> InspectNetworkAsync(string id, CancellationToken cancellationToken);

    /// <summary>Makes a network of our driver; the engine calls our plugin back meanwhile. Returns the engine's id of it.</summary>
    Task<string> CreateNetworkAsync(EngineNetworkSpec network, CancellationToken cancellationToken);

    /// <summary>Removes a network; the engine calls our plugin back meanwhile. One that is already gone is not an error.</summary>
    Task RemoveNetworkAsync(string id, CancellationToken cancellationToken);
}

/// <param name="Version">For people, for example <c>28.5.2</c> or <c>Podman 5.8.2</c>.</param>
/// <param name="RootDirectory">Where the engine keeps its files, for example <c>/var/lib/docker</c>.</param>
public sealed record EngineDescription(string Version, string RootDirectory)
{
    /// <summary>Podman answers as Docker does, but knows no network plugins: containers there join by their label.</summary>
    public const string Podman = "Podman";

    public bool IsPodman => Version.StartsWith(Podman, StringComparison.Ordinal);

    /// <summary>A version as a part of a sentence.</summary>
    public static string Describe(string version) => version.StartsWith(Podman, StringComparison.Ordinal) ? version : $"version {version}";

    /// <summary>
    /// The /etc/resolv.conf on the host of a container without a network, which the engine tells only while the container runs; null where it
    /// has none.
    /// </summary>
    public string? ResolverFile(string containerId) => IsPodman ? null : $"{RootDirectory}/containers/{containerId}/resolv.conf";

    /// <summary>
    /// Whether the engine made this file for this container: Docker and Podman keep it in a directory that is named by the id. For a container that
    /// mounts its /etc/resolv.conf, they report the mount's source instead, which may be the host's own file.
    /// </summary>
    public static bool IsOwnResolverFile(string path, string containerId) =>
        path.EndsWith($"/{containerId}/resolv.conf", StringComparison.Ordinal) || path.EndsWith($"/{containerId}/userdata/resolv.conf", StringComparison.Ordinal);
}
