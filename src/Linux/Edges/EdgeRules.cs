using MeshNet.Linux.Names;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Transit;
using MeshNet.Protocol.Edges;

namespace MeshNet.Linux.Edges;

/// <summary>
/// The trust boundary between an edge and this host. The tunnel's namespace filters, where no firewall reload reaches.
/// It hands packets to the host with the destination 0.0.0.0, which Linux drops. Only the host's table that guards them
/// restores the destination, so a flush there closes the ports instead of exposing the host's own
/// (docs/internals/design/ingress.md).
/// </summary>
internal static class EdgeRules
{
    public const string TunnelTable = "ip meshnet_edge_tunnel";

    public const string HostTable = "ip meshnet_edges";

    /// <summary>With WireGuard's headers, such a segment fits PPPoE, DS-Lite and another WireGuard tunnel.</summary>
    private const int SegmentBytesMax = 1320;

    private const string Masked = "0.0.0.0";
    private const string Links = $"\"{OverlayNames.EdgeLinkPrefix}*\"";

    public static string NotPublic { get; } = SetOf(
        EgressRule.NotPublic.Where(range => range.BaseAddress.AddressFamily == AddressFamily.InterNetwork));

    /// <summary>Every packet's port is checked, so closing a port also ends its connections.</summary>
    public static string TunnelBody(EdgePlan plan, EdgeTunnel tunnel)
    {
        string device = $"\"{EdgeTunnels.DeviceOf(tunnel.Edge)}\"";
        string toClients = $"{tunnel.HostAddress}:{tunnel.ClientPort}";
        string count = $"update @{CounterSets.Seen} {{ ip daddr . meta l4proto . th dport counter }}";
        string[] tcp = [.. PortsOf(tunnel).Where(ports => ports.StartsWith("tcp", StringComparison.Ordinal))];
        string isProbe = $"iifname {device} ct state new tcp option maxseg size {EdgeProbes.SegmentBytes}";
        return $$"""
            {{CounterSets.Declare(CounterSets.Seen, "ipv4_addr", "1m")}}
            chain visitors {
                type nat hook prerouting priority dstnat; policy accept;
                iifname != {{device}} accept
                ip daddr != {{EdgeAddresses.Of(tunnel.Own)}} drop
                ip saddr {{EdgeAddresses.Server}} icmp type echo-request {{count}} drop
                {{Lines(tcp, ports => $"{ports} {IsFromOutside(tunnel)} {count}")}}
                {{ForClients(tunnel, $"udp dport {tunnel.Own.ClientPort} dnat to {toClients}")}}
                dnat to {{plan.Address}}
            }
            chain from_edge {
                ct state related icmp type destination-unreachable accept
                ip saddr {{NotPublic}} drop
                {{Lines(plan.Subnets, subnet => $"ip saddr {subnet} drop")}}
                ct direction reply accept
                {{ForClients(tunnel, $"{IsClient(tunnel)} accept")}}
                {{Lines(PortsOf(tunnel), ports => $"ip daddr {plan.Address} {ports} accept")}}
                drop
            }
            chain forward {
                type filter hook forward priority filter; policy drop;
                ct state invalid drop
                {{Lines(tcp, ports => $"{isProbe} {ports} reject with icmp type prot-unreachable")}}
                tcp flags & syn == syn tcp option maxseg size set {{SegmentBytesMax}}
                iifname {{device}} goto from_edge
                ct direction reply accept
                ip saddr {{plan.Address}} ip daddr != {{NotPublic}} accept
            }
            chain input {
                type filter hook input priority filter; policy drop;
                ct state established icmp type echo-reply accept
            }
            chain sources {
                type nat hook postrouting priority srcnat; policy accept;
                ip daddr != {{plan.Address}} masquerade
            }
            chain hand_over {
                type filter hook postrouting priority {{HookPriority.EdgeMask}}; policy accept;
                ip daddr {{plan.Address}} ip daddr set {{Masked}}
            }

            """;
    }

    /// <summary>
    /// A connection that ingress does not take must reach neither the host's own port nor one that Docker publishes.
    /// The ports are checked again, because the namespace may remember an outbound flow that this host has forgotten.
    /// </summary>
    public static string HostBody(EdgePlan plan)
    {
        IEnumerable<string> open = plan.Tunnels.SelectMany(PortsOf, (tunnel, ports) => $"{From(tunnel)} {ports}");
        string toGuarded = $"iifname {Links} ip daddr {SetOf(plan.GuardedHosts)} ip daddr set {Masked}";
        string tag = $"meta priority set 0x{FieldRange.EdgeVisitor.Value:x}";
        string isForwarded = $"ct state new iifname {TransitRules.Links} ct original ip daddr {plan.Address}";
        return $$"""
            chain take_over {
                type filter hook prerouting priority {{HookPriority.EdgeUnmask}}; policy accept;
                iifname != {{TransitRules.Links}} accept
                ip daddr {{Masked}} ip daddr set {{plan.Address}} {{tag}} accept
                {{Lines(plan.Tunnels, tunnel => ForClients(tunnel, $"{From(tunnel)} {IsClient(tunnel)} accept"))}}
                iifname {{Links}} drop
            }
            chain ports {
                type filter hook prerouting priority mangle; policy accept;
                iifname != {{Links}} accept
                ct state established,related accept
                {{Lines(open, ports => $"{ports} accept")}}
                ip daddr {{plan.Address}} drop
            }
            chain input {
                type filter hook input priority filter; policy accept;
                ip daddr {{plan.Address}} iifname {{Links}} drop
                {{isForwarded}} drop
            }
            chain only_ingress {
                ct label {{IngressMark.Label}} accept
                ip daddr != {{TransitAddresses.V4.Hosts}} drop
            }
            chain forward {
                type filter hook forward priority {{HookPriority.Visitors}}; policy accept;
                {{isForwarded}} goto only_ingress
            }
            chain hand_over {
                type filter hook postrouting priority {{HookPriority.EdgeMask}}; policy accept;
                {{(plan.GuardedHosts.IsEmpty ? "" : toGuarded)}}
            }

            """;
    }

    /// <summary>
    /// Callers on the server do not pass the provider's firewall. Its programs arrive with Linux's initial TTL, and its
    /// containers from its own address or a private one.
    /// </summary>
    private static string IsFromOutside(EdgeTunnel tunnel) =>
        $"ip ttl != 64 ip saddr != {NotPublic}" + (tunnel.Server is { } server ? $" ip saddr != {server}" : "");

    private static string From(EdgeTunnel tunnel) => $"iifname \"{EdgeTunnels.LinkOf(tunnel.Edge)}\"";

    private static string IsClient(EdgeTunnel tunnel) => $"ip daddr {tunnel.HostAddress} udp dport {tunnel.ClientPort}";

    private static string ForClients(EdgeTunnel tunnel, string rule) => tunnel.ClientPort is null ? "" : rule;

    private static IEnumerable<string> PortsOf(EdgeTunnel tunnel) => tunnel.Ports
        .GroupBy(range => range.Protocol, range => range.Numbers)
        .Select(ranges => $"{ranges.Key} dport {SetOf(ranges)}");

    private static string SetOf<T>(IEnumerable<T> elements) => $"{{ {string.Join(", ", elements)} }}";

    private static string Lines<T>(IEnumerable<T> items, Func<T, string> rule) => string.Join('\n', items.Select(rule));
}
