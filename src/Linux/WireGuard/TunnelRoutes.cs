using MeshNet.Linux.Addresses;
using MeshNet.Linux.Links;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.WireGuard;

/// <summary>Reconciles the addresses and routes of a WireGuard device.</summary>
/// <exception cref="NetlinkException">From every operation, when the kernel refuses.</exception>
internal sealed class TunnelRoutes(RoutingNetlink netlink, Link device, TunnelPlan plan, KernelResult result)
{
    /// <summary>Both ranges of <see cref="TunnelAddresses"/>.</summary>
    private static readonly IPNetwork s_tunnelled = new(TunnelAddresses.Sources.BaseAddress, TunnelAddresses.Sources.PrefixLength - 1);

    /// <returns>Whether a former underlay address was removed.</returns>
    public bool EnsureAddresses(params IPAddress[] own)
    {
        InterfaceAddress[] wanted = [.. own.Select(address => new InterfaceAddress(device.Index, address, TunnelEnd.Whole(address).PrefixLength))];
        InterfaceAddress[] present = [.. netlink.Addresses.List().Where(address => address.LinkIndex == device.Index && !address.Address.IsIPv6LinkLocal)];
        foreach (InterfaceAddress missing in wanted.Except(present))
        {
            netlink.Addresses.Add(missing);
            result.Edited($"gave {device.Name} the address {missing}");
        }

        bool keepsTunnel = plan is { KeepsUnknown: true, Addresses: null };
        InterfaceAddress[] unwanted = [.. present.Except(wanted).Where(former => !(keepsTunnel && TunnelAddresses.Contains(former.Address)))];
        foreach (InterfaceAddress former in unwanted)
        {
            netlink.Addresses.Delete(former);
            result.Edited($"removed the address {former} from {device.Name}");
        }

        return unwanted.Any(former => !TunnelAddresses.Contains(former.Address));
    }

    /// <summary>The device must be up.</summary>
    public void EnsureRoutes()
    {
        Route[] present = [.. netlink.Routes.List().Where(route => route.LinkIndex == device.Index)];
        bool isIPv6 = plan.Own.AddressFamily == AddressFamily.InterNetworkV6;

        // Of several IPv4 addresses the kernel would choose the oldest, and plain peers accept only the underlay's.
        IPAddress? source = isIPv6 || plan.Addresses is null ? null : plan.Own;
        Route everywhere = new(new(isIPv6 ? IPAddress.IPv6Any : IPAddress.Any, 0)) { LinkIndex = device.Index, PreferredSource = source };
        if (!present.Any(route => route.Destination == everywhere.Destination && (source is null || source.Equals(route.PreferredSource))))
        {
            netlink.Routes.Replace(everywhere);
            result.Edited($"set the default route to {device.Name}");
        }

        Route[] wanted = [.. plan.Narrow.Select(path => To(TunnelEnd.Whole(path.Destination), path.Mtu))];
        wanted = plan.Addresses is null ? wanted : [To(s_tunnelled, mtu: null), .. wanted];
        foreach (Route missing in wanted.Except(present))
        {
            netlink.Routes.Replace(missing);
            result.Edited($"set the route {missing}");
        }

        IEnumerable<Route> unknown =
            present.Where(route => route.Mtu is not null || s_tunnelled.Contains(route.Destination.BaseAddress)).ExceptBy(wanted.Select(KeyOf), KeyOf);
        foreach (Route former in plan.KeepsUnknown ? [] : unknown)
        {
            netlink.Routes.Delete(former);
            result.Edited($"removed the route {former}");
        }

        static IPNetwork KeyOf(Route route) => route.Destination;
    }

    private Route To(IPNetwork destination, int? mtu) =>
        new(destination) { LinkIndex = device.Index, PreferredSource = s_tunnelled.Contains(destination.BaseAddress) ? plan.Addresses!.Source : plan.Own, Mtu = mtu };
}
