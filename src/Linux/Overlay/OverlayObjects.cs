using MeshNet.Linux.Names;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.OverlayRules;
using MeshNet.Linux.Plans;
using static MeshNet.Linux.Plans.KernelDeclaration;

namespace MeshNet.Linux.Overlay;

/// <summary>The kernel objects of overlay networks.</summary>
public static class OverlayObjects
{
    private const string OnUplink = ", also on the underlay interface";

    private static readonly MacAddress s_mac = MacAddress.LocallyAdministered(1);

    public static ImmutableArray<KernelDeclaration> Declare() =>
    [
        new(KernelPlace.Network, DeclaredKind.Link, OverlayNames.Bridge, "the network's bridge"),
        new(KernelPlace.Network, DeclaredKind.Link, OverlayNames.Vxlan, "VXLAN to hosts on plain paths"),
        new(KernelPlace.Network, DeclaredKind.Link, OverlayNames.TunnelVxlan, "VXLAN to tunnelled hosts"),
        new(KernelPlace.Network, DeclaredKind.Link, $"{OverlayLinks.Prefix}*", "a container's veth"),
        new(KernelPlace.Host, DeclaredKind.Link, $"{OverlayNames.DirectLinkPrefix}*", "direct networks"),
        new(KernelPlace.Host, DeclaredKind.Link, $"{OverlayNames.GatewayLinkPrefix}*", "routed networks"),
        new(KernelPlace.Host, DeclaredKind.Link, $"{OverlayNames.FlowCacheLinkPrefix}*", "the flow cache"),
        new(KernelPlace.Network, DeclaredKind.Ebpf, "mn_*", "the fast path"),
        new(KernelPlace.Host, DeclaredKind.Ebpf, $"{OverlayNames.FlowCacheLinkPrefix}*", $"the flow cache{OnUplink}"),
        new(KernelPlace.Host, DeclaredKind.Ebpf, $"{OverlayNames.DirectLinkPrefix}*", $"direct networks{OnUplink}"),
        new(
            KernelPlace.Host,
            DeclaredKind.Routing,
            $"table {RoutingTable.NarrowPaths}",
            "VXLAN on narrow paths, with one rule")
        {
            RemoveRouting = (netlink, result) => result.Add(new NarrowRoutes(netlink).Remove()),
        },
        new(KernelPlace.Host, DeclaredKind.Sysctl, "neigh.default.gc_thresh*", "raised limits of the neighbour tables"),
        Table(
            KernelPlace.Network,
            SpoofingRules.Table,
            "anti-spoofing",
            SpoofingRules.Body,
            SpoofingRules.Spoofed).Required(),
        Table(
            KernelPlace.Host,
            UnderlayRules.Table((ushort)Example.Port),
            "the VXLAN port's guard",
            UnderlayRules.Body((ushort)Example.Port),
            UnderlayRules.Strangers,
            UnderlayRules.Containers).Required() with { Name = $"inet {UnderlayRules.TablePrefix}*" },
        Table(KernelPlace.Network, PolicyRules.Table, "network policy", PolicyRules.Body("drop")),
        Table(
            KernelPlace.Network,
            OutsiderRules.Table,
            "allow rules with addresses on a routed network",
            OutsiderRules.Body([], [OutsiderRules.Admit("sample", new(s_mac, "tcp", 80) { Source = "192.0.2.0/24" })])),
        Table(KernelPlace.Network, MulticastRules.Table, "multicast", MulticastRules.Body, MulticastRules.Limited),
        Table(KernelPlace.Network, DirectRules.HiddenTable, "direct networks", DirectRules.HiddenBody),
        Direct("netdev", DirectRules.Body((TableSample.InnerLink, 1), (TableSample.OuterLink, 1), s_mac)),
        Direct("inet", DirectRules.GuardBody),
    ];

    private static KernelDeclaration Direct(string family, string body)
    {
        string name = $"{family} {OverlayNames.DirectTable}";
        return Table(KernelPlace.Host, name, "direct networks", body) with { Name = $"{name}_*" };
    }
}
