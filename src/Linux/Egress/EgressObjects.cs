using MeshNet.Linux.Plans;
using MeshNet.Protocol.Egress;
using static MeshNet.Linux.Plans.KernelDeclaration;

namespace MeshNet.Linux.Egress;

/// <summary>The kernel objects of egress lists and exit hosts.</summary>
public static class EgressObjects
{
    private static readonly TransitPlan s_transit =
        new(Example.Address, Example.Address, [new(Example.Address, Example.Address, true, 1450) { Zone = 1 }]);

    public static ImmutableArray<KernelDeclaration> Declare() =>
    [
        Table(KernelPlace.Host, EgressRules.Table, "egress lists", EgressRules.Body(isDryRun: false)),
        Table(KernelPlace.Host, EgressRules.HoldTable, "egress lists at a container's start", EgressRules.HoldBody),
        new(KernelPlace.Host, DeclaredKind.NftablesTable, $"{LinkRules.TablePrefix}*", "a container's egress list"),
        new(KernelPlace.Host, DeclaredKind.Ebpf, Interlock.Name, "egress lists after a flush of nftables"),
        Table(
            KernelPlace.Host,
            ExitRules.Table,
            "exit hosts",
            ExitRules.Body(s_transit, EgressList.Parse(EgressRule.Internet), EgressSite.Empty)),
        new(KernelPlace.Host, DeclaredKind.IptablesChain, ExitRules.Chain, "exit hosts"),
    ];
}
