namespace MeshNet.Messages;

/// <summary>An event from the local Docker Engine.</summary>
/// <param name="NetworkId">The engine's id of the network; empty for a container's event.</param>
/// <param name="Driver">The network's driver (<c>meshnet</c>, <c>null</c>, <c>bridge</c>); empty for a container's event.</param>
/// <param name="ContainerId">The container's id; empty for creation and removal of a network.</param>
/// <param name="TimeNanoseconds">Unix time on the engine's clock. Used only to resume a broken stream, never for decisions.</param>
public sealed record EngineEvent(
    EngineEventKind Kind, string NetworkId, string Driver, string ContainerId, long TimeNanoseconds)
{
    /// <summary>The signal number of a <see cref="EngineEventKind.ContainerSignalled"/> event.</summary>
    public int Signal { get; init; }

    /// <summary>Of a <see cref="EngineEventKind.ContainerDied"/> event.</summary>
    public int ExitCode { get; init; }

    /// <summary>The event's network is docker_gwbridge.</summary>
    public bool IsOfGateway { get; init; }
}

/// <summary>The engine events that MeshNet handles.</summary>
public enum EngineEventKind
{
    NetworkCreated,
    NetworkDestroyed,

    /// <summary>A container's endpoint was created. During a start, this is 15 to 150 ms before its first instruction.</summary>
    NetworkConnected,
    NetworkDisconnected,
    ContainerCreated,

    /// <summary>
    /// Podman only: the container's process exists and starts some 50 ms later. The event can arrive after that, because Podman polls its
    /// event file every 250 ms.
    /// </summary>
    ContainerPrepared,
    ContainerStarted,
    ContainerSignalled,
    ContainerDied,

    /// <summary>A user has stopped it. If it was waiting for its restart, no other event says so.</summary>
    ContainerStopped,
    ContainerDestroyed,
    ContainerRenamed,

    /// <summary>Its health status changed, or it was paused or unpaused.</summary>
    ContainerHealthChanged,
}
