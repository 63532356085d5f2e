namespace MeshNet.Docker.Import;

/// <summary>A network of Docker's own overlay driver, as this host's engine shows it.</summary>
/// <param name="Containers">This host's containers on it, running or not.</param>
public sealed record OldOverlay(EngineNetwork Network, ImmutableArray<OldContainer> Containers);

/// <summary>A container of this host on such a network.</summary>
/// <param name="Service">The Swarm service whose task it is; empty for a standalone container.</param>
/// <param name="Aliases">Its aliases on the old network.</param>
/// <param name="RequestedAddress">What <c>--ip</c> asked for there; empty without one.</param>
/// <param name="Moved">It is on the new network as well.</param>
public sealed record OldContainer(string Name, string Service, ImmutableArray<string> Aliases, string RequestedAddress, bool Moved);
