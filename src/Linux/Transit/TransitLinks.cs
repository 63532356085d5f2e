using MeshNet.Linux.Addresses;
using MeshNet.Linux.Links;
using MeshNet.Linux.Neighbours;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.Transit;

/// <summary>Reconciles the two VXLAN devices of a <see cref="TransitPlan"/> in the host's namespace, with their entries, routes and rules.</summary>
public sealed class TransitLinks(OverlayHost host)
{
    /// <summary>The last of a block, which the VNIs of networks reach only after that whole block is used.</summary>
    private const uint Vni = (1U << 23) - 1;

    /// <summary>The kernel takes IPv6 from a link with a smaller MTU.</summary>
    private const int Ipv6MtuMin = 1280;

    /// <summary>What the kernel gives an IPv6 route that has none.</summary>
    private const uint Ipv6Metric = 1024;

    /// <summary>
    /// Conntrack follows the outer packets too. With all ports, each client's connection would cost both hosts three entries instead of one. These are enough to spread
    /// the flows over a network card's queues.
    /// </summary>
    private static readonly (ushort First, ushort End) s_sourcePorts = (49152, 49152 + 64);

    /// <summary>The two links, by whether they are in the tunnel.</summary>
    private static readonly bool[] s_kinds = [false, true];

    private RoutingNetlink Netlink => host.Netlink;

    public KernelResult Ensure(TransitPlan plan, ushort vxlanPort)
    {
        ArgumentNullException.ThrowIfNull(plan);
        KernelResult result = new();
        result.TryEdit(KernelObject.Rules, TransitRules.Table, () => new NftablesTable(TransitRules.Table, [], TransitRules.Body(plan), host.Namespace).Ensure());
        NftablesTable ipv6 = new(TransitRules.Ipv6Table, [], TransitRules.Ipv6Body(plan), host.Namespace);
        bool hasRules = result.TryEdit(KernelObject.Rules, ipv6.Name, () => plan.HasIpv6 ? ipv6.Ensure() : ipv6.Delete());
        hasRules &= result.Try(KernelObject.Entry, "routing rules", () => EnsureRules(plan.Peers, plan.HasIpv6, result));
        foreach (IGrouping<bool, TransitPeer> peers in plan.Peers.GroupBy(peer => peer.IsTunnelled))
        {
            result.Try(KernelObject.Link, NameOf(peers.Key), () =>
            {
                VxlanSettings settings = peers.Key
                    ? VxlanSettings.Create(Vni, plan.Address, OverlayPlan.TunnelPortBeside(vxlanPort))
                    : VxlanSettings.Create(Vni, plan.OtherSource ?? OwnOrAny(plan.Vtep), vxlanPort);
                int mtu = peers.Min(peer => peer.Mtu);
                bool hasIpv6 = plan.HasIpv6 && mtu >= Ipv6MtuMin;
                int link = EnsureLink(peers.Key, settings with { Proxy = false, SourcePorts = s_sourcePorts }, plan.Address, mtu, hasIpv6, result);
                (IPAddress Address, TransitPeer Peer)[] hops =
                    [.. peers.Select(peer => (peer.Address, peer)), .. peers.Where(_ => hasIpv6).Select(peer => (TransitPlan.Ipv6Of(peer.Address), peer))];
                EnsureAddress(link, plan.Address, result);
                EnsureEntries(link, hops, result);
                EnsureRoutes(link, plan.Address, hops, result);

                // Last, because ingress takes this address as the sign that IPv6 works here.
                if (hasIpv6 && hasRules)
                {
                    EnsureAddress(link, TransitPlan.Ipv6Of(plan.Address), result);
                }
            });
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
        result.Try(KernelObject.Entry, "routing rules", () => EnsureRules([], hasIpv6: false, result));
        result.TryEdit(KernelObject.Rules, TransitRules.Ipv6Table, new NftablesTable(TransitRules.Ipv6Table, [], "", host.Namespace).Delete);
        result.TryEdit(KernelObject.Rules, TransitRules.Table, new NftablesTable(TransitRules.Table, [], "", host.Namespace).Delete);
        return result;
    }

    /// <summary>Whether the host has transit links, and IPv6 works on all of them.</summary>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public static bool CarryIpv6(RoutingNetlink netlink)
    {
        ArgumentNullException.ThrowIfNull(netlink);
        Link[] links = [.. s_kinds.Select(isTunnel => netlink.Links.Find(NameOf(isTunnel))).OfType<Link>()];
        return links.Length > 0 && links.All(link => CarriesIpv6(netlink, link));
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

    private void Set(string setting, string value, KernelResult result) => result.Edited(host.Namespace.Run(() =>
    {
        string path = $"/proc/sys/net/{setting}";
        if (!File.Exists(path) || File.ReadAllText(path).Trim() == value)
        {
            return null;
        }

        File.WriteAllText(path, value);
        return $"set {setting} to {value}";
    }));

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

    private void EnsureRoutes(int link, IPAddress own, (IPAddress Address, TransitPeer Peer)[] hops, KernelResult result)
    {
        Route[] wanted =
        [
            .. hops.Select(hop => To(hop.Address, BitsOf(hop.Address))),
            .. hops.Select(hop => To(OverlayPlan.AnyAddressLike(hop.Address), 0) with { Table = hop.Peer.Mark, Gateway = hop.Address, OnLink = true }),
        ];

        // Those with MeshNet's protocol number lead to exported bridges and routed networks.
        Route[] present = [.. Netlink.Routes.ListAllTables().Where(route => route.LinkIndex == link && !route.IsOurs && IsPeer(route.Gateway ?? route.Destination.BaseAddress))];
        foreach (Route missing in wanted.Except(present))
        {
            Netlink.Routes.Replace(missing);
            result.Edited($"set the route {missing}");
        }

        foreach (Route former in present.Except(wanted))
        {
            Netlink.Routes.Delete(former);
            result.Edited($"removed the route {former}");
        }

        Route To(IPAddress address, int bits) => new(new(address, bits)) { LinkIndex = link, Metric = IsIpv6(address) ? Ipv6Metric : null };

        // The kernel has a route of its own to this host's IPv6 address.
        bool IsPeer(IPAddress address) => TunnelAddresses.Contains(address) || (TransitPlan.Ipv6Addresses.Contains(address) && !address.Equals(TransitPlan.Ipv6Of(own)));
    }

    private void EnsureRules(ImmutableArray<TransitPeer> peers, bool hasIpv6, KernelResult result)
    {
        MarkRule[] wanted = [.. peers.Select(peer => new MarkRule(peer.Mark, IsIpv6: false)), .. peers.Where(_ => hasIpv6).Select(peer => new MarkRule(peer.Mark, IsIpv6: true))];
        MarkRule[] present = [.. Netlink.Routes.ListMarkRules().Where(rule => TunnelAddresses.Sources.Contains(Ipv4.ToAddress(rule.Mark)))];
        foreach (MarkRule rule in wanted.Except(present).Concat(present.Except(wanted)))
        {
            bool isWanted = wanted.Contains(rule);
            Netlink.Routes.Set(rule, isWanted);
            result.Edited($"{(isWanted ? "added" : "removed")} {rule}");
        }
    }
}
