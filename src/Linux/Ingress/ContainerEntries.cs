using MeshNet.Linux.Addresses;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Host;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Linux.Ingress;

/// <summary>Finds the interface and the address to which a container's published ports would lead.</summary>
/// <param name="translated">The container's addresses on single-interface networks.</param>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
public sealed class ContainerEntries(RoutingNetlink host, RoutingNetlink inside, ImmutableArray<NatLink> translated)
{
    private readonly IReadOnlyList<InterfaceAddress> _addresses = inside.Addresses.List();
    private readonly IReadOnlyList<Link> _links = inside.Links.List();

    /// <summary>Read only where needed: to list addresses, the kernel walks all links of the host.</summary>
    private IReadOnlyList<InterfaceAddress> HostAddresses => field ??= host.Addresses.List();

    /// <summary>
    /// A VPN in the container may have replaced its default route, but leaves a gateway bridge's veth.
    /// </summary>
    /// <returns>Null if the container's outbound traffic does not pass this host's namespace.</returns>
    public ContainerEntry? Find(TransitAddresses family)
    {
        if (!_addresses.Any(own => own.Address.AddressFamily == family.Family && IsRoutable(own.Address)))
        {
            return null;
        }

        return OutboundLinks(family)
            .Concat(_links.Where(IsOnGatewayBridge))
            .SelectMany(link => TranslatedOn(link, family).Concat(EntriesOn(link, family)))
            .Concat(_links.SelectMany(link => TranslatedOn(link, family)))
            .FirstOrDefault();
    }

    /// <summary>On a routed network, a container has routes to wide prefixes instead of a default route.</summary>
    public IEnumerable<Link> OutboundLinks(TransitAddresses family) =>
        from route in inside.Routes.ListTo(HostNetwork.Anywhere(family.Family))
        where route.Gateway is not null
        join link in _links on route.LinkIndex equals link.Index
        select link;

    /// <summary>The addresses from which the container may call its own ingress ports.</summary>
    public IEnumerable<IPAddress> OwnAddresses() => _addresses.Select(own => own.Address)
        .Where(IsRoutable)
        .Take(IngressContainer.AddressesMax);

    private static bool IsRoutable(IPAddress address) => !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal;

    private IEnumerable<ContainerEntry> TranslatedOn(Link link, TransitAddresses family) =>
        from nat in translated
        where nat.Nat.Mac == link.Mac && link.IsUp && nat.Outside.AddressFamily == family.Family
        where _addresses.Any(own => own.Address.Equals(nat.Inside.Own.Address))
        let veth = VethOf(nat.Port, GatewayDevices.MacOf(nat.Lease.Address), nat.Outside, nat.Gateway)
        select new ContainerEntry(link, nat.Inside.Own, nat.Inside.Gateway, veth) { Target = nat.Outside, Routers = 1 };

    private IEnumerable<ContainerEntry> EntriesOn(Link link, TransitAddresses family)
    {
        Link? port = host.FindPeer(link, inside.Namespace);
        return
            from own in _addresses
            where own.LinkIndex == link.Index && own.Address.AddressFamily == family.Family
            where !own.Address.IsIPv6LinkLocal
            let address = new SubnetAddress(own.Address, own.PrefixLength)
            from gateway in HostAddresses
            where new SubnetAddress(gateway.Address, gateway.PrefixLength).Subnet == address.Subnet
            where gateway.LinkIndex == port?.MasterIndex || IsRoutedGateway(gateway)
            let veth = VethOf(port, link.Mac, own.Address, gateway.Address)
            select new ContainerEntry(link, address, gateway.Address, veth);
    }

    private IngressVeth? VethOf(Link? port, MacAddress? mac, IPAddress address, IPAddress gateway)
    {
        if (port is null || mac is null || UserNamespace.ForbidsPayloadWrites)
        {
            return null;
        }

        bool takesRoutes = address.AddressFamily == AddressFamily.InterNetwork
            || Sysctl.Read(host.Namespace, $"ipv6/conf/{port.Name}/disable_ipv6") == "0";
        return takesRoutes ? new(port.Index, port.Name, address, mac.Value, gateway) : null;
    }

    private bool IsRoutedGateway(InterfaceAddress gateway) =>
        host.Links.Find(gateway.LinkIndex) is { } link && OverlayNames.IsOurs(link, OverlayNames.GatewayLinkPrefix);

    private bool IsOnGatewayBridge(Link link) => host.FindPeer(link, inside.Namespace)?.MasterIndex is { } bridge
        && host.Links.Find(bridge)?.Name is EngineGateway.NetworkName or GatewayLinks.Bridge;
}
