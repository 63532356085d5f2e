using MeshNet.Linux.Addresses;
using MeshNet.Linux.Host;
using MeshNet.Linux.Links;
using MeshNet.Linux.Neighbours;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.Transit;

/// <summary>Reconciles the two VXLAN devices of a <see cref="TransitPlan"/> in the host's namespace, with their entries, routes and rules.</summary>
public sealed class TransitLinks(OverlayHost host)
{
    /// <summary>The last of a block, which the VNIs of networks reach only after that whole block is used.</summary>
    private const uint Vni = (1U << 23) - 1;

    /// <summary>
    /// Conntrack follows the outer packets too. With all ports, each client's connection would cost both hosts three entries instead of one. These are enough to spread
    /// the flows over a network card's queues.
    /// </summary>
    private static readonly (ushort First, ushort End) s_sourcePorts = (49152, 49152 + 64);

    /// <summary>The two links, by whether they are in the tunnel.</summary>
    private static readonly bool[] s_kinds = [false, true];

    private readonly TransitRoutes _routes = new(host.Netlink);

    private RoutingNetlink Netlink => host.Netlink;

    public KernelResult Ensure(TransitPlan plan, ushort vxlanPort)
    {
        ArgumentNullException.ThrowIfNull(plan);
        KernelResult result = new();
        foreach (IGrouping<bool, TransitPeer> peers in plan.Peers.GroupBy(peer => peer.IsTunnelled))
        {
            result.Try(KernelObject.Link, NameOf(peers.Key), () =>
            {
                VxlanSettings settings = peers.Key
                    ? VxlanSettings.Create(Vni, plan.Address, OverlayPlan.TunnelPortBeside(vxlanPort))
                    : VxlanSettings.Create(Vni, plan.OtherSource ?? OwnOrAny(plan.Vtep), vxlanPort);
                int mtu = plan.LinkMtu(peers.Key);
                bool hasIpv6 = plan.CarriesIpv6(peers.Key);
                int link = EnsureLink(peers.Key, settings with { Proxy = false, SourcePorts = s_sourcePorts }, plan.Address, mtu, hasIpv6, result);
                (IPAddress Address, TransitPeer Peer)[] hops =
                    [.. peers.Select(peer => (peer.Address, peer)), .. peers.Where(_ => hasIpv6).Select(peer => (TransitPlan.Ipv6Of(peer.Address), peer))];
                EnsureAddress(link, plan.Address, result);
                EnsureEntries(link, hops, result);
                _routes.Ensure(link, mtu, [.. peers], hasIpv6, result);
                if (hasIpv6)
                {
                    EnsureAddress(link, TransitPlan.Ipv6Of(plan.Address), result);
                }
            });
        }

        // The tables drop replies that have no route, so they come after the routes.
        if (EnsureTables(plan, result))
        {
            result.Try(KernelObject.Entry, "routing rules", () => _routes.RemovePolicyRouting(result));
        }

        // Last, so that a peer that changes links has a route all the time.
        foreach (bool isTunnel in s_kinds.Except(plan.Peers.Select(peer => peer.IsTunnelled)))
        {
            RemoveLink(isTunnel, result);
        }

        return result;
    }

    public KernelResult Remove()
    {
        KernelResult result = new();
        RemoveLink(isTunnel: false, result);
        RemoveLink(isTunnel: true, result);
        result.Try(KernelObject.Entry, "routing rules", () => _routes.RemovePolicyRouting(result));
        result.TryEdit(KernelObject.Rules, TransitRules.Ipv6Table, new NftablesTable(TransitRules.Ipv6Table, [], "", host.Namespace).Delete);
        result.TryEdit(KernelObject.Rules, TransitRules.Table, new NftablesTable(TransitRules.Table, [], "", host.Namespace).Delete);
        return result;
    }

    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public static bool CarriesIpv6(RoutingNetlink netlink, Link link)
    {
        ArgumentNullException.ThrowIfNull(netlink);
        return netlink.Addresses.List().Any(own => own.LinkIndex == link.Index && TransitPlan.Ipv6Addresses.Contains(own.Address));
    }

