using MeshNet.Linux.Names;
using MeshNet.Linux.Plans;
using static MeshNet.Linux.Plans.KernelDeclaration;

namespace MeshNet.Linux.Transit;

/// <summary>The kernel objects of the links that carry ingress and routes between hosts.</summary>
public static class TransitObjects
{
    private static readonly TransitPlan s_plan =
        new(Example.Address, Example.Address, [new(Example.Address, Example.Address, true, 1450)]);

    public static ImmutableArray<KernelDeclaration> Declare() =>
    [
        new(KernelPlace.Host, DeclaredKind.Link, OverlayNames.PlainTransit, "the transit link to hosts on plain paths"),
        new(KernelPlace.Host, DeclaredKind.Link, OverlayNames.TunnelTransit, "the transit link to tunnelled hosts"),
        new(KernelPlace.Host, DeclaredKind.Ebpf, WireMac.Name, "different MACs on the two transit links"),
        new(
            KernelPlace.Host,
            DeclaredKind.Routing,
            $"{ReservedRange.Hosts}, {ReservedRange.ReturnPaths}, {ReservedRange.TransitIpv6}",
            "the transit links' routes, in the local table"),
        Table(KernelPlace.Host, TransitRules.Table, "the transit links", TransitRules.Body(s_plan)),
        Table(KernelPlace.Host, TransitRules.Ipv6Table, "IPv6 on the transit links", TransitRules.Ipv6Body(s_plan)),
    ];
}
