namespace MeshNet.Docker.Plugin;

/// <summary>Finds the MAC of a machine on a local link that uses an address which the mesh did not assign to it; null if there is none.</summary>
public delegate Task<MacAddress?> FindForeign(IPAddress address, CancellationToken cancellation);
