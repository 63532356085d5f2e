using MeshNet.Linux.Addresses;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.Overlay;

/// <summary>A network's anycast gateway. Every host with containers on the network serves it to them with the same MAC, so any host will do.</summary>
public sealed record OverlayGateway(MacAddress Mac, params ImmutableArray<SubnetAddress> Addresses)
{
    /// <summary>The metric of a container's default route via the gateway: any other default route wins.</summary>
    public const uint LastMetric = 4096;

    private const string Settings = "/proc/sys/net";

    /// <summary>Gives a link these addresses and no others.</summary>
    /// <returns>Descriptions of the changes.</returns>
    /// <exception cref="IOException">The kernel refused.</exception>
    internal IEnumerable<string> Ensure(RoutingNetlink netlink, NetworkNamespace where, Link link)
    {
        InterfaceAddress[] wanted = [.. Addresses.Select(address => new InterfaceAddress(link.Index, address.Address, address.PrefixLength))];
        // Skip link-local addresses: the kernel's own and the MLD querier's.
        InterfaceAddress[] present = [.. netlink.Addresses.List().Where(address => address.LinkIndex == link.Index && !address.Address.IsIPv6LinkLocal)];
        foreach (InterfaceAddress unknown in present.Except(wanted))
        {
            netlink.Addresses.Delete(unknown);
            yield return $"removed address {unknown} of {link.Name}";
        }

        foreach (InterfaceAddress missing in wanted.Except(present))
        {
            if (missing.Address.AddressFamily == AddressFamily.InterNetworkV6)
            {
                where.Run(() => InterfaceIpv6.Enable(link.Name));
            }

            netlink.Addresses.Add(missing);
            yield return $"gave {link.Name} the address {missing}";
        }
    }

    /// <summary>Gives a container an IPv6 default route, as a fallback for when it has no other.</summary>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    internal void AddFallbackRoute(RouteOperations routes, int linkIndex)
    {
        IPNetwork outside = new(IPAddress.IPv6Any, 0);
        if (Addresses.FirstOrDefault(address => address.Address.AddressFamily == AddressFamily.InterNetworkV6) is { } gateway
            && !routes.List().Any(route => route.Destination.Equals(outside) && route.Metric == LastMetric))
        {
            routes.Add(new Route(outside) { Gateway = gateway.Address, LinkIndex = linkIndex, Metric = LastMetric });
        }
    }

    /// <summary>
    /// Disables forwarding in the calling thread's namespace, which inherited the host's settings. Packets routed by an overlay's bridge would bypass the rules
    /// between containers.
    /// </summary>
    internal static void StopForwarding()
    {
        foreach (string family in new[] { "ipv4", "ipv6" })
        {
            string path = $"{Settings}/{family}/conf/all/forwarding";
            // Absent where the kernel was booted without IPv6.
            if (File.Exists(path) && File.ReadAllText(path).Trim() != "0")
            {
                File.WriteAllText(path, "0");
            }
        }
    }
}
