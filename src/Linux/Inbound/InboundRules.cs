using MeshNet.Linux.Nftables;
using MeshNet.Linux.OverlayRules;
using MeshNet.Linux.Transit;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Linux.Inbound;

/// <summary>
/// The tables of one link of a container that accepts only some clients. They give the packets that it accepts an
/// <see cref="InboundTag"/>, and count the others (docs/internals/design/inbound.md).
/// </summary>
/// <param name="bridge">The index of the link's bridge, or else its own.</param>
internal sealed class InboundRules(GuardedLink guarded, int bridge, bool isDryRun)
{
    /// <summary>The link's index follows.</summary>
    public const string TablePrefix = "inet meshnet_inbound_";

    /// <inheritdoc cref="TablePrefix"/>
    public const string NeighboursPrefix = "bridge meshnet_inbound_";

    /// <summary>Nobody can have routed such a packet, as its hop limit shows.</summary>
    public const string IsDiscovery = "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } ip6 hoplimit 255";

    private const string IsError = "ct state related meta l4proto { icmp, ipv6-icmp }";

    private static readonly TransitAddresses[] s_families = [TransitAddresses.V4, TransitAddresses.V6];

    private readonly ValueArray<AllowRule> _rules = (guarded.Rules ?? OutsideRules.Closed).Rules;

    public string Body => $$"""
        {{CounterSets.Declare($"ip_{CounterSets.Refused}", "ipv4_addr")}}
        {{CounterSets.Declare($"ip6_{CounterSets.Refused}", "ipv6_addr")}}
        chain admit {
            meta priority set {{InboundTag.For(guarded.Link.Index)}} accept
        }
        chain count_refusal {
            ct state invalid return
            {{Lines(s_families.Select(Count))}}
        }
        # A proxy would try again, and succeed once the rules have changed.
        chain reject_now {
            {{(isDryRun ? "" : "meta l4proto tcp reject with tcp reset\nreject")}}
        }
        chain proxied {
            ip dscp {{IngressMark.Admitted}} goto admit
            jump count_refusal
            goto reject_now
        }
        {{Forwarded}}
        {{FromHost}}
        {{AtPublishedPorts}}
        chain replies {
            type filter hook postrouting priority filter; policy accept;
            oif != {{bridge}} accept
            ct direction reply meta priority set {{InboundTag.ForAny}} accept
            {{IsError}} meta priority set {{InboundTag.ForAny}} accept
            {{IsDiscovery}} meta priority set {{InboundTag.ForAny}}
        }

        """;

    /// <summary>Admits the other containers of one of Docker's own bridges.</summary>
    public string NeighboursBody => $$"""
        chain forward {
            type filter hook forward priority filter; policy accept;
            oif {{guarded.Link.Index}} meta priority set {{InboundTag.ForAny}}
        }

        """;

    /// <summary>A client that another host hides has that host's transit address.</summary>
    private string Forwarded => $$"""
        chain client {
            meta priority {{InboundTag.ForAny}} accept
            ct direction reply accept
            {{IsError}} accept
            {{Lines(_rules.Where(rule => rule.From.Length == 0).Select(rule => $"{Match(rule)} goto admit"))}}
            iifname {{TransitRules.Links}} ip saddr {{TransitAddresses.V4.Hosts}} goto proxied
            {{Lines(_rules.Where(rule => rule.From.Length > 0).Select(rule => $"{Match(rule)} goto admit"))}}
            goto count_refusal
        }
        chain forward {
            type filter hook forward priority {{HookPriority.InboundRules}}; policy accept;
            {{ToContainer("goto client")}}
        }
        """;

    /// <summary>
    /// docker-proxy connects as any program of the host does. So a connection must have begun while its ports were
    /// guarded, which a label records. MeshNet's own proxy has the highest TTL.
    /// </summary>
    private string FromHost => $$"""
        chain from_host {
            ct direction reply accept
            meta l4proto != { tcp, udp, sctp } goto admit
            ip saddr {{TransitAddresses.V4.Prober}} goto admit
            ip ttl {{IngressMark.Ttl}} goto proxied
            ct status dnat goto admit
            ct label {{IngressMark.HostLabel}} goto admit
            ct state invalid accept
            ct status confirmed goto reject_now
            {{(guarded.Published is null ? "goto reject_now" : $"ct label set {IngressMark.HostLabel} goto admit")}}
        }
        chain output {
            type filter hook output priority {{HookPriority.InboundRules}}; policy accept;
            {{ToContainer("goto from_host")}}
        }
        """;

