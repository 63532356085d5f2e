using MeshNet.Linux.Names;
using MeshNet.Linux.Plans;
using static MeshNet.Linux.Plans.KernelDeclaration;

namespace MeshNet.Linux.Edges;

/// <summary>The kernel objects of the tunnels to edges.</summary>
public static class EdgeObjects
{
    public static ImmutableArray<KernelDeclaration> Declare() =>
    [
        new(KernelPlace.Host, DeclaredKind.Link, $"{OverlayNames.EdgeLinkPrefix}*", "the transit link to an edge"),
        new(KernelPlace.Host, DeclaredKind.Routing, $"{ReservedRange.EdgeLinks}", "edges' routes, in the local table"),
        Table(
            KernelPlace.Host,
            EdgeRules.HostTable,
            "edges",
            EdgeRules.HostBody(new(Example.Address, [], [Example.Address], []))),
        new(KernelPlace.Edge, DeclaredKind.Link, $"{OverlayNames.EdgeDevicePrefix}*", "WireGuard to the edge"),
        new(KernelPlace.Edge, DeclaredKind.Link, EdgeTunnels.InnerLink, "the veth to the host"),
        new(KernelPlace.Edge, DeclaredKind.NftablesTable, EdgeRules.TunnelTable, "what the edge may reach"),
        new(KernelPlace.EdgeServer, DeclaredKind.NftablesTable, ServerFile.Table, "forwarding, until wg-quick down"),
    ];
}
