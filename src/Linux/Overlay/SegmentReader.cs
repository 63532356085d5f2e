using MeshNet.Linux.Host;
using MeshNet.Linux.Links;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.Overlay;

/// <summary>Determines which hosts are on this host's L2 segment, that is, reachable without a router.</summary>
public static class SegmentReader
{
    public static Segment Read(RoutingNetlink netlink, NodeRecord self, ImmutableArray<NodeRecord> hosts)
    {
        try
        {
            int? index = netlink.Addresses.List().FirstOrDefault(address => address.Address.Equals(self.Vtep))?.LinkIndex;
            if (index is null || netlink.Links.Find(index.Value) is not { Mac: { } mac, IsLoopback: false } link)
            {
                return Segment.None($"this host's underlay address {self.Vtep} is not on an Ethernet interface", hosts.Length);
            }

            // A host on such a bond announces no MAC, so the links need not be listed otherwise.
            if (self.Mac is null && new LinkStack(link, netlink.Links.List()).MacRewritingBond is { } bond)
            {
                return Segment.None($"{bond.Name} is a balance-tlb or balance-alb bond, which sends from several MACs", hosts.Length);
            }

            Dictionary<IPAddress, MacAddress> seen = netlink.Neighbours.List(link.Index)
                .Where(entry => entry.Mac is not null).ToDictionary(entry => entry.Address, entry => entry.Mac!.Value);
            return new(link.Name, mac, [.. hosts.Select(host => Detour(netlink, link, host, seen))]);
        }
        catch (NetlinkException refusal)
        {
            return Segment.None($"the route to it cannot be determined: {refusal.Message}", hosts.Length);
        }
    }

    private static string Detour(RoutingNetlink netlink, Link link, NodeRecord host, Dictionary<IPAddress, MacAddress> seen)
    {
        RouteLookup route;
        try
        {
            route = netlink.Routes.Lookup(host.Vtep);
        }
        catch (NetlinkException)
        {
            return "this host has no route to it";
        }

        return route switch
        {
            { Gateway: { } gateway } => $"it is behind the router {gateway}",
            _ when route.LinkIndex != link.Index => $"packets to it do not leave through {link.Name}, which has this host's underlay address",
            _ when seen.TryGetValue(host.Vtep, out MacAddress mac) && host.Mac is { } own && mac != own =>
                $"its address resolves to the MAC {mac} instead of its own, {own}",
            _ => "",
        };
    }
}