    private static bool IsIpv6(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6;

    private static int BitsOf(IPAddress address) => IsIpv6(address) ? 128 : 32;

    private static string NameOf(bool isTunnel) => isTunnel ? OverlayNames.TunnelTransit : OverlayNames.PlainTransit;

    private bool EnsureTables(TransitPlan plan, KernelResult result)
    {
        NftablesTable ipv4 = new(TransitRules.Table, [], TransitRules.Body(plan), host.Namespace);
        NftablesTable ipv6 = new(TransitRules.Ipv6Table, [], TransitRules.Ipv6Body(plan), host.Namespace);
        return result.TryEdit(KernelObject.Rules, ipv4.Name, () => ipv4.Ensure())
            && result.TryEdit(KernelObject.Rules, ipv6.Name, () => plan.HasIpv6 ? ipv6.Ensure() : ipv6.Delete());
    }

    /// <summary>Behind 1:1 NAT the host does not have its advertised address.</summary>
    private IPAddress OwnOrAny(IPAddress vtep) => Netlink.Addresses.List().Any(own => own.Address.Equals(vtep)) ? vtep : OverlayPlan.AnyAddressLike(vtep);

    private void RemoveLink(bool isTunnel, KernelResult result) => result.TryEdit(KernelObject.Link, NameOf(isTunnel), () =>
        Netlink.Links.Find(NameOf(isTunnel)) is { Group: OverlayNames.LinkGroup } link && Netlink.Links.Delete(link.Index) ? $"removed {link.Name}" : null);

    private int EnsureLink(bool isTunnel, VxlanSettings settings, IPAddress address, int mtu, bool hasIpv6, KernelResult result)
    {
        (string name, MacAddress mac) = (NameOf(isTunnel), TransitPlan.MacOf(address));
        Link? link = Netlink.Links.Find(name);
        if (link is { Group: OverlayNames.LinkGroup } && (link.Mac != mac || VxlanComparison.Incompatibility(link, settings) is not null))
        {
            Netlink.Links.Delete(link.Index);
            link = null;
        }

        if (link is not { Group: OverlayNames.LinkGroup })
        {
            // The device's UDP socket stays in the namespace that created it.
            NewLink template = new() { Name = name, Mtu = mtu, Mac = mac, Group = OverlayNames.LinkGroup, Namespace = isTunnel ? host.Namespace : null };
            (isTunnel ? host.Tunnel.Open().Netlink : Netlink).Links.CreateVxlan(template, settings);
            result.Edited($"created {name}");
            link = Netlink.Links.Get(name);
        }

        // Clients' addresses arrive here although their route leads elsewhere. The kernel uses the higher of this value and the host's, and 2 is the loose check.
        Set($"ipv4/conf/{name}/rp_filter", "2", result);
        if (hasIpv6)
        {
            // Without a link-local address, at which the host's own services would be offered.
            Set($"ipv6/conf/{name}/addr_gen_mode", "1", result);
            Set($"ipv6/conf/{name}/accept_ra", "0", result);
        }

        Set($"ipv6/conf/{name}/disable_ipv6", hasIpv6 ? "0" : "1", result);
        if (!link.IsUp || link.Mtu != mtu)
        {
            LinkChange change = new() { Up = true, Mtu = mtu };
            Netlink.Links.Set(link.Index, change);
            result.Edited($"set {name} {change}");
        }

        return link.Index;
    }

    private void Set(string setting, string value, KernelResult result) =>
        result.Edited(Sysctl.Ensure(host.Namespace, setting, value));

    private void EnsureAddress(int link, IPAddress address, KernelResult result)
    {
        InterfaceAddress wanted = new(link, address, BitsOf(address));
        if (!Netlink.Addresses.List().Contains(wanted))
        {
            Netlink.Addresses.Add(wanted);
            result.Edited($"added the transit address {address}");
        }
    }

    private void EnsureEntries(int link, (IPAddress Address, TransitPeer Peer)[] hops, KernelResult result)
    {
        NeighbourEntry[] neighbours = [.. hops.Select(hop => new NeighbourEntry(hop.Address, TransitPlan.MacOf(hop.Peer.Address), IsPermanent: true))];
        FdbEntry[] fdb = [.. hops.Select(hop => new FdbEntry(TransitPlan.MacOf(hop.Peer.Address), hop.Peer.Vtep, IsPermanent: true, IsPlain: true)).Distinct()];
        OverlayTables present = new(Netlink.Neighbours.List(link), Netlink.Fdb.List(link));
        OverlayEdits edits = new()
        {
            Neighbours = [.. neighbours.Except(present.Neighbours).Select(entry => new NeighbourEdit(EditKind.Replace, entry.Address, entry.Mac!.Value))],
            Fdb = [.. fdb.Except(present.Fdb).Select(entry => new FdbEdit(EditKind.Replace, entry.Mac, entry.Vtep))],
            FdbRemovals = [.. present.Fdb.ExceptBy(fdb.Select(entry => entry.Mac), entry => entry.Mac).Select(entry => new FdbEdit(EditKind.Delete, entry.Mac, entry.Vtep))],
            NeighbourRemovals =
            [
                .. present.Neighbours.Where(entry => entry.IsPermanent).ExceptBy(hops.Select(hop => hop.Address), entry => entry.Address)
                    .Select(entry => new NeighbourEdit(EditKind.Delete, entry.Address, MacAddress.Zero)),
            ],
        };
        edits.Add(Netlink, link, result);
        edits.Remove(Netlink, link, result);
    }
}
