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

    /// <summary>The host does not forward IPv6, so the proxy takes the IPv6 clients of published ports.</summary>
    public bool IsIpv6Proxied { get; init; }

    public uint Gateway => Subnet.Start + 1;

    public IPAddress? Ipv6Gateway => Ipv6?.Counterpart(Gateway, Subnet);

    /// <summary>The leases on single-interface networks.</summary>
    public IEnumerable<(GatewayLease Lease, NatEndpoint Nat)> Translated =>
        from lease in Leases.Values
        where lease.Kind is INatLease
        select (lease, ((INatLease)lease.Kind).Nat);

    public bool HasIpv6(GatewayLease lease) =>
        Ipv6 is not null && (lease.Kind is INatLease kind ? kind.Nat.Ipv6Address is not null : !IsIpv6Automatic);

    public ValueArray<IPAddress> AddressesOf(GatewayLease lease) =>
        HasIpv6(lease) ? [Ipv4.ToAddress(lease.Address), Ipv6Of(lease)] : [Ipv4.ToAddress(lease.Address)];

    /// <summary>A lease's address on the bridge, and the bridge's own, in the family of a container's address.</summary>
    public (IPAddress Own, IPAddress Gateway) OutsideOf(GatewayLease lease, NatAddress inside) => inside.Own.IsIpv6
        ? (Ipv6Of(lease), Ipv6Gateway!)
        : (Ipv4.ToAddress(lease.Address), Ipv4.ToAddress(Gateway));

    /// <exception cref="InvalidOperationException">The bridge carries only IPv4.</exception>
    public IPAddress Ipv6Of(GatewayLease lease) => Ipv6!.Value.Counterpart(lease.Address, Subnet);
}
