using MeshNet.Linux.Addresses;
using MeshNet.Linux.Links;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.Overlay;

/// <summary>The host's end of the veth to an exposed network. Unlike a container, the host gets no multicast or default route from it.</summary>
public static class ExposedLink
{
    /// <summary>Sets the link up and adds its missing addresses and routes.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static void Ensure(OverlayHost host, Link link, ImmutableArray<SubnetAddress> addresses, ImmutableArray<IPNetwork> subnets, KernelResult result)
    {
        InterfaceAddress[] missing = [.. addresses.Select(own => new InterfaceAddress(link.Index, own.Address, own.PrefixLength)).Except(host.Netlink.Addresses.List())];
        if (missing.Length > 0)
        {
            // Otherwise an IPv4 network would reach the host at a link-local address too.
            Action<string> setIpv6 = addresses.Any(own => own.IsIpv6) ? InterfaceIpv6.Enable : InterfaceIpv6.Disable;
            host.Namespace.Run(() => setIpv6(link.Name));
        }

        if (!link.IsUp)
        {
            host.Netlink.Links.Set(link.Index, new LinkChange { Up = true });
            result.Edited($"set {link.Name} up");
        }

        foreach (InterfaceAddress address in missing)
        {
            host.Netlink.Addresses.Add(address);
            result.Edited($"gave {link.Name} the address {address}");
        }

        foreach (IPNetwork subnet in subnets.Except(host.Netlink.Routes.List().Where(route => route.LinkIndex == link.Index).Select(route => route.Destination)))
        {
            host.Netlink.Routes.Add(new Route(subnet) { LinkIndex = link.Index });
            result.Edited($"added the route to {subnet}");
        }
    }
}
