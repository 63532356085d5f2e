using MeshNet.Linux.Addresses;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Links;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>One address of a container on a single-interface network, as the host sees it.</summary>
/// <param name="Port">The host's end of the endpoint's veth.</param>
/// <param name="Outside">The address on the gateway bridge that stands for <paramref name="Inside"/>.</param>
/// <param name="Gateway">The gateway bridge's own address.</param>
public sealed record NatLink(
    GatewayLease Lease, NatEndpoint Nat, Link Port, NatAddress Inside, IPAddress Outside, IPAddress Gateway)
{
    /// <summary>Reads the leases instead of the container, which could change what it shows.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static ImmutableArray<NatLink> Of(GatewayHost host, IEnumerable<EndpointId> endpoints) =>
    [
        .. from endpoint in endpoints
           let found = new LeaseDirectory(host.Directory).Find(endpoint)
           let nat = (found.Lease?.Kind as INatLease)?.Nat
           where nat is not null
           let port = host.Netlink.Links.Find(GatewayLinks.NameOf(endpoint))
           where port is not null
           let plan = PlanOf(host, found.Subnet!.Value, port, nat)
           from inside in nat.Addresses
           where !inside.Own.IsIpv6 || plan.Ipv6 is not null
           let outside = plan.OutsideOf(found.Lease!, inside)
           select new NatLink(found.Lease!, nat, port, inside, outside.Own, outside.Gateway),
    ];

    private static GatewayPlan PlanOf(GatewayHost host, Block subnet, Link port, NatEndpoint nat)
    {
        IReadOnlyList<InterfaceAddress> addresses =
            nat.Ipv6Address is not null && port.MasterIndex is { } bridge ? host.Netlink.Addresses.ListOf(bridge) : [];
        InterfaceAddress? ipv6 = addresses.FirstOrDefault(
            own => own.Address is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv6LinkLocal: false });
        return new(subnet, ImmutableSortedDictionary<EndpointId, GatewayLease>.Empty)
        {
            Ipv6 = ipv6 is null
                ? null
                : Ipv6Subnet.Containing(Ipv6Subnet.ToUnit(ipv6.Address), (byte)ipv6.PrefixLength),
        };
    }
}
