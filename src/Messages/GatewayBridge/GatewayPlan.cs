namespace MeshNet.Messages;

/// <summary>The desired kernel state of MeshNet's gateway bridge.</summary>
/// <param name="Subnet">Its first address is the bridge's own and the containers' default gateway.</param>
public sealed record GatewayPlan(Block Subnet, ImmutableSortedDictionary<EndpointId, GatewayLease> Leases)
{
    public static readonly GatewayPlan Empty = new(default, ImmutableSortedDictionary<EndpointId, GatewayLease>.Empty);

    /// <summary>Addresses have the same offsets as in <see cref="Subnet"/>; null if the bridge is IPv4-only.</summary>
    public Ipv6Subnet? Ipv6 { get; init; }

    /// <summary>The settings name no IPv6 subnet, so only single-interface networks get IPv6.</summary>
    public bool IsIpv6Automatic { get; init; }

    public uint Gateway => Subnet.Start + 1;

    public IPAddress? Ipv6Gateway => Ipv6?.Counterpart(Gateway, Subnet);

    public bool HasIpv6(GatewayLease lease) =>
        Ipv6 is not null && (lease.Nat is { } nat ? nat.Ipv6Address is not null : !IsIpv6Automatic);

    public ValueArray<IPAddress> AddressesOf(GatewayLease lease) =>
        HasIpv6(lease) ? [Ipv4.ToAddress(lease.Address), Ipv6Of(lease)] : [Ipv4.ToAddress(lease.Address)];

    /// <summary>A lease's address on the bridge, and the bridge's own, in the family of a container's address.</summary>
    public (IPAddress Own, IPAddress Gateway) OutsideOf(GatewayLease lease, NatAddress inside) => inside.Own.IsIpv6
        ? (Ipv6Of(lease), Ipv6Gateway!)
        : (Ipv4.ToAddress(lease.Address), Ipv4.ToAddress(Gateway));

    /// <exception cref="InvalidOperationException">The bridge carries only IPv4.</exception>
    public IPAddress Ipv6Of(GatewayLease lease) => Ipv6!.Value.Counterpart(lease.Address, Subnet);
}

/// <summary>One container's egress through MeshNet's gateway bridge.</summary>
/// <param name="Endpoint">The first that asked for it, which names its veth and its file for as long as it lasts.</param>
/// <param name="Address">The address of its eth1, in the bridge's subnet.</param>
/// <param name="ProcessId">The container's first process when it was connected.</param>
/// <param name="Namespace">The inode of the container's network namespace, which detects reuse of the process id.</param>
/// <param name="Ports">Host ports are resolved: none is 0.</param>
public sealed record GatewayLease(
    EndpointId Endpoint,
    string ContainerId,
    uint Address,
    int ProcessId,
    ulong Namespace,
    ValueArray<PublishedPort> Ports)
{
    /// <summary>The container has another default route, so published ports use SNAT to the bridge's address to get the replies back.</summary>
    public bool IsBeside { get; init; }

    /// <inheritdoc cref="ConnectGatewayBridge.FirstInterface"/>
    public int FirstInterface { get; init; } = 1;

    /// <summary>The container's endpoints that need egress, in order; it ends with the last.</summary>
    public ValueArray<EndpointId> Users { get; init; } = [Endpoint];

    /// <summary>Null if the veth ends in the container.</summary>
    public NatEndpoint? Nat { get; init; }

    /// <summary>The lease was made before the container had a process, and lasts as long as its endpoint.</summary>
    public bool IsOfEndpoint => Nat is not null && ProcessId == 0;
}
