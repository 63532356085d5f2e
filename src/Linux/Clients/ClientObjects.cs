using MeshNet.Linux.Plans;
using static MeshNet.Linux.Plans.KernelDeclaration;

namespace MeshNet.Linux.Clients;

/// <summary>The kernel objects of WireGuard clients.</summary>
public static class ClientObjects
{
    public static ImmutableArray<KernelDeclaration> Declare() =>
    [
        new(KernelPlace.Clients, DeclaredKind.Link, ClientGateway.Device, "WireGuard clients"),
        new(KernelPlace.Clients, DeclaredKind.Link, $"{OverlayLinks.ClientPrefix}*", "a client's veth to a network"),
        new(KernelPlace.Clients, DeclaredKind.NftablesTable, ClientRules.Table, "WireGuard clients"),
        Table(KernelPlace.Clients, ClientVirtualIps.Table, "virtual IPs for clients", ClientVirtualIps.Body([])),
    ];
}
