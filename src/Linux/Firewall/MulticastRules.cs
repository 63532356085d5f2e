using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.Firewall;

/// <summary>
/// The nftables rules before the VXLAN device on a multicast network. Each packet costs a copy per host, so only groups with remote listeners are sent, at a
/// limited rate. The mesh distributes group membership, so IGMP and MLD stay local.
/// </summary>
internal static class MulticastRules
{
    public const string Table = $"bridge {OverlayNames.MulticastTable}";
    public const string Limited = "limited";
    public const string Groups = "groups";

    /// <summary>Link-local groups, 224.0.0.x and ff02::…, are flooded without a join (RFC 4541).</summary>
    public const string Body = $$"""
        set {{Groups}} {
            type ether_addr
        }
        chain copied {
            limit rate over 10000/second burst 2000 packets counter name {{Limited}} drop
            accept
        }
        chain elsewhere {
            ether daddr & 01:00:00:00:00:00 == 00:00:00:00:00:00 accept
            ip protocol igmp drop
            icmpv6 type mld-listener-query drop
            icmpv6 type mld-listener-report drop
            icmpv6 type mld-listener-done drop
            icmpv6 type mld2-listener-report drop
            ether daddr ff:ff:ff:ff:ff:ff goto copied
            ip daddr 224.0.0.0/24 goto copied
            ip6 daddr ff02::/16 goto copied
            ether daddr @{{Groups}} goto copied
            drop
        }
        chain forward {
            type filter hook forward priority filter; policy accept;
            oifname "{{OverlayNames.Vxlan}}" goto elsewhere
        }
        chain output {
            type filter hook output priority filter; policy accept;
            oifname "{{OverlayNames.Vxlan}}" goto elsewhere
        }

        """;
}
