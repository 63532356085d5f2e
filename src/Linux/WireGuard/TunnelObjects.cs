using MeshNet.Linux.Paths;
using MeshNet.Linux.Plans;
using static MeshNet.Linux.Plans.KernelDeclaration;

namespace MeshNet.Linux.WireGuard;

/// <summary>The kernel objects of the tunnel between hosts.</summary>
public static class TunnelObjects
{
    public static ImmutableArray<KernelDeclaration> Declare() =>
    [
        new(KernelPlace.Tunnel, DeclaredKind.Link, TunnelEnd.Device, "WireGuard between hosts"),
        new(KernelPlace.Tunnel, DeclaredKind.Link, $"{TunnelEnd.Device}i", "encryption through relays"),
        new(
            KernelPlace.Tunnel,
            DeclaredKind.Routing,
            $"tables {RoutingTable.Relayed} and {RoutingTable.InnerPings}",
            "encryption through relays"),
        Table(KernelPlace.Tunnel, TunnelRelay.Table, "relaying", TunnelRelay.Body(TunnelEnd.Device, Example.Address)),
        Table(
            KernelPlace.Tunnel,
            InnerTunnel.Table,
            "encryption through relays",
            InnerTunnel.Body(TunnelEnd.Device, Example.Address, (ushort)Example.Port)),
        Table(KernelPlace.Tunnel, TunnelTraffic.Table, "slow probing of idle tunnels", TunnelTraffic.Body),
    ];
}
