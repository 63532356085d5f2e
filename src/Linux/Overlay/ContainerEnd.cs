using MeshNet.Linux.Addresses;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.Overlay;

/// <summary>Configures the container's end of an endpoint's veth when Docker does not.</summary>
internal static class ContainerEnd
{
    /// <summary>A container's multicast is routed to its first network that has multicast, not by its default route.</summary>
    private static readonly IPNetwork s_multicast = new(IPAddress.Parse("224.0.0.0"), 4);

    /// <summary>Sets the link up and adds its missing addresses and routes.</summary>
    public static void Configure(OverlayPlan plan, OverlayLink endpoint, NetworkNamespace container, RoutingNetlink inside, string name)
    {
        if (plan.Ipv6 is not null)
        {
            InterfaceIpv6.Enable(container, name);
        }

        Link link = inside.Links.Get(name);
        IReadOnlyList<InterfaceAddress> present = inside.Addresses.List();
        IEnumerable<InterfaceAddress> wanted = plan.AddressesOf(endpoint.Address).Select(address => new InterfaceAddress(link.Index, address.Address, address.PrefixLength));
        foreach (InterfaceAddress address in wanted.Except(present))
        {
            inside.Addresses.Add(address);
        }

        inside.Links.Set(link.Index, new LinkChange { Up = true });
        IEnumerable<IPNetwork> subnets = plan.SubnetsBeside(endpoint.Address).Select(subnet => subnet.ToNetwork());
        IReadOnlyList<Route> routes = inside.Routes.List();
        foreach (IPNetwork destination in (plan.Snoops ? subnets.Append(s_multicast) : subnets).Except(routes.Select(route => route.Destination)))
        {
            inside.Routes.Add(new Route(destination) { LinkIndex = link.Index });
        }

        // An IPv6 default route, as a fallback for when the container has no other.
        IPNetwork outside = new(IPAddress.IPv6Any, 0);
        if (plan.Ipv6Gateway is { } gateway && !routes.Any(route => route.Destination.Equals(outside) && route.Metric == OverlayGateway.LastMetric))
        {
            inside.Routes.Add(new Route(outside) { Gateway = gateway, LinkIndex = link.Index, Metric = OverlayGateway.LastMetric });
        }
    }
}
