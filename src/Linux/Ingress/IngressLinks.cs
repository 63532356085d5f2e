using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Neighbours;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Transit;

namespace MeshNet.Linux.Ingress;

/// <summary>
/// The ingress links: one veth from the host to each of its containers that serve an ingress port. A link ends with its
/// container's namespace, and does not depend on the networks that the container is connected to.
/// </summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
public sealed class IngressLinks(RoutingNetlink netlink)
{
    /// <summary>All of the links, for nftables.</summary>
    public const string Names = $"\"{OverlayNames.IngressPrefix}*\"";

    public static string NameOf(string containerId) => OverlayNames.IngressPrefix + EndpointRecord.ShortId(containerId);

    /// <returns>The container's IPv4 address on its link.</returns>
    public IPAddress Ensure(string containerId, IngressEnd container, int mtu, bool hasIpv6)
    {
        // Programs derive their ids from a MAC, so each container has its own. udev would replace a random one.
        MacAddress mac = MacAddress.LocallyAdministered(Convert.ToUInt64(EndpointRecord.ShortId(containerId), 16));
        PlannedLink veth = Veth(NameOf(containerId), container.Namespace, mac) with { Mtu = mtu };
        Link link = Configure(netlink, veth, hasIpv6);
        Link end = Configure(container.Netlink, new(OverlayNames.IngressEnd) { Mtu = mtu }, hasIpv6);
        TransitAddresses[] families = hasIpv6 ? [TransitAddresses.V4, TransitAddresses.V6] : [TransitAddresses.V4];
        foreach (TransitAddresses family in families)
        {
            IPAddress address = family.ContainerOn(link.Index);
            container.EnsureRouting(family, end.Index, address);
            SetNeighbour(netlink, link.Index, address, end.Mac ?? mac);
            PlanDiffer.Apply(netlink, new(), new() { Routes = [TransitRoutes.To(address, link.Index)] });
        }

        return TransitAddresses.V4.ContainerOn(link.Index);
    }

    /// <summary>Removes the links of all other containers.</summary>
    public void KeepOnly(IEnumerable<string> containerIds)
    {
        IEnumerable<Link> ours = netlink.Links.List()
            .Where(link => OverlayNames.IsOurs(link, OverlayNames.IngressPrefix));
        foreach (Link unused in ours.ExceptBy(containerIds.Select(NameOf), link => link.Name))
        {
            netlink.Links.Delete(unused.Index);
        }
    }

    internal static void SetNeighbour(RoutingNetlink side, int link, IPAddress address, MacAddress mac)
    {
        if (side.Neighbours.Apply(link, [new NeighbourEdit(EditKind.Replace, address, mac)]) is [var failure, ..])
        {
            throw failure.Error;
        }
    }

    private static Link Configure(RoutingNetlink side, PlannedLink link, bool hasIpv6)
    {
        // IPv6 is off on a new link, where it would add a multicast route. Once on, it stays for open connections.
        bool isInUse = side.Links.Find(link.Name) is { IsUp: true } present && link.IsOutdated?.Invoke(present) != true;
        ImmutableArray<(string, string)> withoutIpv6 =
            isInUse ? [] : [.. InterfaceIpv6.Silent(link.Name), InterfaceIpv6.Off(link.Name)];
        PlanDiffer.Apply(side, new(), new()
        {
            Links = [link],
            Sysctls = hasIpv6 ? InterfaceIpv6.OnWithoutLinkLocal(link.Name) : withoutIpv6,
        });
        return side.Links.Get(link.Name);
    }

    private PlannedLink Veth(string name, NetworkNamespace container, MacAddress mac) => new(name)
    {
        Create = () => netlink.Links.CreateVeth(new NewVeth
        {
            Name = name,
            Mac = mac,
            Group = OverlayNames.LinkGroup,
            Peer = new VethPeer { Name = OverlayNames.IngressEnd, Mac = mac, Namespace = container },
        }),

        // After a container's restart, the kernel may not yet have freed its former namespace.
        IsOutdated = present => present.Group == OverlayNames.LinkGroup
            && (present.PeerNamespaceId is not { } peer || peer != netlink.Namespaces.Find(container)),
        Addresses = [PlannedLink.Alone(TransitAddresses.V4.Gateway)],
    };
}
