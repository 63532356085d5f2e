using MeshNet.Linux.FirewallProbes;
using MeshNet.Protocol.Egress;

namespace MeshNet.Linux.Egress;

/// <summary>
/// The table on the host's end of one container's link. It undoes the <see cref="Interlock"/>, and tags each packet
/// that <see cref="EgressRules"/> must look at. A datagram in fragments keeps the tag of its first one.
/// </summary>
internal static class LinkRules
{
    /// <summary>The link's index follows.</summary>
    public const string TablePrefix = "netdev meshnet_egress_";

    /// <summary>Unlike "ip ttl", this does not make every packet pass another test of its protocol.</summary>
    private const string Ttl = "@nh,64,8";

    /// <param name="sources">The subnets of the link's bridge.</param>
    public static string Body(FilteredLink filtered, EgressPlan plan, IEnumerable<IPNetwork> sources) =>
        filtered.Link.IsIngress ? IngressBody(filtered.Link) : GatewayBody(filtered, plan, sources);

    private static string Hook(ContainerLink link) =>
        $"type filter hook ingress device \"{link.Name}\" priority filter; policy accept;";

    private static string IngressBody(ContainerLink link) => $$"""
        chain link {
            {{Hook(link)}}
            meta pkttype set broadcast {{EgressTag.Set(EgressVerdict.RepliesOnly, link.Index)}}
        }

        """;

    private static string GatewayBody(FilteredLink filtered, EgressPlan plan, IEnumerable<IPNetwork> sources)
    {
        ContainerLink link = filtered.Link;
        ImmutableArray<EgressRoute> routes = filtered.Routes ?? [];
        DestinationRules destinations = new(routes, plan.Site, VerdictOf);
        IPNetwork[] own = [.. sources];
        bool isStrict = !plan.Settings.IsDryRun && !filtered.IsRouted;
        string[] fromOwn = isStrict ? [.. own.Where(IsIpv4).Select(subnet => $"ip saddr {subnet}")] : [""];
        string ipv4 = destinations.Lookup(TransitAddresses.V4);
        string ipv6 = destinations.Lookup(TransitAddresses.V6);
        string onLink = OnLinkIpv6(own);
        bool isUnknown = filtered.Routes is null && !plan.Settings.IsDryRun;
        IEnumerable<TransitPeer> exits = routes.Select(one => one.Exit).OfType<ExitHost>().Select(one => one.Peer);
        return $$"""
            chain internet {
                {{EgressTag.Set(EgressVerdict.Internet, link.Index)}} accept
            }
            {{string.Concat(exits.DistinctBy(peer => peer.Zone).Select(ToExit))}}
            {{Tagging("unserved", EgressVerdict.Unserved, link.Index)}}
            {{NameSets.Declarations(filtered)}}
            # Names come after all addresses, so that no lookup takes traffic away from an exit host.
            chain unlisted {
                {{NameSets.Lookups(filtered, "goto internet")}}
                {{EgressTag.SetExpiring(isUnknown ? EgressVerdict.RepliesOnly : EgressVerdict.Unlisted, link.Index)}}
            }
            {{destinations.Chains}}
            # The firewall check would blame the host's firewall for a refusal. It skips a silent container.
            chain probes {
                meta protocol != ip return
                th sport {{EgressProbe.DiscardPort}} drop
                udp dport {{EgressProbe.DiscardPort}} drop
            }
            chain other {
                meta protocol arp accept
                meta protocol != ip6 drop
                icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } ip6 daddr { ff02::/16, {{onLink}} } accept
                icmpv6 type { mld-listener-report, mld2-listener-report, nd-router-solicit } ip6 daddr ff02::/16 accept
                {{(isStrict ? $"ip6 saddr != {{ {onLink} }} drop" : "")}}
                {{ipv6}}
                goto unlisted
            }
            # With a forged source, a container could open a connection from a refused address, and then reply to it.
            chain link {
                {{Hook(link)}}
                {{(plan.Settings.IsDryRun ? "" : Interlock.Release)}} {{Ttl}} {{EgressProbe.TimeToLive}} jump probes
                {{(ipv4.Length > 0 ? string.Concat(fromOwn.Select(source => $"{source} {ipv4}\n")) : "")}}
                meta protocol != ip goto other
                {{string.Concat(fromOwn.Select(source => $"{source} goto unlisted\n"))}}
                drop
            }

            """;
    }

    private static bool IsIpv4(IPNetwork subnet) => subnet.BaseAddress.AddressFamily == AddressFamily.InterNetwork;

    private static string OnLinkIpv6(IPNetwork[] subnets) => string.Join(", ", subnets
        .Where(subnet => !IsIpv4(subnet) && !subnet.BaseAddress.IsIPv6LinkLocal)
        .Select(subnet => $"{subnet}")
        .Append("fe80::/10"));

    private static string Tagging(string chain, EgressVerdict verdict, int number) =>
        $"chain {chain} {{\n{EgressTag.SetExpiring(verdict, number)}\n}}\n";

    /// <summary>
    /// The kernel's "fragmentation needed" would quote the next hop instead of the destination, so a datagram loses its
    /// DF bit. Recent kernels let nftables write that field only in the ingress hook.
    /// </summary>
    private static string ToExit(TransitPeer peer) => $$"""
        chain exit_{{peer.Zone}} {
            {{(ExitRules.Fragments(peer) ? "" : "ip protocol != tcp ip frag-off set ip frag-off & 0xbfff")}}
            {{EgressTag.SetExpiring(EgressVerdict.Exit, peer.Zone)}}
        }

        """;

    private static string VerdictOf(EgressRoute route) => route switch
    {
        { IsRefused: true } => "goto unserved",
        { Exit: { } exit } => $"goto exit_{exit.Peer.Zone}",
        { Rule.IsInternet: true } => "goto internet",
        _ => "accept",
    };
}
