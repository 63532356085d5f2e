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
    public static void Configure(OverlayPlan plan, EndpointVeth endpoint, NetworkNamespace container, RoutingNetlink inside, string name)
    {
        if (endpoint.Addresses.Any(address => address.Address.AddressFamily == AddressFamily.InterNetworkV6))
        {
            InterfaceIpv6.Enable(container, name);
        }

        Link link = inside.Links.Get(name);
        IReadOnlyList<InterfaceAddress> present = inside.Addresses.List();
        IEnumerable<InterfaceAddress> wanted = endpoint.Addresses.Select(address => new InterfaceAddress(link.Index, address.Address, address.PrefixLength));
        foreach (InterfaceAddress address in wanted.Except(present))
        {
            inside.Addresses.Add(address);
        }

        inside.Links.Set(link.Index, new LinkChange { Up = true });
        IEnumerable<IPNetwork> onLink = plan.Snoops ? endpoint.OtherSubnets.Append(s_multicast) : endpoint.OtherSubnets;
        foreach (IPNetwork destination in onLink.Except(inside.Routes.List().Select(route => route.Destination)).ToArray())
        {
            inside.Routes.Add(new Route(destination) { LinkIndex = link.Index });
        }

        if (plan.IsRouted)
        {
            plan.Gateway?.AddFallbackRoute(inside.Routes, link.Index);
        }
    }
}
