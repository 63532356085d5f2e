using MeshNet.Linux.Firewall;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.Transit;

/// <summary>Sends the replies of a connection back to the host that forwarded it, whatever the client's address is.</summary>
public static class TransitRules
{
    public const string Table = "ip meshnet_transit";

    /// <summary>It exists only while this host forwards IPv6.</summary>
    public const string Ipv6Table = "ip6 meshnet_transit";

    /// <summary>Both links, for nftables.</summary>
    public const string Links = $"\"{OverlayNames.TransitPrefix}*\"";

    private const string IsMarkedReply = "ct direction reply ct mark & 0xf8000000 == 0xf0000000";

    public static string Body(TransitPlan plan) => Body(plan, $"ip daddr {plan.Address}");

    /// <summary>
    /// IPv6 has no rp_filter to loosen. Firewalls such as firewalld check the reverse path themselves, with the packet's mark: so a client's packets carry their
    /// peer's mark past those rules, and lose it before they are routed.
    /// </summary>
    public static string Ipv6Body(TransitPlan plan) => Body(plan, $"ip6 daddr {TransitPlan.Ipv6Of(plan.Address)}") + $$"""
        chain before_firewall {
            type filter hook prerouting priority -149; policy accept;
            iifname {{Links}} ct direction original ip6 daddr {{TransitPlan.Ipv6Of(plan.Address)}} meta mark set ct mark
        }
        chain after_firewall {
            type filter hook prerouting priority 300; policy accept;
            iifname {{Links}} ct direction original meta mark & 0xf8000000 == 0xf0000000 meta mark set 0
        }

        """;

    /// <summary>
    /// A conntrack zone for each peer keeps apart the flows of a client that arrives through two hosts from one port. A packet's mark lasts only until it is routed,
    /// because other programs give meanings to its bits.
    /// </summary>
    /// <param name="toThisHost">Matches its address on the links.</param>
    private static string Body(TransitPlan plan, string toThisHost) => $$"""
        chain zones {
            type filter hook prerouting priority raw; policy accept;
            iifname {{Links}} {{toThisHost}} ct original zone set ether saddr map { {{ByMac(plan, peer => (peer.Mark % ushort.MaxValue) + 1)}} }
        }
        chain prerouting {
            type filter hook prerouting priority mangle; policy accept;
            iifname {{Links}} ct direction original ct state new ct mark set ether saddr map { {{ByMac(plan, peer => peer.Mark)}} }
        }
        # After any firewall's reverse path check, which a reply would fail with this mark.
        chain replies {
            type filter hook prerouting priority 300; policy accept;
            {{IsMarkedReply}} meta mark set ct mark
        }
        chain output {
            type route hook output priority mangle; policy accept;
            {{IsMarkedReply}} meta mark set ct mark
        }
        # The host's own services are not offered here.
        chain input {
            type filter hook input priority filter; policy accept;
            {{toThisHost}} ct state new drop
        }
        chain forward {
            type filter hook forward priority raw; policy accept;
            {{IsMarkedReply}} meta mark set 0
            iifname {{Links}} tcp flags & (syn | rst) == syn tcp option maxseg size set rt mtu
            oifname {{Links}} tcp flags & (syn | rst) == syn tcp option maxseg size set rt mtu
        }
        # The VXLAN packet inherits the mark. This one lets a packet of a local socket pass the guard of the VXLAN port.
        chain postrouting {
            type filter hook postrouting priority 300; policy accept;
            oifname {{Links}} meta mark set {{ExposeMark.Value}}
        }

        """;

    private static string ByMac(TransitPlan plan, Func<TransitPeer, uint> value) =>
        string.Join(", ", plan.Peers.Select(peer => string.Create(CultureInfo.InvariantCulture, $"{TransitPlan.MacOf(peer.Address)} : {value(peer)}")));
}
