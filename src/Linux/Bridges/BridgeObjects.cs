using MeshNet.Linux.Plans;
using static MeshNet.Linux.Plans.KernelDeclaration;

namespace MeshNet.Linux.Bridges;

/// <summary>The kernel objects of exported bridges and routed networks.</summary>
public static class BridgeObjects
{
    public static ImmutableArray<KernelDeclaration> Declare() =>
    [
        new(KernelPlace.Host, DeclaredKind.Routing, "table main", "exported bridges and routed networks"),
        new(
            KernelPlace.Host,
            DeclaredKind.IptablesChain,
            BridgeRules.Chain,
            "exported bridges and routed networks, with a rule in the raw table"),
        Table(KernelPlace.Host, BridgeRules.Table, "exported bridges and routed networks", BridgeRules.Body),
        Table(KernelPlace.Host, Ipv6Rules.Table, "routed IPv6 networks", Ipv6Rules.Body),
    ];
}
