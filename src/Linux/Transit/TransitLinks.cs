using MeshNet.Linux.Devices;
using MeshNet.Linux.Host;
using MeshNet.Linux.Links;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Names;
using MeshNet.Linux.Neighbours;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Plans;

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

    private RoutingNetlink Netlink => host.Netlink;

    public KernelResult Ensure(TransitPlan plan, ushort vxlanPort)
    {
        ArgumentNullException.ThrowIfNull(plan);
        KernelResult result = new();

        // The tunnel's link comes first, so that it has given up the shared MAC when the plain link is created.
        IEnumerable<TransitPeer> ordered = plan.Peers.OrderByDescending(peer => peer.IsTunnelled);
        foreach (IGrouping<bool, TransitPeer> peers in ordered.GroupBy(peer => peer.IsTunnelled))
        {
            result.Try(KernelObject.Link, NameOf(peers.Key), () =>
            {
                VxlanSettings settings = peers.Key
                    ? VxlanSettings.Create(Vni, plan.Address, OverlayPlan.TunnelPortBeside(vxlanPort))
                    : VxlanSettings.Create(Vni, plan.OtherSource ?? OwnOrAny(plan.Vtep), vxlanPort);
                bool hasIpv6 = plan.CarriesIpv6(peers.Key);
                settings = settings with { Proxy = false, SourcePorts = s_sourcePorts };
                PlanDiffer.Apply(Netlink, result, LinkPlan(plan, peers.Key, settings));
                Link device = Netlink.Links.Get(NameOf(peers.Key));
                MacAddress mac = TransitPlan.MacOf(plan.Address);
                if (peers.Key && (device.Mac != mac || plan.Peers.Any(peer => !peer.IsTunnelled)))
                {
                    WireMac.Ensure(Netlink, device, mac, result);
                }

                int link = device.Index;
                (IPAddress Address, TransitPeer Peer)[] hops =
                    [.. peers.Select(peer => (peer.Address, peer)), .. peers.Where(_ => hasIpv6).Select(peer => (TransitPlan.Ipv6Of(peer.Address), peer))];
                EnsureEntries(link, hops, result);

                // A peer that changes links keeps its old route until its entries on the new link exist.
                PlanDiffer.Apply(Netlink, result, TransitRoutes.Plan(plan, peers.Key, link));
            });
        }

        // The tables drop replies that have no route, so they come after the routes.
        EnsureTables(TransitRules.Body(plan), plan.HasIpv6 ? TransitRules.Ipv6Body(plan) : null, result);

        // Last, so that a peer that changes links has a route all the time.
        foreach (bool isTunnel in s_kinds.Except(plan.Peers.Select(peer => peer.IsTunnelled)))
        {
            RemoveLink(isTunnel, result);
        }

        return result;
    }

    /// <summary>Calls back, from any thread, when a sysctl of a transit link has changed.</summary>
    public IDisposable WatchSettings(Action changed) =>
        NetworkMonitor.WatchSettings(host.Namespace, IsTransit, changed);

    public KernelResult Remove()
    {
        KernelResult result = new();
        RemoveLink(isTunnel: false, result);
        RemoveLink(isTunnel: true, result);
        EnsureTables(null, null, result);
        return result;
    }

    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public static bool CarriesIpv6(RoutingNetlink netlink, Link link)
    {
        ArgumentNullException.ThrowIfNull(netlink);
        return netlink.Addresses.ListOf(link.Index).Any(own => TransitPlan.Ipv6Addresses.Contains(own.Address));
    }

    private static string NameOf(bool isTunnel) => isTunnel ? OverlayNames.TunnelTransit : OverlayNames.PlainTransit;

    private bool IsTransit(int index) =>
        index > 0 && Netlink.Links.Find(index) is { } link && OverlayNames.IsOurs(link, OverlayNames.TransitPrefix);

    private void EnsureTables(string? ipv4, string? ipv6, KernelResult result)
    {
        NamespacePlan tables = new() { Tables = [(TransitRules.Table, ipv4), (TransitRules.Ipv6Table, ipv6)] };
        result.Try(KernelObject.Rules, TransitRules.Table, () => PlanDiffer.Apply(Netlink, result, tables));
    }

    /// <summary>Behind 1:1 NAT the host does not have its advertised address.</summary>
    private IPAddress OwnOrAny(IPAddress vtep) => Netlink.Addresses.List().Any(own => own.Address.Equals(vtep)) ? vtep : OverlayPlan.AnyAddressLike(vtep);

    private void RemoveLink(bool isTunnel, KernelResult result) => result.TryEdit(KernelObject.Link, NameOf(isTunnel), () =>
        Netlink.Links.Find(NameOf(isTunnel)) is { Group: OverlayNames.LinkGroup } link && Netlink.Links.Delete(link.Index) ? $"removed {link.Name}" : null);

    private NamespacePlan LinkPlan(TransitPlan plan, bool isTunnel, VxlanSettings settings)
    {
        string name = NameOf(isTunnel);
        bool hasIpv6 = plan.CarriesIpv6(isTunnel);
        IPAddress[] addresses = hasIpv6 ? [plan.Address, TransitPlan.Ipv6Of(plan.Address)] : [plan.Address];
        MacAddress wire = TransitPlan.MacOf(plan.Address);
        bool isSecond = isTunnel && Netlink.Links.Find(NameOf(isTunnel: false)) is not null;
        NewLink template = new()
        {
            Name = name,
            Mtu = plan.LinkMtu(isTunnel),
            Mac = isSecond ? WireMac.LocalOf(wire) : wire,
            Group = OverlayNames.LinkGroup,
            Namespace = isTunnel ? host.Namespace : null,
        };
        MacAddress?[] macs = [wire, WireMac.LocalOf(wire)];
        PlannedLink link = new(name)
        {
            // The device's UDP socket stays in the namespace that created it.
            Create = () => (isTunnel ? host.Tunnel.Open().Netlink : Netlink).Links.CreateVxlan(template, settings),
            IsOutdated = present => present.Group == OverlayNames.LinkGroup
                && (!macs.Contains(present.Mac) || VxlanComparison.Incompatibility(present, settings) is not null),
            Mtu = template.Mtu,
            Addresses = [.. addresses.Select(PlannedLink.Alone)],
        };
        ImmutableArray<(string, string)> ipv6 =
            hasIpv6 ? InterfaceIpv6.OnWithoutLinkLocal(name) : [InterfaceIpv6.Off(name)];
        return new() { Links = [link], Sysctls = [($"ipv4/conf/{name}/rp_filter", ReversePathFilter(plan)), .. ipv6] };
    }

    /// <summary>
    /// Clients' addresses arrive on the links although their route leads elsewhere. The kernel uses the higher of the
    /// link's rp_filter and the host's, and 2 is the loose check. Even that fails on a host without IPv4 routes.
    /// </summary>
    private string ReversePathFilter(TransitPlan plan)
    {
        bool mayLackRoutes = plan.Vtep.AddressFamily == AddressFamily.InterNetworkV6;
        return mayLackRoutes && Sysctl.Read(host.Namespace, "ipv4/conf/all/rp_filter") == "0" ? "0" : "2";
    }

    private void EnsureEntries(int link, (IPAddress Address, TransitPeer Peer)[] hops, KernelResult result)
    {
        NeighbourEntry[] neighbours = [.. hops.Select(hop => new NeighbourEntry(hop.Address, TransitPlan.MacOf(hop.Peer.Address), IsPermanent: true))];
        FdbEntry[] fdb = [.. hops.Select(hop => new FdbEntry(TransitPlan.MacOf(hop.Peer.Address), hop.Peer.Vtep, IsPermanent: true, IsPlain: true)).Distinct()];
        OverlayTables present = new(Netlink.Neighbours.List(link), Netlink.Fdb.List(link));
        OverlayEdits edits = OverlayEdits.ForNeighbours(present.Neighbours, neighbours) with
        {
            Fdb = [.. fdb.Except(present.Fdb).Select(entry => new FdbEdit(EditKind.Replace, entry.Mac, entry.Vtep))],
            FdbRemovals = [.. present.Fdb.ExceptBy(fdb.Select(entry => entry.Mac), entry => entry.Mac).Select(entry => new FdbEdit(EditKind.Delete, entry.Mac, entry.Vtep))],
        };
        edits.Add(Netlink, link, result);
        edits.Remove(Netlink, link, result);
    }
}
