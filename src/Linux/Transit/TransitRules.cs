using MeshNet.Linux.Firewall;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.Transit;

/// <summary>Sends the replies of a connection back to the host that forwarded it, whatever the client's address is.</summary>
public static class TransitRules
{
    public const string Table = "ip meshnet_transit";

    /// <summary>Both links, for nftables.</summary>
    public const string Links = $"\"{OverlayNames.TransitPrefix}*\"";

    private const string IsMarkedReply = "ct direction reply ct mark & 0xf8000000 == 0xf0000000";

    /// <summary>
    /// A conntrack zone for each peer keeps apart the flows of a client that arrives through two hosts from one port. A packet's mark lasts only until it is routed,
    /// because other programs give meanings to its bits.
    /// </summary>
    public static string Body(TransitPlan plan) => $$"""
        chain zones {
            type filter hook prerouting priority raw; policy accept;
            iifname {{Links}} ip daddr {{plan.Address}} ct original zone set ether saddr map { {{ByMac(plan, peer => (peer.Mark % ushort.MaxValue) + 1)}} }
        }
        chain prerouting {
            type filter hook prerouting priority mangle; policy accept;
            iifname {{Links}} ct direction original ct state new ct mark set ether saddr map { {{ByMac(plan, peer => peer.Mark)}} }
            {{IsMarkedReply}} meta mark set ct mark
        }
        chain output {
            type route hook output priority mangle; policy accept;
            {{IsMarkedReply}} meta mark set ct mark
        }
        # The host's own services are not offered here.
        chain input {
            type filter hook input priority filter; policy accept;
            ip daddr {{plan.Address}} ct state new drop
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
