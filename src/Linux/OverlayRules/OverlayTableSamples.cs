using MeshNet.Linux.Direct;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Paths;
using MeshNet.Linux.WireGuard;

namespace MeshNet.Linux.OverlayRules;

/// <summary>The nftables tables of overlays, for <c>meshnet doctor</c>.</summary>
public static class OverlayTableSamples
{
    private const ushort AnyPort = 7948;

    public static ImmutableArray<TableSample> All =>
    [
        TableSample.Of("anti-spoofing", SpoofingRules.Table, SpoofingRules.Body, SpoofingRules.Spoofed),
        TableSample.Of("the VXLAN port's guard", UnderlayRules.Table(AnyPort), UnderlayRules.Body(AnyPort), UnderlayRules.Strangers, UnderlayRules.Containers),
        .. Optional.Select(sample => sample with { IsOptional = true }),
    ];

    private static ImmutableArray<TableSample> Optional =>
    [
        TableSample.Of("network policy", PolicyRules.Table, PolicyRules.Body("drop")),
        TableSample.Of("multicast", MulticastRules.Table, MulticastRules.Body, MulticastRules.Limited),
        TableSample.Of("relaying", TunnelRelay.Table, TunnelRelay.Body(TunnelEnd.Device, TunnelAddresses.Sources.BaseAddress)),
        TableSample.Of("encryption through relays", InnerTunnel.Table, InnerTunnel.Body(TunnelEnd.Device, TunnelAddresses.Sources.BaseAddress, AnyPort)),
        TableSample.Of("slow probing of idle tunnels", TunnelTraffic.Table, TunnelTraffic.Body),
        TableSample.Of("direct networks", DirectRules.HiddenTable, DirectRules.HiddenBody),
        TableSample.Of("direct networks", "netdev meshnet_direct", DirectRules.Body((TableSample.InnerLink, 1), (TableSample.OuterLink, 1), MacAddress.LocallyAdministered(1))),
        TableSample.Of("direct networks", "inet meshnet_direct", DirectRules.GuardBody),
    ];
}
