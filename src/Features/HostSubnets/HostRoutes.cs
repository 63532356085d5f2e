using MeshNet.Actors.HostSubnets;
using MeshNet.Linux.Links;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Routes;
using MeshNet.Linux.RtNetlink;

namespace MeshNet.Features.HostSubnets;

/// <summary>Lists the routes of all routing tables over netlink, because VPNs often use a table of their own.</summary>
public sealed class HostRoutes : IHostRoutes, ISubnetReserver
{
    public KernelResult Reserve(IEnumerable<Block> subnets)
    {
        KernelResult result = new();
        result.Try(KernelObject.Entry, "placeholder routes", () =>
        {
            using RoutingNetlink netlink = RoutingNetlink.Open();
            netlink.Placeholders.Ensure([.. subnets.Select(subnet => subnet.ToNetwork())], result);
        });
        return result;
    }

    public Task<HostSubnetsRecord> ListAsync() => Task.Run(List);

    public async Task WatchAsync(Action changed, CancellationToken cancellation)
    {
        using NetworkNamespace current = NetworkNamespace.OpenCurrent();
        using NetworkMonitor monitor = NetworkMonitor.OpenForRoutes(current, watchIPv6: true);
        await foreach (NetworkEvent happened in monitor.Events.ReadAllAsync(cancellation))
        {
            if (happened is NetworkEvent.RoutesChanged or NetworkEvent.LinkDeleted
                or NetworkEvent.LinkChanged { Link.IsUp: false } or NetworkEvent.EventsLost)
            {
                changed();
            }
        }
    }

    private static HostSubnetsRecord List()
    {
        using RoutingNetlink netlink = RoutingNetlink.Open();
        Route[] candidates =
        [
            .. from route in netlink.Routes.ListAllTables()
               let address = route.Destination.BaseAddress
               where !route.IsDefault && !IPAddress.IsLoopback(address)
               where !address.IsIPv6LinkLocal && !address.IsIPv6Multicast
               select route,
        ];

        // Most links are containers' veths, which have no such route.
        Dictionary<int, Link> links = candidates.Select(route => route.LinkIndex).OfType<int>()
            .Distinct()
            .Select(netlink.Links.Find)
            .OfType<Link>()
            .ToDictionary(link => link.Index);
        ILookup<AddressFamily, (IPNetwork Subnet, string Holder)> routes = (
            from route in candidates
            where !OverlayNames.IsOurs(route, links)
            let link = route.LinkIndex is { } index ? links.GetValueOrDefault(index) : null
            select (route.Destination, link is null ? "a route" : $"interface {link.Name}")).ToLookup(route => route.Destination.BaseAddress.AddressFamily);
        return new([.. routes[AddressFamily.InterNetwork].Select(route => new TakenSubnet(Block.Of(route.Subnet), route.Holder))])
        {
            Ipv6 = [.. routes[AddressFamily.InterNetworkV6].Select(route => new TakenIpv6Subnet(
                new Ipv6Subnet(Ipv6Subnet.ToUnit(route.Subnet.BaseAddress), (byte)route.Subnet.PrefixLength), route.Holder))],
        };
    }
}
