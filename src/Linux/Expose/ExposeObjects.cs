using MeshNet.Linux.Plans;
using static MeshNet.Linux.Plans.KernelDeclaration;

namespace MeshNet.Linux.Expose;

/// <summary>The kernel objects of exposed networks.</summary>
public static class ExposeObjects
{
    public static ImmutableArray<KernelDeclaration> Declare() =>
    [
        new(KernelPlace.Host, DeclaredKind.Link, $"{OverlayLinks.HostPrefix}*", "exposed networks"),
        Table(KernelPlace.Host, ExposeRules.Table, "exposed networks", ExposeRules.Body([], (ushort)Example.Port)),
        Table(
            KernelPlace.Host,
            ExposeRules.VirtualIpTable,
            "virtual IPs of exposed networks",
            ExposeRules.VirtualIpBody([])),
    ];
}