    /// <summary>The ports that admit the same clients share a chain, as those of a range usually do.</summary>
    private string AtPublishedPorts
    {
        get
        {
            IGrouping<ValueArray<AllowRule>, PublishedPort>[] groups =
                [.. (guarded.Published ?? []).GroupBy(SendersAt)];
            IEnumerable<string> chains = groups.Select((group, number) => $$"""
                chain senders_{{number}} {
                    {{Lines(group.Key.Select(sender => $"{Match(sender)} accept"))}}
                }
                chain published_{{number}} {
                    jump senders_{{number}}
                    jump count_refusal
                    {{(isDryRun ? "" : "drop")}}
                }
                """);
            IEnumerable<string> jumps = groups.SelectMany((group, number) =>
                ToPorts(group).Select(match => $"{match} iif != \"lo\" goto published_{number}"));
            return groups.Length == 0 ? "" : $$"""
                {{Lines(chains)}}
                chain input {
                    type filter hook input priority filter; policy accept;
                    {{Lines(jumps)}}
                }
                {{(guarded.Link.HasNeighbours && !isDryRun ? AfterDockersDnat(groups) : "")}}
                """;
        }
    }

    private static string Match(AllowRule rule) => OutsiderRules.Match(rule);

    private static string Lines(IEnumerable<string> lines) => string.Join('\n', lines);

    private static string Count(TransitAddresses family) =>
        CounterSets.Rules("update", $"{family.Keyword}_{CounterSets.Refused}", $"{family.Keyword} saddr");

    private static string To(IPAddress address) => $"{TransitAddresses.For(address).Keyword} daddr {address}";

    private static IEnumerable<string> ToPorts(IEnumerable<PublishedPort> ports) =>
        from port in ports
        group port.HostPort by (port.Protocol, Address: port.IsOnAll ? null : port.HostAddress) into same
        let place = same.Key.Address is { } address ? To(address) : ""
        select $"{place} {same.Key.Protocol} dport {{ {string.Join(", ", same.Distinct())} }}";

    private static IEnumerable<string> ToOriginalPorts(IEnumerable<PublishedPort> ports) =>
        from port in ports
        group port.HostPort by (port.Protocol, Address: port.IsOnAll ? null : port.HostAddress) into same
        let place = same.Key.Address is { } address ? $"ct original {To(address)}" : ""
        let numbers = string.Join(", ", same.Distinct())
        select $"{place} meta l4proto {same.Key.Protocol} ct original proto-dst {{ {numbers} }}";

    /// <summary>
    /// Docker restarts a container of its own bridge also while the daemon is down, with a link that has no rules.
    /// This table outlives the former link, and keeps the host's ports closed to others until the daemon is back.
    /// </summary>
    private string AfterDockersDnat(IEnumerable<IEnumerable<PublishedPort>> groups)
    {
        IEnumerable<string> rules = groups.SelectMany((group, number) =>
            ToOriginalPorts(group).Select(match => $"{match} jump senders_{number}\n{match} drop"));
        return $$"""
            chain translated {
                {{Lines(rules)}}
            }
            chain restarted {
                type filter hook forward priority {{HookPriority.InboundPorts}}; policy accept;
                ct state related accept
                oif {{bridge}} iif != {{bridge}} ct status dnat ct direction original goto translated
            }
            """;
    }

    private string ToContainer(string verdict) => Lines(guarded.Addresses.Select(own => $"{To(own)} {verdict}"));

    private ValueArray<AllowRule> SendersAt(PublishedPort port) =>
    [
        .. from rule in _rules.Items
           where OutsideRules.HasPort(rule, port.Protocol, port.ContainerPort)
           select new AllowRule(rule.From, "", 0),
    ];
}
