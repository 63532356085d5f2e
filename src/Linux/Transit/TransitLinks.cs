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

    /// <summary>The two links, by whether they are in the tunnel.</summary>
    private static readonly bool[] s_kinds = [false, true];

    private RoutingNetlink Netlink => host.Netlink;

    public KernelResult Ensure(TransitPlan plan, ushort vxlanPort)
    {
        ArgumentNullException.ThrowIfNull(plan);
        KernelResult result = new();
        result.TryEdit(KernelObject.Rules, TransitRules.Table, () => new NftablesTable(TransitRules.Table, [], TransitRules.Body(plan), host.Namespace).Ensure());
        result.Try(KernelObject.Entry, "routing rules", () => EnsureRules(plan.Peers, result));
        foreach (IGrouping<bool, TransitPeer> peers in plan.Peers.GroupBy(peer => peer.IsTunnelled))
        {
            result.Try(KernelObject.Link, NameOf(peers.Key), () =>
            {
                VxlanSettings settings = peers.Key
                    ? VxlanSettings.Create(Vni, plan.Address, OverlayPlan.TunnelPortBeside(vxlanPort))
                    : VxlanSettings.Create(Vni, plan.OtherSource ?? OwnOrAny(plan.Vtep), vxlanPort);
                int link = EnsureLink(peers.Key, settings with { Proxy = false }, plan.Address, peers.Min(peer => peer.Mtu), result);
                EnsureAddress(link, plan.Address, result);
                EnsureEntries(link, [.. peers], result);
                EnsureRoutes(link, [.. peers], result);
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
        result.Try(KernelObject.Entry, "routing rules", () => EnsureRules([], result));
        result.TryEdit(KernelObject.Rules, TransitRules.Table, new NftablesTable(TransitRules.Table, [], "", host.Namespace).Delete);
        return result;
    }

    private static string NameOf(bool isTunnel) => isTunnel ? OverlayNames.TunnelTransit : OverlayNames.PlainTransit;

    /// <summary>Behind 1:1 NAT the host does not have its advertised address.</summary>
    private IPAddress OwnOrAny(IPAddress vtep) => Netlink.Addresses.List().Any(own => own.Address.Equals(vtep)) ? vtep : OverlayPlan.AnyAddressLike(vtep);

    private void RemoveLink(bool isTunnel, KernelResult result) => result.TryEdit(KernelObject.Link, NameOf(isTunnel), () =>
        Netlink.Links.Find(NameOf(isTunnel)) is { Group: OverlayNames.LinkGroup } link && Netlink.Links.Delete(link.Index) ? $"removed {link.Name}" : null);

    private int EnsureLink(bool isTunnel, VxlanSettings settings, IPAddress address, int mtu, KernelResult result)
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
        Set($"ipv6/conf/{name}/disable_ipv6", "1", result);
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
        InterfaceAddress wanted = new(link, address, 32);
        if (!Netlink.Addresses.List().Contains(wanted))
        {
            Netlink.Addresses.Add(wanted);
            result.Edited($"added the transit address {address}");
        }
    }

    private void EnsureEntries(int link, TransitPeer[] peers, KernelResult result)
    {
        NeighbourEntry[] neighbours = [.. peers.Select(peer => new NeighbourEntry(peer.Address, TransitPlan.MacOf(peer.Address), IsPermanent: true))];
        FdbEntry[] fdb = [.. peers.Select(peer => new FdbEntry(TransitPlan.MacOf(peer.Address), peer.Vtep, IsPermanent: true, IsPlain: true))];
        OverlayTables present = new(Netlink.Neighbours.List(link), Netlink.Fdb.List(link));
        OverlayEdits edits = new()
        {
            Neighbours = [.. neighbours.Except(present.Neighbours).Select(entry => new NeighbourEdit(EditKind.Replace, entry.Address, entry.Mac!.Value))],
            Fdb = [.. fdb.Except(present.Fdb).Select(entry => new FdbEdit(EditKind.Replace, entry.Mac, entry.Vtep))],
            FdbRemovals = [.. present.Fdb.ExceptBy(fdb.Select(entry => entry.Mac), entry => entry.Mac).Select(entry => new FdbEdit(EditKind.Delete, entry.Mac, entry.Vtep))],
            NeighbourRemovals =
            [
                .. present.Neighbours.Where(entry => entry.IsPermanent).ExceptBy(peers.Select(peer => peer.Address), entry => entry.Address)
                    .Select(entry => new NeighbourEdit(EditKind.Delete, entry.Address, MacAddress.Zero)),
            ],
        };
        edits.Add(Netlink, link, result);
        edits.Remove(Netlink, link, result);
    }

    private void EnsureRoutes(int link, TransitPeer[] peers, KernelResult result)
    {
        Route[] wanted =
        [
            .. peers.Select(peer => new Route(new(peer.Address, 32)) { LinkIndex = link }),
            .. peers.Select(peer => new Route(new(IPAddress.Any, 0)) { Table = peer.Mark, Gateway = peer.Address, LinkIndex = link, OnLink = true }),
        ];

        // Those with MeshNet's protocol number lead to exported bridges and routed networks.
        Route[] present =
        [
            .. Netlink.Routes.ListAllTables().Where(route => route.LinkIndex == link && !route.IsOurs && TunnelAddresses.Contains(route.Gateway ?? route.Destination.BaseAddress)),
        ];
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
    }

    private void EnsureRules(ImmutableArray<TransitPeer> peers, KernelResult result)
    {
        MarkRule[] wanted = [.. peers.Select(peer => new MarkRule(peer.Mark))];
        MarkRule[] present = [.. Netlink.Routes.ListMarkRules().Where(rule => TunnelAddresses.Sources.Contains(Ipv4.ToAddress(rule.Mark)))];
        foreach (MarkRule rule in wanted.Except(present).Concat(present.Except(wanted)))
        {
            bool isWanted = wanted.Contains(rule);
            Netlink.Routes.Set(rule, isWanted);
            result.Edited($"{(isWanted ? "added" : "removed")} {rule}");
        }
    }
}
