using MeshNet.Linux.Names;

namespace MeshNet.Linux.Transit;

/// <summary>
/// Sends the replies of a connection back to the host that forwarded it, without a routing rule or a packet mark that
/// a VPN could override (I14). Just for the route lookup, a reply's destination is replaced by that host's address in
/// <see cref="TransitAddresses.ReturnPaths"/>. Other programs' chains see only the client's address.
/// </summary>
public static class TransitRules
{
    public const string Table = "ip meshnet_transit";

    /// <summary>It exists only while this host forwards IPv6.</summary>
    public const string Ipv6Table = "ip6 meshnet_transit";

    /// <summary>Both links, for nftables.</summary>
    public const string Links = $"\"{OverlayNames.TransitPrefix}*\"";

    /// <summary>Matches an ICMP error about UDP, which quotes that packet after 8 bytes of its own.</summary>
    internal const string QuotesUdp = "@th,136,8 17";

    public static string Body(TransitPlan plan) => Body(plan, TransitAddresses.V4);

    /// <summary>
    /// IPv6 has no rp_filter to loosen, and firewalld checks the reverse path itself, at priority 10. A client's packet
    /// passes that chain with a source that is routed to the link.
    /// </summary>
    public static string Ipv6Body(TransitPlan plan)
    {
        TransitAddresses family = TransitAddresses.V6;
        string fromPeer = $"iifname {Links} ct direction original";
        return Body(plan, family) + $$"""
            chain before_firewall {
                type filter hook prerouting priority {{HookPriority.BeforeFirewalld}}; policy accept;
                {{fromPeer}} ip6 saddr set ct original zone {{Map(plan, peer => peer.Zone, family.ReturnPathTo)}}
            }
            chain after_firewall {
                type filter hook prerouting priority {{HookPriority.AfterFirewalld}}; policy accept;
                {{fromPeer}} ip6 saddr {{family.ReturnPaths}} ip6 saddr set ct original ip6 saddr
            }

            """;
    }

    /// <summary>
    /// An ingress connection's conntrack zone tells its peer, and separates a client that arrives through two hosts
    /// from one port. Every packet of the host passes the base chains, so they have few rules.
    /// </summary>
    private static string Body(TransitPlan plan, TransitAddresses family)
    {
        string ip = family.Keyword;
        string toThisHost = $"{ip} daddr {family.Of(plan.Address)}";
        string toPeer = $"{ip} daddr set ct original zone {ReturnPaths(plan, family)}";
        return $$"""
            chain zones {
                type filter hook prerouting priority raw; policy accept;
                {{(family == TransitAddresses.V4 ? EdgeZones(plan) : "")}}
                {{toThisHost}} iifname {{Links}} ct original zone set ether saddr {{Map(plan, MacOf, peer => peer.Zone)}}
            }
            # An ingress link's packets are forwarded only with the type "host".
            chain replies {
                {{toPeer}} meta pkttype set host accept
                drop
            }
            chain prerouting {
                type filter hook prerouting priority {{HookPriority.ReplyRouting}}; policy accept;
                ct direction reply ct original {{toThisHost}} goto replies
            }
            chain output {
                type route hook output priority {{HookPriority.ReplyRouting}}; policy accept;
                ct direction reply ct original {{toThisHost}} {{toPeer}}
            }
            chain restore {
                oifname {{Links}} ct direction reply {{ip}} daddr set ct original {{ip}} saddr accept
                drop
            }
            # The host's own services are not offered here.
            chain input {
                type filter hook input priority filter; policy accept;
                {{toThisHost}} ct state new drop
            }
            chain clamp {
                iifname {{Links}} tcp option maxseg size set rt mtu
                oifname {{Links}} tcp option maxseg size set rt mtu
            }
            # While the ingress table is missing, a published port of the same number would take the connection.
            chain only_ingress {
                ct label {{IngressMark.Label}} accept
                {{ip}} daddr != {{family.Hosts}} drop
            }
            # A container reaches another host's transit address only through an ingress port.
            chain forward {
                type filter hook forward priority {{HookPriority.TransitRestore}}; policy accept;
                {{ip}} daddr {{family.ReturnPaths}} goto restore
                tcp flags & (syn | rst) == syn jump clamp
                ct state new oifname {{Links}} ct original {{ip}} daddr {{family.Hosts}} iifname != {{Links}} drop
                ct state new ct original {{toThisHost}} goto only_ingress
            }
            # The VXLAN packet inherits the mark. Only a local socket's packet needs one, to pass the port's guard.
            chain postrouting {
                type filter hook postrouting priority {{HookPriority.TransitRestore}}; policy accept;
                oifname {{Links}} meta mark set 0 meta skuid 0-4294967295 meta mark set {{FirewallMark.OwnVxlan}}
                {{ip}} daddr {{family.ReturnPaths}} goto restore
            }
            {{Masking(plan, family)}}
            {{(plan.Peers.Any(peer => peer.IsTunnelled) ? Routed(plan, family) : "")}}

            """;
    }

