namespace MeshNet.Messages;

/// <summary>
/// The engine's state, listed by the Docker adapter at startup, after a reconnect and periodically. Endpoints, addresses, pools and
/// bindings that the engine no longer knows are released (R4, R15), except those younger than the listing.
/// Answer: <see cref="Acknowledged"/>.
/// </summary>
/// <param name="Networks">The engine's ids of its networks of our driver or our IPAM.</param>
/// <param name="Endpoints">Endpoints of running containers, those attached by label included.</param>
/// <param name="Addresses">Per subnet: addresses that containers of other drivers hold through our IPAM.</param>
/// <param name="ListedAt">The kernel's monotonic clock before the listing began: anything created later is exempt.</param>
public sealed record ReconcileEngine(
    ImmutableSortedSet<string> Networks,
    ImmutableSortedSet<EndpointId> Endpoints,
    ImmutableArray<uint> Addresses,
    TimeSpan ListedAt) : IMeshRequest
{
    /// <summary>The ids of all containers, those that do not run included; null when they were not listed.</summary>
    public ImmutableSortedSet<string>? Containers { get; init; }

    /// <summary>The IPv4 addresses of running containers on our driver's networks whose endpoints the mesh does not know.</summary>
    public ImmutableArray<(string EngineNetworkId, uint Address)> Unrecorded { get; init; } = [];
}

/// <summary>The complete set of networks that this engine's containers refer to, running or not. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record ReportNetworkUses(ImmutableSortedDictionary<NetworkId, NetworkUse> Uses) : IMeshRequest
{
    /// <summary>The titles of all Compose services that have a container here, on whichever network.</summary>
    public ValueArray<string> Services { get; init; } = [];

    /// <summary>The data paths of this host's removed services that no longer exist.</summary>
    public ValueArray<string> DeletedData { get; init; } = [];
}
