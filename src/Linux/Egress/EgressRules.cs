using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Linux.Egress;

/// <summary>The host's rules that act on an <see cref="EgressTag"/>, once conntrack has told replies apart.</summary>
internal static class EgressRules
{
    public const string Table = "inet meshnet_egress";

    /// <summary>An empty set, by which a transaction can require that the set's table exists.</summary>
    public const string Anchor = "anchor";

    public const string AnchorSet = $"set {Anchor} {{\ntype mark\n}}";

    public const string Reject = """
        meta l4proto tcp reject with tcp reset
        reject
        """;

    /// <summary>With these, a flush of one family leaves a table that has <see cref="Guard"/>.</summary>
    public static readonly ImmutableArray<string> GuardTables = ["ip meshnet_egress", "ip6 meshnet_egress"];

    /// <summary>A packet that may reach this host has lost its tag, unless the table that decides is missing.</summary>
    public static string Guard => $$"""
        chain input {
            type filter hook input priority filter; policy accept;
            {{EgressTag.IsAny}} drop
        }

        """;

    public static string Body(bool isDryRun) => $$"""
        {{Refusals("ip", "ipv4_addr")}}
        {{Refusals("ip6", "ipv6_addr")}}
        {{AnchorSet}}
        chain pass {
            {{EgressTag.Restore("ip ttl")}}
            {{EgressTag.Restore("ip6 hoplimit")}}
            meta priority set 0 accept
        }
        chain count_refusal {
            {{Count("ip")}}
            {{Count("ip6")}}
        }
        chain refuse {
            ct state != invalid jump count_refusal
            {{(isDryRun ? $"{EgressTag.Is(EgressVerdict.Unlisted)} goto pass" : "")}}
            {{(isDryRun ? $"{EgressTag.Is(EgressVerdict.Internet)} goto pass" : "")}}
            ct state invalid drop
            {{Reject}}
        }
        chain internet {
            fib daddr type local goto refuse
            meta priority set 0 accept
        }
        chain new_link {
            iifname != { "{{EngineGateway.NetworkName}}", "{{GatewayLinks.Bridge}}" } goto pass
            drop
        }
        chain tagged {
            {{EgressTag.Is(EgressVerdict.Internet)}} ct state established meta priority set 0 accept
            {{EgressTag.Is(EgressVerdict.Neighbours)}} accept
            {{EgressTag.Is(EgressVerdict.Exit)}} ct direction original accept
            {{EgressTag.Is(EgressVerdict.Internet)}} goto internet
            {{EgressTag.Is(EgressVerdict.NewLink)}} goto new_link
            ct direction reply goto pass
            {{EgressTag.Is(EgressVerdict.RepliesOnly)}} drop
            # A listed peer must learn the MTU of a single-interface network.
            ct state related icmp type destination-unreachable icmp code frag-needed goto pass
            ct state related icmpv6 type packet-too-big goto pass
            goto refuse
        }
        chain prerouting {
            type filter hook prerouting priority {{HookPriority.EgressList}}; policy accept;
            {{EgressTag.IsAny}} goto tagged
        }
        # Without the rules of exit hosts, their packets must not leave locally.
        chain unsent {
            type filter hook prerouting priority {{HookPriority.ExitGuard}}; policy accept;
            {{EgressTag.Is(EgressVerdict.Exit)}} drop
        }
        {{Guard}}
        """;

    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static ImmutableArray<EgressCount> TakeRefusals(NetworkNamespace host, ImmutableArray<int> links) =>
        CounterSets.Take(host, Table, one => one.Key.Length is 16 or 28 ? Decode(one, links) : null);

    private static EgressCount? Decode(CountedElement one, ImmutableArray<int> links)
    {
        int link = links.FirstOrDefault(index => (index & EgressTag.NumberMask) == BitConverter.ToInt32(one.Key));
        EgressCount count = new(ConnectionOutcome.Refused, new(one.Key.AsSpan(4..^8)), one.What, one.Packets, one.Age);
        return link == 0 ? null : count with { LinkIndex = link };
    }

    private static string Refusals(string ip, string type) =>
        CounterSets.Declare($"{ip}_{CounterSets.Refused}", $"classid . {type}");

    private static string Count(string ip) =>
        CounterSets.Rules("update", $"{ip}_{CounterSets.Refused}", $"{EgressTag.Number} . {ip} daddr");
}
