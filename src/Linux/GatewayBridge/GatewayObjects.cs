using MeshNet.Linux.FirewallProbes;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Plans;
using static MeshNet.Linux.Plans.KernelDeclaration;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>The kernel objects of containers' traffic to the outside.</summary>
public static class GatewayObjects
{
    private const string SingleInterface = "single-interface networks";
    private const string SeveralGateways = "a single-interface network beside another gateway";

    private static readonly GatewayPlan s_plan = new(
        Block.Containing(Ipv4.ToUnit(Example.Address), 24), ImmutableSortedDictionary<EndpointId, GatewayLease>.Empty);

    public static ImmutableArray<KernelDeclaration> Declare() =>
    [
        new(KernelPlace.Host, DeclaredKind.Link, GatewayLinks.Bridge, "the gateway bridge"),
        new(KernelPlace.Host, DeclaredKind.Link, $"{GatewayLinks.Prefix}*", "a container's veth on that bridge"),
        new(KernelPlace.Network, DeclaredKind.Link, $"{GatewayLinks.NatEndPrefix}*", SingleInterface),
        new(KernelPlace.Network, DeclaredKind.Routing, "table *", $"{SingleInterface}, with rules for each container"),
        Table(KernelPlace.Network, NatRules.Table, SingleInterface, NatRules.Body),
        Table(
            KernelPlace.Network,
            OverlayGateway.GuardTable,
            SingleInterface,
            OverlayGateway.Guard([new(Example.Address, 24)])),
        Table(KernelPlace.Container, SourceRoutes.Table, SeveralGateways, SourceRoutes.Body([])),
        new(
            KernelPlace.Container,
            DeclaredKind.Routing,
            $"table {RoutingTable.Sources} and up",
            $"{SeveralGateways}, with rules")
        {
            RemoveRouting = (netlink, _) => SourceRoutes.Ensure(netlink, []),
        },
        Table(
            KernelPlace.Container,
            FormerAddresses.Table,
            "connections through an interface that Docker has removed, with a local route",
            FormerAddresses.Body([Example.Address])),
        .. Chains(GatewayLinks.FullName, "the gateway bridge", OwnGatewayRules.Ipv6Table),
        .. Chains(EngineGatewayRules.Name, "hairpin NAT on docker_gwbridge", $"ip6 {EngineGatewayRules.Name}"),
        Table(KernelPlace.Host, OwnGatewayRules.Table, "the gateway bridge", OwnGatewayRules.Body(s_plan)).Required(),
        new(KernelPlace.Host, DeclaredKind.NftablesTable, OwnGatewayRules.Ipv6Table, "IPv6 on the gateway bridge"),
        Table(
            KernelPlace.Host,
            OwnGatewayRules.BridgeTable,
            "isolation on the gateway bridges",
            HairpinRules.Isolation()).Required(),
        Table(
            KernelPlace.Host,
            $"ip {EngineGatewayRules.Name}",
            "isolation on docker_gwbridge",
            EngineGatewayRules.Body("ip", $"{s_plan.Subnet}")).Required(),
        new(
            KernelPlace.Host,
            DeclaredKind.NftablesTable,
            $"ip6 {EngineGatewayRules.Name}",
            "isolation on docker_gwbridge"),
        new(
            KernelPlace.Host,
            DeclaredKind.NftablesTable,
            $"bridge {EngineGatewayRules.Name}",
            "isolation on docker_gwbridge"),
        Table(
            KernelPlace.Host,
            EgressProbe.Table,
            "the firewall check",
            EgressProbe.Body,
            EgressProbe.Counters).Required(),
    ];
}
