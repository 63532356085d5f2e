using MeshNet.Actors.GatewayBridge;
using MeshNet.Linux.Bridges;
using MeshNet.Linux.Dns;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.FirewallProbes;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.OverlayRules;
using MeshNet.Linux.Transit;
using MeshNet.Messages;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>Every nftables table that the daemon writes, rendered by the code that the daemon uses.</summary>
internal static class TableSamples
{
    private static readonly IPEndPoint s_server = new(IPAddress.Parse("192.0.2.1"), 53);
    private static readonly TransitPlan s_transit = new(s_server.Address, s_server.Address, [new(s_server.Address, s_server.Address, true, 1450)]);

    public static ImmutableArray<TableSample> All =>
    [
        .. OverlayTableSamples.All,
        new("DNS", $"ip {SandboxRules.Table}", SandboxRules.Rules(s_server, s_server, [], ResolverFile.Fallbacks([s_server.Address]), TimeSpan.FromSeconds(3))),
        TableSample.Of("the gateway bridge", OwnGatewayRules.Table, OwnGatewayRules.Body(new(Block.Of(new IPNetwork(IPAddress.Parse("192.0.2.0"), 24)), NoLeases))),
        TableSample.Of("isolation on the gateway bridges", OwnGatewayRules.BridgeTable, HairpinRules.Isolation()),
        TableSample.Of("isolation on docker_gwbridge", $"ip {EngineGatewayRules.Name}", EngineGatewayRules.Body("ip", "192.0.2.0/24")),
        TableSample.Of("the firewall check", EgressProbe.Table, EgressProbe.Body, EgressProbe.Counters),
        .. Optional.Select(sample => sample with { IsOptional = true }),
    ];

    private static ImmutableSortedDictionary<EndpointId, GatewayLease> NoLeases => ImmutableSortedDictionary<EndpointId, GatewayLease>.Empty;

    private static ImmutableArray<TableSample> Optional =>
    [
        new("virtual IPs", $"ip {VirtualIpRules.Table}", VirtualIpRules.Rules([new(Ipv4.ToUnit(s_server.Address), [Ipv4.ToUnit(s_server.Address)])])),
        TableSample.Of("ingress ports", IngressRules.Table, IngressRules.Body([new IngressRoute("tcp", 80, [new(s_server.Address, 80, Members: 2, IsHere: false)])], [])),
        TableSample.Of("UDP ingress ports", IngressEnd.UdpTable, IngressEnd.UdpRules),
        TableSample.Of("the transit links", TransitRules.Table, TransitRules.Body(s_transit)),
        TableSample.Of("IPv6 on the transit links", TransitRules.Ipv6Table, TransitRules.Ipv6Body(s_transit)),
        TableSample.Of(
            "IPv6 ingress", IngressRules.Ipv6Table, IngressRules.Ipv6Body([new("tcp", 80, []) { Ipv6Targets = [new(TransitPlan.Ipv6Of(s_server.Address), 80, 1, true)] }], [])),
        TableSample.Of("exported bridges and routed networks", BridgeRules.Table, BridgeRules.Body),
        TableSample.Of("routed IPv6 networks", Ipv6Rules.Table, Ipv6Rules.Body),
    ];
}
