using MeshNet.Linux.Containers;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.Overlay;

/// <summary>Configures the container's end of an endpoint's veth when Docker does not.</summary>
internal static class ContainerEnd
{
    /// <summary>Sets the link up and adds its missing addresses and routes.</summary>
    public static void Configure(
        OverlayPlan plan, OverlayLink endpoint, RoutingNetlink inside, string name, bool hasIpv6)
    {
        IEnumerable<IPNetwork> subnets = plan.SubnetsBeside(endpoint.Address).Select(subnet => subnet.ToNetwork());
        IReadOnlyList<Route> present = inside.Routes.List();
        IEnumerable<IPNetwork> wanted = subnets.Concat(ContainerMulticast.ForNewLink(inside, present, plan));
        IEnumerable<IPNetwork> routed = present.Select(route => route.Destination);
        List<Route> routes = [.. wanted.Except(routed).Select(destination => new Route(destination))];
        if (hasIpv6 && plan.Ipv6Gateway is { } gateway)
        {
            // This default route is a fallback for a container that has no other.
            routes.Add(new(new(IPAddress.IPv6Any, 0)) { Gateway = gateway, Metric = OverlayGateway.LastMetric });
        }

        IEnumerable<SubnetAddress> addresses = plan.AddressesOf(endpoint.Address).Where(own => hasIpv6 || !own.IsIpv6);
        PlanDiffer.Apply(inside, new(), new()
        {
            Links = [new(name) { Addresses = [.. addresses], Routes = [.. routes] }],
            Sysctls = plan.Ipv6 is null || !hasIpv6 ? [] : InterfaceIpv6.OnWithLoopback(name),
        });
    }
}
