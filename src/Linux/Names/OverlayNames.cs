using MeshNet.Linux.Links;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.Names;

/// <summary>What the kernel objects of an overlay are called, so that they are found again without any record of them.</summary>
public static class OverlayNames
{
    private const int NameLengthMax = 64;
    private const int DigitsMax = 12;

    /// <summary>Where the namespaces are mounted.</summary>
    public const string NamespaceDirectory = "/run/meshnet/netns";

    /// <summary>What the names of our links begin with, wherever the links are.</summary>
    public const string LinkPrefix = "mn";

    /// <summary>The bridge of an overlay, in its namespace.</summary>
    public const string Bridge = "mnbr0";

    /// <summary>The VXLAN of an overlay, in its namespace.</summary>
    public const string Vxlan = "mnvx0";

    /// <summary>Its second VXLAN, to the tunnelled hosts, whose socket is in the tunnel's namespace.</summary>
    public const string TunnelVxlan = "mnvx1";

    /// <summary>The bridge port for the direct path to the host's L2 segment, without VXLAN.</summary>
    public const string DirectPort = "mnd0";

    /// <summary>The name prefix of its peer in the host's namespace; digits of the network's id follow.</summary>
    public const string DirectLinkPrefix = "mnd";

    /// <summary>The bridge port to the host, on a network whose gateway is the host.</summary>
    public const string GatewayPort = "mnr0";

    /// <summary>The name prefix of its peer in the host's namespace; digits of the network's id follow.</summary>
    public const string GatewayLinkPrefix = "mnr";

    /// <summary>The flow cache's veth in an overlay's namespace, which bypasses the VXLAN device.</summary>
    public const string FlowCachePort = "mnx0";

    /// <summary>The name prefix of its peer in the host's namespace; digits of the network's id follow.</summary>
    public const string FlowCacheLinkPrefix = "mnx";

    /// <summary>The name prefix of the transit links in the host's namespace.</summary>
    public const string TransitPrefix = "mnt";

    /// <summary>The transit link to plain hosts.</summary>
    public const string PlainTransit = TransitPrefix + "0";

    /// <summary>The transit link to tunnelled hosts, whose socket is in the tunnel's namespace.</summary>
    public const string TunnelTransit = TransitPrefix + "1";

    /// <summary>The name prefix of the transit link to an edge's namespace; digits of the edge's key follow.</summary>
    public const string EdgeLinkPrefix = TransitPrefix + "e";

    /// <summary>The same for the WireGuard device in that namespace, and for the namespace's file.</summary>
    public const string EdgeDevicePrefix = "mnwge";

    /// <summary>The name prefix of an ingress link in the host's namespace; digits of the container's id follow.</summary>
    public const string IngressPrefix = "mni";

    /// <summary>The container's end of its ingress link.</summary>
    public const string IngressEnd = IngressPrefix + "0";

    /// <summary>The nftables tables of the direct path.</summary>
    public const string DirectTable = "meshnet_direct";

    /// <summary>The anti-spoofing nftables table in an overlay's namespace.</summary>
    public const string SpoofingTable = "meshnet_stations";

    /// <summary>The network policy table in an overlay's namespace.</summary>
    public const string PolicyTable = "meshnet_policy";

    /// <summary>The table in an overlay's namespace that filters multicast to other hosts.</summary>
    public const string MulticastTable = "meshnet_multicast";

    /// <summary>The group of every link of ours ("mesh" in ASCII). It survives renaming and moving, so it identifies the owner.</summary>
    public const uint LinkGroup = LinkMark.Group;

    /// <summary>True for a link that MeshNet made, by its group and its name's beginning.</summary>
    public static bool IsOurs(Link link, string prefix)
    {
        ArgumentNullException.ThrowIfNull(link);
        return link.Group == LinkGroup && link.Name.StartsWith(prefix, StringComparison.Ordinal);
    }

    /// <summary>True for the bridge port of a container.</summary>
    public static bool IsPort(Link link) => link.Kind == "veth" && OverlayLinks.IsName(link.Name);

    /// <summary>True for a container's veth to the gateway bridge, in an overlay's namespace.</summary>
    public static bool IsNatEnd(Link link) => IsOurs(link, GatewayLinks.NatEndPrefix);

    /// <summary>True for a route that MeshNet made, or that the kernel made for an address of ours.</summary>
    /// <param name="links">The host's links, by index.</param>
    public static bool IsOurs(Route route, IReadOnlyDictionary<int, Link> links)
    {
        ArgumentNullException.ThrowIfNull(route);
        ArgumentNullException.ThrowIfNull(links);
        return route.IsOurs
            || (route.LinkIndex is { } index && links.TryGetValue(index, out Link? link)
                && (IsOurs(link, GatewayLinkPrefix) || IsOurs(link, OverlayLinks.HostPrefix) || IsOurs(link, TransitPrefix)));
    }

    /// <summary>The names of the links that an overlay may have in the host's namespace.</summary>
    /// <param name="network">The name of its namespace's file.</param>
    public static ImmutableArray<string> HostLinksOf(string network) =>
        [DirectLinkPrefix + DigitsOf(network), GatewayLinkPrefix + DigitsOf(network), FlowCacheLinkPrefix + DigitsOf(network)];

    /// <summary>The suffix of a network's objects in the host's namespace: as much of its id as fits into a link name.</summary>
    internal static string DigitsOf(string network) => network.Length > DigitsMax ? network[^DigitsMax..] : network;

    /// <exception cref="ArgumentException">The name cannot be that of a namespace's file.</exception>
    internal static void CheckNetwork(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        bool isValid = name.Length <= NameLengthMax && char.IsAsciiLetterOrDigit(name[0])
            && name.All(character => char.IsAsciiLetterOrDigit(character) || character is '.' or '_' or '-');
        if (!isValid)
        {
            throw new ArgumentException(
                $"'{name}' is not a valid name for an overlay's namespace: use 1 to {NameLengthMax} letters, digits, '.', '_' or '-'.", nameof(name));
        }
    }
}
