namespace MeshNet.Actors.Docker;

/// <summary>Something that happened in the local engine.</summary>
/// <param name="NetworkId">The engine's id of the network; empty for a container's event.</param>
/// <param name="Driver">The network's driver (<c>meshnet</c>, <c>null</c>, <c>bridge</c>); empty for a container's event.</param>
/// <param name="ContainerId">The container's id; empty for creation and removal of a network.</param>
/// <param name="TimeNanoseconds">Since 1970 UTC by the engine's clock; only to resume the stream after a break, never to decide.</param>
public sealed record EngineEvent(
    EngineEventKind Kind, string NetworkId, string Driver, string ContainerId, long TimeNanoseconds)
{
    /// <summary>Which one the engine has sent, for <see cref="EngineEventKind.ContainerSignalled"/>.</summary>
    public int Signal { get; init; }
}

/// <summary>The engine's events that MeshNet looks at.</summary>
public enum EngineEventKind
{
    NetworkCreated,
    NetworkDestroyed,

    /// <summary>A container's endpoint was made; when the container starts, 15 to 150 ms before its first instruction.</summary>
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
    ContainerDestroyed,
    ContainerRenamed,

    /// <summary>Its health check has another result, or it was paused or unpaused.</summary>
    ContainerHealthChanged,
}
