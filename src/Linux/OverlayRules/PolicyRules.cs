using MeshNet.Linux.Host;
using MeshNet.Linux.Names;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.OverlayRules;

/// <summary>
/// The nftables rules that enforce network policy between an overlay's bridge and its containers: what is not allowed is counted and dropped. Many kernels lack
/// bridge conntrack, so TCP is filtered by its SYN, and a dynamic set tracks outgoing UDP and SCTP flows. Senders are matched by MAC, which covers IPv4 and
/// IPv6.
/// </summary>
internal static class PolicyRules
{
    private const string AskedKey = "iifname . ether daddr . meta l4proto . th dport . th sport";

    public const string Table = $"bridge {OverlayNames.PolicyTable}";

    /// <summary>The set of the bridge ports of containers with a policy.</summary>
    public const string Closed = "closed";

    /// <summary>The dynamic set of outgoing flows.</summary>
    public const string Asked = "asked";

    private const string Watched = "watched";
    private const string Unrestricted = "unrestricted";
    private const string Peers = "peers";
    private const string Callers = "callers";
    private const string Listeners = "doors";

    /// <param name="verdict">The verdict for a packet that is not allowed: "drop", or "accept" in a dry run.</param>
    public static string Body(string verdict) => $$"""
        set {{Closed}} {
            type ifname
        }
        set {{Watched}} {
            type ifname
        }
        set {{Unrestricted}} {
            type ifname
        }
        set {{Peers}} {
            typeof oifname . ether saddr
        }
        {{string.Concat(PortBlocks.Sizes.Select(PortSets))}}
        # Outgoing UDP and SCTP flows, so that their replies are accepted.
        set {{Asked}} {
            typeof {{AskedKey}}
            size 65535
            flags dynamic,timeout
            timeout 3m
        }
        {{Counting("refuse", CounterSets.Refused, CounterSets.Pinged, verdict)}}
        {{Counting("watch", CounterSets.Seen, $"pings_{CounterSets.Seen}", "accept")}}
        chain admit {
            oifname @{{Watched}} goto watch
            accept
        }
        chain door {
            ether type arp accept
            meta l4proto tcp tcp flags & (syn | ack) != syn accept
            icmp type != echo-request accept
            icmpv6 type != echo-request accept
            # Later fragments have no ports, and are useless without the first, which is checked.
            ip frag-off & 0x1fff != 0 accept
            frag frag-off != 0 accept
            oifname . ether saddr . meta l4proto . th sport . th dport @{{Asked}} accept
            oifname . ether saddr @{{Peers}} goto admit
            meta mark {{FirewallMark.AdmittedOutsider}} goto admit
            {{string.Concat(PortBlocks.Sizes.Select(PortLookups))}}
            oifname @{{Unrestricted}} goto admit
            goto refuse
        }
        chain forward {
            type filter hook forward priority filter; policy accept;
            iifname @{{Closed}} meta l4proto udp update @{{Asked}} { {{AskedKey}} }
            iifname @{{Closed}} meta l4proto sctp update @{{Asked}} { {{AskedKey}} }
            oifname @{{Closed}} goto door
        }

        """;

    /// <summary>The elements, by set, that enforce the policies of these endpoints.</summary>
    public static Dictionary<string, ImmutableSortedSet<string>> Elements(IEnumerable<OverlayLink> endpoints)
    {
        ILookup<string, string> elements = endpoints.Where(endpoint => endpoint.AllowEntries is not null)
            .SelectMany(ElementsOf)
            .ToLookup(one => one.Set, one => one.Element);
        return PortBlocks.Sizes.SelectMany(size => new[] { SetOf(Callers, size), SetOf(Listeners, size) })
            .Concat([Closed, Peers, Watched, Unrestricted])
            .ToDictionary(set => set, set => NftablesTable.Elements(elements[set]));
    }

    private static IEnumerable<(string Set, string Element)> ElementsOf(OverlayLink endpoint)
    {
        yield return (Closed, endpoint.Name);
        if (endpoint.IsWatched)
        {
            yield return (Watched, endpoint.Name);
        }

        foreach (AllowEntry entry in (endpoint.AllowEntries ?? []).Where(entry => entry.Source is null))
        {
            if (entry.Protocol.Length == 0)
            {
                yield return entry.From == MacAddress.Zero
                    ? (Unrestricted, endpoint.Name)
                    : (Peers, $"{endpoint.Name} . {entry.From}");
                continue;
            }

            foreach ((int start, int size) in PortBlocks.Of(entry.Ports))
            {
                yield return entry.From == MacAddress.Zero
                    ? (SetOf(Listeners, size), $"{endpoint.Name} . {entry.Protocol} . {start}")
                    : (SetOf(Callers, size), $"{endpoint.Name} . {entry.From} . {entry.Protocol} . {start}");
            }
        }
    }

    private static string Counting(string chain, string ports, string pings, string verdict) => $$"""
        {{CounterSet(ports, "oifname . ether saddr . meta l4proto . th dport")}}
        {{CounterSet(pings, "oifname . ether saddr")}}
        chain {{chain}} {
            {{ProbeTtl.Rules(verdict)}}
            meta l4proto tcp update @{{ports}} { oifname . ether saddr . meta l4proto . th dport }
            meta l4proto udp update @{{ports}} { oifname . ether saddr . meta l4proto . th dport }
            meta l4proto sctp update @{{ports}} { oifname . ether saddr . meta l4proto . th dport }
            icmp type echo-request update @{{pings}} { oifname . ether saddr }
            icmpv6 type echo-request update @{{pings}} { oifname . ether saddr }
            {{verdict}}
        }
        """;

    private static string CounterSet(string name, string key) => $$"""
        set {{name}} {
            typeof {{key}}
            size {{CounterSets.ElementsMax}}
            flags dynamic,timeout
            counter
            timeout 1d
        }
        """;

    private static string SetOf(string kind, int blockSize) => blockSize == 1 ? kind : $"{kind}_{blockSize}";

    private static string PortSets(int size) => $$"""
        set {{SetOf(Callers, size)}} {
            typeof oifname . ether saddr . meta l4proto . th dport
        }
        set {{SetOf(Listeners, size)}} {
            typeof oifname . meta l4proto . th dport
        }

        """;

    private static string PortLookups(int size) => $"""
        oifname . ether saddr . meta l4proto . {PortBlocks.Key(size)} @{SetOf(Callers, size)} goto admit
        oifname . meta l4proto . {PortBlocks.Key(size)} @{SetOf(Listeners, size)} goto admit

        """;
}
