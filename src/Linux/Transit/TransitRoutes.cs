using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;
using MeshNet.Linux.WireGuard;
using static MeshNet.Linux.Interop.RouteConstants;

namespace MeshNet.Linux.Transit;

/// <summary>The routes to the peers on the transit links.</summary>
internal static class TransitRoutes
{
    private const int EthernetMtu = 1500;

    /// <summary>
    /// A route to one of the <see cref="TransitAddresses"/>. It is in the local table, which the kernel consults before
    /// the table of any VPN.
    /// </summary>
    public static Route To(IPAddress address, int link) => new(TunnelEnd.Whole(address))
    {
        Table = RT_TABLE_LOCAL,
        LinkIndex = link,
        IsOurs = true,
    };

    public static NamespacePlan Plan(TransitPlan plan, bool isTunnel, int link)
    {
        int linkMtu = plan.LinkMtu(isTunnel);
        bool hasIpv6 = plan.CarriesIpv6(isTunnel);
        List<Route> wanted = [];
        foreach (TransitPeer peer in plan.Peers.Where(peer => peer.IsTunnelled == isTunnel))
        {
            wanted.Add(ToPeer(peer.Address, link) with { Mtu = peer.Mtu < linkMtu ? peer.Mtu : null });
            wanted.Add(ReturnPath(TransitAddresses.V4, peer, link));
            if (hasIpv6)
            {
                wanted.Add(ToPeer(TransitPlan.Ipv6Of(peer.Address), link));

                // A bridge reassembles a container's fragments and forgets their size, and no IPv6 router fragments.
                wanted.Add(ReturnPath(TransitAddresses.V6, peer, link) with { Mtu = Math.Max(linkMtu, EthernetMtu) });
            }
        }

        return new()
        {
            Routes = [.. wanted],
            PrunesRoute = route => route is { IsOurs: true, Table: RT_TABLE_LOCAL } && route.LinkIndex == link,
        };
    }

    /// <summary>
    /// VXLAN over IPv6 is not fragmented, so packets for other destinations take this route too, for its MTU. Without a
    /// gateway, the kernel would ask for those destinations by ARP, and for the masked one of ingress packets.
    /// </summary>
    private static Route ToPeer(IPAddress peer, int link) => To(peer, link) with { Gateway = peer, OnLink = true };

    /// <summary>
    /// The route has no MTU, because an ICMP "too big" would quote its destination instead of the client's address.
    /// TCP's segments are clamped, and a larger datagram travels in fragments of the VXLAN packet.
    /// </summary>
    public static Route ReturnPath(TransitAddresses family, TransitPeer peer, int link) =>
        To(family.ReturnPathTo(peer), link) with
        {
            Gateway = family.Of(peer.Address),
            OnLink = true,
            Mtu = Route.UnlimitedMtu,
        };
}
