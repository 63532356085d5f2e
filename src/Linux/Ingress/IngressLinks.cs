using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Neighbours;
using MeshNet.Linux.Plans;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Linux.Ingress;

/// <summary>
/// The ingress links. A container whose outbound traffic does not pass this host, as on a macvlan network, gets a veth
/// just for ingress.
/// </summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
public sealed class IngressLinks(RoutingNetlink netlink)
{
    /// <summary>All of the links, for nftables.</summary>
    public const string Names = $"\"{OverlayNames.IngressPrefix}*\"";

    /// <summary>Linux forwards no packet that was sent to this MAC, unless an nftables rule changes its type.</summary>
    private static readonly MacAddress s_broadcast = MacAddress.Parse("ff:ff:ff:ff:ff:ff");

    public static string NameOf(string containerId) => OverlayNames.IngressPrefix + EndpointRecord.ShortId(containerId);

    /// <returns>The container's IPv4 address on its link; null if it has no link.</returns>
    public IPAddress? Find(string containerId) =>
        netlink.Links.Find(NameOf(containerId)) is { } link ? TransitAddresses.V4.ContainerOn(link.Index) : null;

    public ContainerEntry Ensure(string containerId, RoutingNetlink inside, int mtu)
    {
        // Programs derive their ids from a MAC, so each container has its own. udev would replace a random one.
        MacAddress mac = MacAddress.LocallyAdministered(Convert.ToUInt64(EndpointRecord.ShortId(containerId), 16));
        Link link = Configure(netlink, Veth(NameOf(containerId), inside.Namespace, mac) with { Mtu = mtu });
        SubnetAddress own = PlannedLink.Alone(TransitAddresses.V4.ContainerOn(link.Index));
        Link end = Configure(inside, new(OverlayNames.IngressEnd) { Mtu = mtu, Addresses = [own] });
        IPAddress gateway = TransitAddresses.V4.Gateway;
        SetNeighbour(inside, end.Index, gateway, s_broadcast);
        return new(end, own, gateway, new IngressVeth(link.Index, link.Name, own.Address, end.Mac ?? mac, gateway));
    }

    /// <summary>Removes the links of all other containers.</summary>
    /// <returns>Whether there was any link.</returns>
    public bool KeepOnly(IEnumerable<string> containerIds)
    {
        Link[] ours = [.. netlink.Links.List().Where(link => OverlayNames.IsOurs(link, OverlayNames.IngressPrefix))];
        foreach (Link unused in ours.ExceptBy(containerIds.Select(NameOf), link => link.Name))
        {
            netlink.Links.Delete(unused.Index);
        }

        return ours.Length > 0;
    }

    internal static void SetNeighbour(RoutingNetlink side, int link, IPAddress address, MacAddress mac)
    {
        if (side.Neighbours.Apply(link, [new NeighbourEdit(EditKind.Replace, address, mac)]) is [var failure, ..])
        {
            throw failure.Error;
        }
    }

    /// <summary>IPv6 would add a multicast route.</summary>
    private static Link Configure(RoutingNetlink side, PlannedLink link)
    {
        PlanDiffer.Apply(side, new(), new() { Links = [link], Sysctls = [InterfaceIpv6.Off(link.Name)] });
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
