using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>
/// The table in the namespace of a single-interface network. It translates between each container's addresses and
/// those of its lease, and between the container's gateway and the host's address on the gateway bridge. It uses
/// conntrack, which also translates the packets that ICMP errors quote.
/// </summary>
internal static class NatRules
{
    public const string Table = "inet meshnet_nat";

    private const string Ends = $"\"{GatewayLinks.NatEndPrefix}*\"";

    public static string Body => $$"""
        {{Family("ip", "ipv4_addr")}}
        {{Family("ip6", "ipv6_addr")}}
        chain prerouting {
            type nat hook prerouting priority dstnat; policy accept;
            jump ip_destinations
            jump ip6_destinations
            iifname {{Ends}} drop
        }
        # NAT skips a packet that conntrack does not follow. That includes TCP of which the fast path has taken a part.
        chain stateless {
            type filter hook prerouting priority dstnat + 1; policy accept;
            ct state invalid iifname {{Ends}} meta l4proto tcp ip daddr set ip daddr map @ip_inward
        }
        chain forward {
            type filter hook forward priority filter; policy accept;
            # While a container's link is missing, the main table leads to a neighbour's, which has another egress list.
            oifname {{Ends}} ip saddr . oifname != @ip_links drop
            oifname {{Ends}} ip6 saddr . oifname != @ip6_links drop
            ct state invalid oifname {{Ends}} meta l4proto tcp ip saddr set ip saddr map @ip_outward accept
            ct state invalid,untracked oifname {{Ends}} drop
        }
        # This namespace's own packets, such as "fragmentation needed", take the link of the container concerned.
        chain output {
            type route hook output priority mangle; policy accept;
            oifname != {{Ends}} accept
            icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
            meta nfproto ipv4 goto ip_link
            meta nfproto ipv6 goto ip6_link
        }
        # A WireGuard client or an exposed host is on the bridge too, and has no lease.
        chain postrouting {
            type nat hook postrouting priority srcnat; policy accept;
            jump ip_sources
            jump ip6_sources
            oifname {{Ends}} fib saddr type != local drop
        }

        """;

    public static Dictionary<string, ImmutableSortedSet<string>> Elements(GatewayPlan plan, NetworkId network)
    {
        IEnumerable<(string Set, string Element)> all =
            from translated in plan.Translated
            where translated.Nat.Network == network
            from inside in translated.Nat.Addresses
            from one in ElementsOf(plan, translated.Lease, inside)
            select ($"{TransitAddresses.For(inside.Gateway).Keyword}_{one.Set}", one.Element);
        ILookup<string, string> bySet = all.ToLookup(one => one.Set, one => one.Element);
        string[] sets = ["inward", "outward", "to_host", "from_host", "tables", "links"];
        return sets.SelectMany(set => new[] { $"ip_{set}", $"ip6_{set}" })
            .ToDictionary(set => set, set => NftablesTable.Elements(bySet[set]));
    }

    private static (string Set, string Element)[] ElementsOf(GatewayPlan plan, GatewayLease lease, NatAddress inside)
    {
        IPAddress own = inside.Own.Address;
        (IPAddress outside, IPAddress host) = plan.OutsideOf(lease, inside);
        return
        [
            ("inward", $"{outside} : {own}"),
            ("outward", $"{own} : {outside}"),
            ("to_host", $"{own} . {inside.Gateway} : {host}"),
            ("from_host", $"{host} . {own} : {inside.Gateway}"),
            ("tables", $"{own} : {lease.Address}"),
            ("tables", $"{outside} : {lease.Address}"),
            ("links", $"{own} . {GatewayLinks.NatEndOf(lease.Endpoint)}"),
        ];
    }

    private static string Family(string ip, string address) => $$"""
        map {{ip}}_inward { type {{address}} : {{address}}; }
        map {{ip}}_outward { type {{address}} : {{address}}; }
        map {{ip}}_to_host { type {{address}} . {{address}} : {{address}}; }
        map {{ip}}_from_host { type {{address}} . {{address}} : {{address}}; }
        map {{ip}}_tables { type {{address}} : mark; }
        set {{ip}}_links { type {{address}} . ifname; }
        chain {{ip}}_destinations {
            iifname {{Ends}} dnat {{ip}} to {{ip}} daddr map @{{ip}}_inward
            iifname != {{Ends}} dnat {{ip}} to {{ip}} saddr . {{ip}} daddr map @{{ip}}_to_host
        }
        chain {{ip}}_sources {
            oifname {{Ends}} snat {{ip}} to {{ip}} saddr map @{{ip}}_outward
            oifname != {{Ends}} snat {{ip}} to {{ip}} saddr . {{ip}} daddr map @{{ip}}_from_host
        }
        chain {{ip}}_link {
            meta mark set {{ip}} saddr map @{{ip}}_tables
            ct direction original meta mark set ct original {{ip}} saddr map @{{ip}}_tables
            ct direction reply meta mark set ct reply {{ip}} saddr map @{{ip}}_tables
        }
        """;
}
