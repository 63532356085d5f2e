using MeshNet.Linux.Links;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.Overlay;

/// <summary>The host's end of the veth to an exposed network. Unlike a container, the host gets no multicast or default route from it.</summary>
public static class ExposedLink
{
    /// <summary>Sets the link up and adds its missing addresses and routes.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static void Ensure(OverlayHost host, Link link, ImmutableArray<SubnetAddress> addresses, ImmutableArray<IPNetwork> subnets, KernelResult result)
    {
        PlanDiffer.Apply(host.Netlink, result, new()
        {
            Links = [new(link.Name) { Addresses = addresses }],

            // With IPv6 on, an IPv4 network would reach the host at a link-local address too.
            Sysctls = addresses.Any(own => own.IsIpv6) ? InterfaceIpv6.On(link.Name) : [InterfaceIpv6.Off(link.Name)],
        });

        // The kernel has added the routes to the addresses' own subnets by now.
        IEnumerable<IPNetwork> routed = host.Netlink.Routes.List()
            .Where(route => route.LinkIndex == link.Index)
            .Select(route => route.Destination);
        Route[] missing = [.. subnets.Except(routed).Select(subnet => new Route(subnet) { LinkIndex = link.Index })];
        if (missing.Length > 0)
        {
            // With a predicate the differ compares routes, and so reports one that another program has taken.
            PlanDiffer.Apply(host.Netlink, result, new() { Routes = [.. missing], PrunesRoute = _ => false });
        }
    }
}
