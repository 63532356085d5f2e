using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.Firewall;

/// <summary>
/// The nftables rules that enforce network policy between an overlay's bridge and its containers: what is not allowed is counted and dropped. Many kernels lack
/// bridge conntrack, so TCP is filtered by its SYN, and a dynamic set tracks outgoing UDP and SCTP flows. Senders are matched by MAC, which covers IPv4 and
/// IPv6.
/// </summary>
internal static class PolicyRules
{
    public const string Table = $"bridge {OverlayNames.PolicyTable}";

    /// <summary>The set of the bridge ports of containers with a policy.</summary>
    public const string Closed = "closed";

    private const string Peers = "peers";
    private const string Callers = "callers";
    private const string Listeners = "doors";

    /// <param name="verdict">The verdict for a packet that is not allowed: "drop", or "accept" in a dry run.</param>
    public static string Body(string verdict) => $$"""
        set {{Closed}} {
            type ifname
        }
        set {{Peers}} {
            typeof oifname . ether saddr
        }
        set {{Callers}} {
            typeof oifname . ether saddr . meta l4proto . th dport
        }
        set {{Listeners}} {
            typeof oifname . meta l4proto . th dport
        }
        # Outgoing UDP and SCTP flows, so that their replies are accepted.
        set asked {
            typeof iifname . ether daddr . meta l4proto . th dport . th sport
            size 65535
            flags dynamic,timeout
            timeout 3m
        }
        set refused {
            typeof oifname . ether saddr . meta l4proto . th dport
            size 1024
            flags dynamic,timeout
            counter
            timeout 1h
        }
        set pinged {
            typeof oifname . ether saddr
            size 1024
            flags dynamic,timeout
            counter
            timeout 1h
        }
        chain refuse {
            meta l4proto tcp update @refused { oifname . ether saddr . meta l4proto . th dport }
            meta l4proto udp update @refused { oifname . ether saddr . meta l4proto . th dport }
            meta l4proto sctp update @refused { oifname . ether saddr . meta l4proto . th dport }
            icmp type echo-request update @pinged { oifname . ether saddr }
            icmpv6 type echo-request update @pinged { oifname . ether saddr }
            {{verdict}}
        }
        chain door {
            ether type arp accept
            meta l4proto tcp tcp flags & (syn | ack) != syn accept
            icmp type != echo-request accept
            icmpv6 type != echo-request accept
            # Later fragments have no ports, and are useless without the first, which is checked.
            ip frag-off & 0x1fff != 0 accept
            frag frag-off != 0 accept
            oifname . ether saddr @{{Peers}} accept
            oifname . ether saddr . meta l4proto . th dport @{{Callers}} accept
            oifname . meta l4proto . th dport @{{Listeners}} accept
            oifname . ether saddr . meta l4proto . th sport . th dport @asked accept
            goto refuse
        }
        chain forward {
            type filter hook forward priority filter; policy accept;
            iifname @{{Closed}} meta l4proto udp update @asked { iifname . ether daddr . meta l4proto . th dport . th sport }
            iifname @{{Closed}} meta l4proto sctp update @asked { iifname . ether daddr . meta l4proto . th dport . th sport }
            oifname @{{Closed}} goto door
        }

        """;

    /// <summary>The elements, by set, that enforce the policies of these endpoints.</summary>
    public static Dictionary<string, ImmutableSortedSet<string>> Elements(IEnumerable<OverlayLink> endpoints)
    {
        ImmutableArray<(string Port, AllowEntry AllowEntry)> admitted =
            [.. endpoints.SelectMany(endpoint => endpoint.AllowEntries ?? [], (endpoint, allowEntry) => (endpoint.Name, allowEntry))];
        return new()
        {
            [Closed] = NftablesTable.Elements(endpoints.Where(endpoint => endpoint.AllowEntries is not null).Select(endpoint => endpoint.Name)),
            [Peers] = NftablesTable.Elements(admitted.Where(one => one.AllowEntry.Protocol.Length == 0).Select(one => $"{one.Port} . {one.AllowEntry.From}")),
            [Callers] = NftablesTable.Elements(admitted.Where(one => one.AllowEntry.Protocol.Length > 0 && one.AllowEntry.From != MacAddress.Zero)
                .Select(one => $"{one.Port} . {one.AllowEntry.From} . {Service(one.AllowEntry)}")),
            [Listeners] = NftablesTable.Elements(admitted.Where(one => one.AllowEntry.Protocol.Length > 0 && one.AllowEntry.From == MacAddress.Zero)
                .Select(one => $"{one.Port} . {Service(one.AllowEntry)}")),
        };
    }

    private static string Service(AllowEntry allowEntry) => string.Create(CultureInfo.InvariantCulture, $"{allowEntry.Protocol} . {allowEntry.Port}");
}
