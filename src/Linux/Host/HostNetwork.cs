using MeshNet.Linux.Addresses;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Routes;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Host;

/// <summary>Queries the host's interfaces for the address to advertise and its MTU.</summary>
/// <exception cref="NetlinkException">From every operation, when the kernel refuses.</exception>
public sealed class HostNetwork(RoutingNetlink netlink)
{
    private const int EthernetMtu = 1500;

    /// <summary>Exists while that module is loaded. Without it, the kernel lists all links instead of bonds.</summary>
    private const string BondingModule = "/proc/net/bonding";

    /// <summary>
    /// The addresses other hosts could send to: interface up, not a loopback or link-local address; in the kernel's order, but those on lo last. Routed fabrics put a
    /// host's address there.
    /// </summary>
    public IReadOnlyList<HostAddress> ListAddresses()
    {
        InterfaceAddress[] addresses =
            [.. netlink.Addresses.List().Where(one => !IsLinkLocal(one.Address) && !IPAddress.IsLoopback(one.Address))];

        // Most links are containers' veths, which have no such address. A bond may be below any link.
        bool hasBond = Directory.Exists(BondingModule) && netlink.Links.ListOfKind("bond").Any();
        IEnumerable<Link> candidates = hasBond
            ? netlink.Links.List()
            : addresses.Select(one => one.LinkIndex).Distinct().Select(netlink.Links.Find).OfType<Link>();
        Dictionary<int, Link> links = candidates.Where(MayCarryUnderlay).ToDictionary(link => link.Index);
        return
        [
            .. from address in addresses
               where links.ContainsKey(address.LinkIndex)
               let link = links[address.LinkIndex]
               orderby link.IsLoopback
               let mtu = link.IsLoopback ? UplinkMtu(address.Address.AddressFamily) : link.Mtu
               select new HostAddress(address.Address, address.PrefixLength, link.Name, mtu)
               {
                   Mac = link.IsLoopback || (hasBond && new LinkStack(link, links.Values).MacRewritingBond is not null) ? null : link.Mac,
                   IsDynamic = address.IsDynamic,
                   IsBridge = link.Kind == "bridge",
               },
        ];
    }

    private static bool MayCarryUnderlay(Link link) => link.IsUp
        && !OverlayNames.IsOurs(link, OverlayNames.TransitPrefix)
        && !OverlayNames.IsOurs(link, OverlayNames.IngressPrefix);

    /// <summary>The MTU for an address on lo, whose own says nothing about the wire: that of the default route's link. Path MTU discovery corrects it downwards.</summary>
    private int UplinkMtu(AddressFamily family)
    {
        try
        {
            Link? uplink = netlink.Links.Find(netlink.Routes.Lookup(Anywhere(family)).LinkIndex);
            return uplink is { IsLoopback: false } && MayCarryUnderlay(uplink) ? uplink.Mtu : EthernetMtu;
        }
        catch (NetlinkException)
        {
            // There is no default route.
            return EthernetMtu;
        }
    }

    /// <summary>A default route matches any destination, so any address of the family will do; these are reserved for documentation.</summary>
    public static IPAddress Anywhere(AddressFamily family) => IPAddress.Parse(family == AddressFamily.InterNetwork ? "192.0.2.1" : "2001:db8::1");

    /// <summary>The interface that has an address; null when none has.</summary>
    public HostAddress? Find(IPAddress address) => ListAddresses().FirstOrDefault(candidate => candidate.Address.Equals(address));

    /// <summary>The source address of packets to <paramref name="destination"/>, and their link, which need not have it.</summary>
    /// <exception cref="NetlinkException">There is no route (ENETUNREACH).</exception>
    public HostAddress FindSource(IPAddress destination)
    {
        RouteLookup route = netlink.Routes.Lookup(destination);
        Link link = netlink.Links.Find(route.LinkIndex)
            ?? throw new NetlinkException($"find the interface towards {destination}", ENODEV);
        int prefixLength = netlink.Addresses.List()
            .Where(address => address.Address.Equals(route.Source))
            .Select(address => address.PrefixLength)
            .FirstOrDefault(route.Source.GetAddressBytes().Length * 8);
        return new HostAddress(route.Source, prefixLength, link.Name, link.Mtu) { Mac = link.Mac };
    }

    /// <summary>
    /// The address to advertise when none is configured: the default route's source, IPv4 before IPv6, or else the host's only address. Null if that is
    /// ambiguous and the operator must choose.
    /// </summary>
    public HostAddress? SuggestAdvertised()
    {
        IReadOnlyList<HostAddress> addresses = ListAddresses();
        foreach (AddressFamily family in new[] { AddressFamily.InterNetwork, AddressFamily.InterNetworkV6 })
        {
            Route? defaultRoute = netlink.Routes.List()
                .Where(route => route.IsDefault && route.Destination.BaseAddress.AddressFamily == family)
                .MinBy(route => route.Metric ?? 0);
            if (defaultRoute is null)
            {
                continue;
            }

            HostAddress source = FindSource(Anywhere(family));
            if (addresses.Any(address => address.Address.Equals(source.Address)))
            {
                return source;
            }
        }
        return addresses.Where(address => address.LinkName != "lo").ToArray() is [var only] ? only : null;
    }

    /// <summary>
    /// As <see cref="SuggestAdvertised"/>, but under a full-tunnel VPN the address of the default route that the VPN
    /// overrides: hosts outside the VPN cannot reach the address inside it.
    /// </summary>
    public HostAddress? SuggestOutsideVpn()
    {
        HostAddress? routed = SuggestAdvertised();
        Link[] uplinks = [.. netlink.Links.List().Where(link => !IsVpn(link))];
        if (routed is null || uplinks.Any(link => link.Name == routed.LinkName))
        {
            return routed;
        }

        IReadOnlyList<HostAddress> addresses = ListAddresses();
        IEnumerable<HostAddress> overridden =
            from route in netlink.Routes.List()
            where route.IsDefault
            from link in uplinks.Where(link => link.Index == route.LinkIndex)
            from address in addresses.Where(address => address.LinkName == link.Name)
            where address.Address.AddressFamily == route.Destination.BaseAddress.AddressFamily
            orderby address.Address.AddressFamily, route.Metric ?? 0, !address.Address.Equals(route.PreferredSource)
            select address;
        return overridden.FirstOrDefault(routed);
    }

    private static bool IsVpn(Link link) => link.Kind is "wireguard" or "tun" or "ovpn" or "ovpn-dco";

    private static bool IsLinkLocal(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6
        ? address.IsIPv6LinkLocal
        : address.GetAddressBytes() is [169, 254, _, _];
}

/// <summary>An address of this host that others might reach it by.</summary>
/// <param name="Address">The address.</param>
/// <param name="PrefixLength">The prefix length of its subnet.</param>
/// <param name="LinkName">The interface that has it.</param>
/// <param name="Mtu">The interface's MTU, in bytes.</param>
public sealed record HostAddress(IPAddress Address, int PrefixLength, string LinkName, int Mtu)
{
    /// <summary>The source MAC of the interface's frames; null if it is not Ethernet, or uses several.</summary>
    public MacAddress? Mac { get; init; }

    /// <summary>The address has a lifetime, like those from DHCP and router advertisements.</summary>
    public bool IsDynamic { get; init; }

    /// <summary>The interface is a bridge, which often leads only to local containers or virtual machines.</summary>
    public bool IsBridge { get; init; }
}
