using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>
/// The table in the namespace of a single-interface network that translates between each container's addresses and
/// those of its lease. It uses conntrack, which also translates the packets that ICMP errors quote.
/// </summary>
internal static class NatRules
{
    public const string Table = "inet meshnet_nat";

    public const string Body = $$"""
        map ip_inward {
            type ipv4_addr : ipv4_addr
        }
        map ip_outward {
            type ipv4_addr : ipv4_addr
        }
        map ip6_inward {
            type ipv6_addr : ipv6_addr
        }
        map ip6_outward {
            type ipv6_addr : ipv6_addr
        }
        chain prerouting {
            type nat hook prerouting priority dstnat; policy accept;
            iifname {{Ends}} dnat ip to ip daddr map @ip_inward
            iifname {{Ends}} dnat ip6 to ip6 daddr map @ip6_inward
            iifname {{Ends}} drop
        }
        # NAT skips a packet that conntrack does not follow.
        chain forward {
            type filter hook forward priority filter; policy accept;
            ct state invalid,untracked oifname {{Ends}} drop
        }
        # A WireGuard client or an exposed host is on the bridge too, and has no lease.
        chain postrouting {
            type nat hook postrouting priority srcnat; policy accept;
            oifname {{Ends}} snat ip to ip saddr map @ip_outward
            oifname {{Ends}} snat ip6 to ip6 saddr map @ip6_outward
            oifname {{Ends}} fib saddr type != local drop
        }

        """;

    private const string Ends = $"\"{GatewayLinks.NatEndPrefix}*\"";

    public static Dictionary<string, ImmutableSortedSet<string>> Elements((IPAddress Inside, IPAddress Outside)[] pairs)
    {
        Dictionary<string, ImmutableSortedSet<string>> maps = [];
        foreach (TransitAddresses family in new[] { TransitAddresses.V4, TransitAddresses.V6 })
        {
            (IPAddress In, IPAddress Out)[] own = [.. pairs.Where(pair => pair.Inside.AddressFamily == family.Family)];
            maps[$"{family.Keyword}_inward"] = NftablesTable.Elements(own.Select(pair => $"{pair.Out} : {pair.In}"));
            maps[$"{family.Keyword}_outward"] = NftablesTable.Elements(own.Select(pair => $"{pair.In} : {pair.Out}"));
        }

        return maps;
    }
}
