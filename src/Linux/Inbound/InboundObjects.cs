using MeshNet.Linux.Plans;
using MeshNet.Protocol.Policy;
using static MeshNet.Linux.Plans.KernelDeclaration;

namespace MeshNet.Linux.Inbound;

/// <summary>The kernel objects of allow rules with addresses.</summary>
internal static class InboundObjects
{
    private const string Purpose = "allow rules with addresses";
    private const string OnNewLinks = $"{Purpose} on new interfaces";

    private static readonly OutsideRules s_rules = new([new($"{Example.Address}", "tcp", 443)]);

    private static readonly InboundRules s_link = new(
        new(new(1, "veth", IsIngress: false), [Example.Address], s_rules, [new("tcp", null, 443, 443)]),
        bridge: 1,
        isDryRun: false);

    public static ImmutableArray<KernelDeclaration> Declare() =>
    [
        OfLink(InboundRules.TablePrefix, s_link.Body),
        OfLink(InboundRules.NeighboursPrefix, s_link.NeighboursBody),
        Table(KernelPlace.Host, InboundHold.PortsTable, OnNewLinks, InboundHold.PortsBody),
        Table(KernelPlace.Host, InboundHold.RoutesTable, OnNewLinks, InboundHold.RoutesBody(holdsNewLinks: true)),
        Table(KernelPlace.Container, InboundGates.Table, OnNewLinks, InboundGates.Body(s_rules)),
        new(KernelPlace.Host, DeclaredKind.Ebpf, InboundTag.ProgramName, Purpose),
    ];

    private static KernelDeclaration OfLink(string prefix, string body) =>
        Table(KernelPlace.Host, $"{prefix}1", Purpose, body) with { Name = $"{prefix}*" };
}
