using MeshNet.Linux.Firewall;
using MeshNet.Linux.Names;
using MeshNet.Linux.Plans;
using MeshNet.Protocol.Ingress;
using static MeshNet.Linux.Plans.KernelDeclaration;

namespace MeshNet.Linux.Ingress;

/// <summary>The kernel objects of ingress ports.</summary>
public static class IngressObjects
{
    private static readonly IngressRoute s_port = new("tcp", 80, [new(Example.Address, 80, Members: 2, IsHere: false)])
    {
        Ipv6Targets = [new(TransitPlan.Ipv6Of(Example.Address), 80, Members: 1, IsHere: true)],
        MayRetry = true,
        Entries = [new(Example.Address, IsOfEdge: false, [])],
        Containers = [new("", [new(1, "veth", Example.Address, MacAddress.Zero, Example.Address)], [])],
    };

    private static readonly ReplyRules s_replies = new(
        new(new() { Index = 1, Name = "eth1" }, PlannedLink.Alone(Example.Address), Example.Address, Veth: null),
        mayRewrite: true,
        isNarrow: false);

    private static readonly IngressRoute s_range = s_port with { Further = RangeRules.ReservedMax, ProxyPort = 80 };

    public static ImmutableArray<KernelDeclaration> Declare() =>
    [
        new(
            KernelPlace.Host,
            DeclaredKind.Link,
            $"{OverlayNames.IngressPrefix}*",
            "the ingress link to a container without a bridge"),
        new(KernelPlace.Container, DeclaredKind.Link, OverlayNames.IngressEnd, "ingress ports without a bridge"),
        new(
            KernelPlace.Host,
            DeclaredKind.Routing,
            $"{ReservedRange.IngressLinks}",
            "the routes to containers with ingress ports, in the local table")
        {
            RemoveRouting = (netlink, _) => new AliasRoutes(netlink).RemoveAll(),
        },
        new(
            KernelPlace.Container,
            DeclaredKind.Routing,
            $"table {RoutingTable.IngressReplies}",
            "replies to ingress clients, with a rule")
        {
            RemoveRouting = (netlink, _) => new ContainerReplies(netlink).RemoveRouting(),
        },
        .. Chains(IngressRules.Chain, "ingress ports", IngressRules.Ipv6Table),
        .. Chains(BridgeRuleCopies.Chain, "your rules for the gateway bridges, for ingress", IngressRules.Ipv6Table),
        .. Chains(IngressChains.ProxiedChain, "your rules in DOCKER-USER, for proxied clients", IngressRules.Table),
        Table(KernelPlace.Host, IngressRules.Table, "ingress ports", IngressRules.Body([s_port], [], HostBridges.None)),
        Table(
            KernelPlace.Host,
            IngressRules.Ipv6Table,
            "IPv6 ingress",
            IngressRules.Ipv6Body([s_port], [], HostBridges.None)),
        Table(KernelPlace.Host, RangeRules.Table, "large ingress ranges", IngressRules.RangesBody([s_range], [])),
        Table(KernelPlace.Container, ReplyRules.Table, "replies to ingress clients", s_replies.Body),
        new(
            KernelPlace.Container,
            DeclaredKind.NftablesTable,
            ContainerFirewallProbe.Table,
            "a check of the container's firewall"),
    ];
}
