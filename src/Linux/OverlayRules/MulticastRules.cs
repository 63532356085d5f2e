using MeshNet.Linux.Names;

namespace MeshNet.Linux.OverlayRules;

/// <summary>
/// The nftables rules before the VXLAN device on a multicast network. Each packet costs a copy per host, so only groups with remote listeners are sent, at a
/// limited rate. The mesh distributes group membership, so IGMP and MLD stay local.
/// </summary>
internal static class MulticastRules
{
    public const string Table = $"bridge {OverlayNames.MulticastTable}";
    public const string Limited = "limited";
    public const string Groups = "groups";

    /// <summary>The groups with listeners on tunnelled hosts.</summary>
    public const string TunnelGroups = Groups + Tunnel;

    private const string Tunnel = "_tunnel";

    public static readonly string Body = $$"""
        {{Port("")}}
        {{Port(Tunnel)}}
        # Snooping learns a new container's solicited-node group only after a delay, so these are sent to every port.
        chain solicitations {
            type filter hook prerouting priority filter; policy accept;
            ip6 daddr ff02::1:ff00:0/104 ether daddr set ff:ff:ff:ff:ff:ff
        }
        chain forward {
            type filter hook forward priority filter; policy accept;
            oifname "{{OverlayNames.Vxlan}}" goto elsewhere
            oifname "{{OverlayNames.TunnelVxlan}}" goto elsewhere{{Tunnel}}
        }
        chain output {
            type filter hook output priority filter; policy accept;
            oifname "{{OverlayNames.Vxlan}}" goto elsewhere
            oifname "{{OverlayNames.TunnelVxlan}}" goto elsewhere{{Tunnel}}
        }

        """;

    /// <summary>The groups and the limit of one VXLAN device. Link-local groups, 224.0.0.x and ff02::…, are flooded without a join (RFC 4541).</summary>
    private static string Port(string suffix) => $$"""
        set {{Groups}}{{suffix}} {
            type ether_addr
        }
        chain copied{{suffix}} {
            limit rate over 10000/second burst 2000 packets counter name {{Limited}} drop
            accept
        }
        chain elsewhere{{suffix}} {
            ether daddr & 01:00:00:00:00:00 == 00:00:00:00:00:00 accept
            ip protocol igmp drop
            icmpv6 type mld-listener-query drop
            icmpv6 type mld-listener-report drop
            icmpv6 type mld-listener-done drop
            icmpv6 type mld2-listener-report drop
            ether daddr ff:ff:ff:ff:ff:ff goto copied{{suffix}}
            ip daddr 224.0.0.0/24 goto copied{{suffix}}
            ip6 daddr ff02::/16 goto copied{{suffix}}
            ether daddr @{{Groups}}{{suffix}} goto copied{{suffix}}
            drop
        }
        """;
}
