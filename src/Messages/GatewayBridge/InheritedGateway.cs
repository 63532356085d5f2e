namespace MeshNet.Messages;

/// <summary>The gateway bridge state left by a previous run of the daemon.</summary>
/// <param name="Subnet">The bridge's, or null when there is no bridge.</param>
/// <param name="Leases">The containers that it served.</param>
public sealed record InheritedGateway(Block? Subnet, ImmutableArray<GatewayLease> Leases);
