namespace MeshNet.Protocol.Paths;

/// <summary>A peer as this host's WireGuard device has it.</summary>
/// <param name="Endpoint">Where packets for it are sent; null until it was dialled or heard.</param>
/// <param name="Allowed">Its allowed IPs, each a single address.</param>
public sealed record DevicePeer(WireGuardKey Key, IPEndPoint? Endpoint, ImmutableArray<IPAddress> Allowed);