    /// <summary>
    /// A visitor may send from one UDP port both to a peer and to an edge behind that peer. After a boot, the peer can
    /// forward the one flow with the ports of the other, which here would lead it to the other's container (I18).
    /// </summary>
    private static string EdgeZones(TransitPlan plan)
    {
        string[] zones =
            [.. plan.Peers.Where(peer => peer.EdgeZone is not null).Select(peer => $"{MacOf(peer)} : {peer.EdgeZone}")];
        string fromEdge = $"{FieldRange.EdgeVisitor.Match} ip daddr {plan.Address} iifname {Links}";
        string setZone = $"ct original zone set ether saddr map {{ {string.Join(", ", zones)} }} accept";
        return zones.Length == 0 ? "" : $$"""
            {{fromEdge}} meta l4proto udp {{setZone}}
            {{fromEdge}} icmp type { destination-unreachable, time-exceeded } {{QuotesUdp}} {{setZone}}
            """;
    }

    /// <summary>
    /// After a flush, a packet for the transit address would reach whatever listens at its port or publishes it (I18).
    /// So it travels without that address, which only this table restores.
    /// </summary>
    private static string Masking(TransitPlan plan, TransitAddresses family)
    {
        string destination = $"{family.Keyword} daddr";
        IEnumerable<IPAddress> peers = plan.Peers.Select(peer => family.Of(peer.Address));
        string listed = string.Join(", ", peers);
        string mask = $"{destination} {{ {listed} }} ct direction original {destination} set {family.Masked}";
        return $$"""
            chain mask {
                type filter hook postrouting priority {{HookPriority.TransitMask}}; policy accept;
                {{(listed.Length == 0 ? "" : $"oifname {Links} {mask}")}}
            }
            chain unmask {
                type filter hook prerouting priority {{HookPriority.TransitUnmask}}; policy accept;
                {{destination}} {{family.Masked}} iifname {{Links}} {{destination}} set {{family.Of(plan.Address)}}
            }
            """;
    }

    /// <summary>
    /// A connection from outside to a routed network gets a conntrack mark instead of a zone, because it may move
    /// between the tunnel and the LAN. wg-quick and Tailscale copy that mark to the packet, where it is cleared.
    /// </summary>
    private static string Routed(TransitPlan plan, TransitAddresses family)
    {
        string toPeer = $"{family.Keyword} daddr set ct mark {Map(plan, peer => peer.Mark, family.ReturnPathTo)}";
        string fromOutside = $"iifname {Links} ct original zone 0 fib saddr . iif oif missing";
        return $$"""
            chain routed {
                type filter hook prerouting priority {{HookPriority.RoutedReplies}}; policy accept;
                ct state new {{fromOutside}} ct mark set ether saddr {{Map(plan, MacOf, peer => peer.Mark)}}
                {{FirewallMark.IsTransitConnection}} meta mark set 0 ct direction reply {{toPeer}}
            }
            chain routed_errors {
                type route hook output priority {{HookPriority.RoutedReplies}}; policy accept;
                {{FirewallMark.IsTransitConnection}} ct direction reply {{toPeer}}
            }
            """;
    }

    private static string ReturnPaths(TransitPlan plan, TransitAddresses family)
    {
        IEnumerable<string> byZone =
            from peer in plan.PeersAndEdges
            from zone in new[] { peer.Zone, peer.EdgeZone }
            where zone is not null
            select $"{zone} : {family.ReturnPathTo(peer)}";
        return $"map {{ {string.Join(", ", byZone)} }}";
    }

    private static MacAddress MacOf(TransitPeer peer) => TransitPlan.MacOf(peer.Address);

    private static string Map<TKey, TValue>(
        TransitPlan plan, Func<TransitPeer, TKey> key, Func<TransitPeer, TValue> value) =>
        $"map {{ {string.Join(", ", plan.PeersAndEdges.Select(peer => $"{key(peer)} : {value(peer)}"))} }}";
}
