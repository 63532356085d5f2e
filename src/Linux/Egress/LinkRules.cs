using MeshNet.Linux.FirewallProbes;
using MeshNet.Protocol.Egress;

namespace MeshNet.Linux.Egress;

/// <summary>
/// The table on the host's end of one container's link, or of a routed network's. It undoes the
/// <see cref="Interlock"/>, and tags each packet that <see cref="EgressRules"/> must look at. A datagram in fragments
/// keeps the tag of its first one.
/// </summary>
internal static class LinkRules
{
    /// <summary>The link's index follows.</summary>
    public const string TablePrefix = "netdev meshnet_egress_";

    /// <summary>Unlike "ip ttl", this does not make every packet pass another test of its protocol.</summary>
    private const string Ttl = "@nh,64,8";

    public static string Body(FilteredLink filtered, EgressPlan plan, LinkSurroundings around) => filtered switch
    {
        { Link.IsIngress: true } => IngressBody(filtered.Link),
        { Senders.IsEmpty: false } => RoutedBody(filtered, plan, around),
        _ => GatewayBody(filtered, plan, around),
    };

    private static string Hook(ContainerLink link) =>
        $"type filter hook ingress device \"{link.Name}\" priority filter; policy accept;";

    private static string IngressBody(ContainerLink link) => $$"""
        chain link {
            {{Hook(link)}}
            meta pkttype set broadcast {{EgressTag.Set(EgressVerdict.RepliesOnly, link.Index)}}
        }

        """;

    /// <summary>Exit hosts and domain names apply only on a container's own links.</summary>
    private static string RoutedBody(FilteredLink filtered, EgressPlan plan, LinkSurroundings around)
    {
        IEnumerable<string> senders = filtered.Senders.Select((sender, number) =>
        {
            DestinationRules destinations = new(
                sender.Routes ?? [], plan.Site, route => VerdictOf(route, number), $"to_{number}");
            string lookups = $"{destinations.Lookup(TransitAddresses.V4)}\n{destinations.Lookup(TransitAddresses.V6)}";
            return $$"""
                chain internet_{{number}} {
                    {{EgressTag.Set(EgressVerdict.Internet, sender.CountedLink)}} accept
                }
                {{Tagging($"unlisted_{number}", VerdictForRest(sender.Routes, plan), sender.CountedLink)}}
                {{destinations.Chains}}
                chain sender_{{number}} {
                    {{Discovery(around)}}
                    meta pkttype != host drop
                    {{lookups}}
                    goto unlisted_{{number}}
                }

                """;
        });
        IEnumerable<string> jumps = filtered.Senders.Select((sender, number) => $"{sender.Mac} : goto sender_{number}");
        return $$"""
            {{LearnedAliases.Declaration}}
            {{string.Concat(senders)}}
            chain link {
                {{Hook(filtered.Link)}}
                ether daddr & 01:00:00:00:00:00 != 00:00:00:00:00:00 meta pkttype set multicast
                ether daddr ff:ff:ff:ff:ff:ff meta pkttype set broadcast
                ether daddr {{around.Mac}} meta pkttype set host
                ether saddr vmap { {{string.Join(", ", jumps)}} }
            }

            """;

        static string VerdictOf(EgressRoute route, int number) => route switch
        {
            { IsRefused: true } or { Exit: not null } => $"goto unlisted_{number}",
            { Rule.IsInternet: true } => $"goto internet_{number}",
            _ => "accept",
        };
    }

    private static string GatewayBody(FilteredLink filtered, EgressPlan plan, LinkSurroundings around)
    {
        ContainerLink link = filtered.Link;
        ImmutableArray<EgressRoute> routes = filtered.Routes ?? [];
        DestinationRules destinations = new(routes, plan.Site, VerdictOf);
        IPNetwork[] own = [.. around.Subnets, .. filtered.RoutedAddresses.Select(EgressRule.Only)];
        bool isStrict = !plan.Settings.IsDryRun;
        string[] fromOwn = isStrict ? [.. own.Where(IsIpv4).Select(subnet => $"ip saddr {subnet}")] : [""];
        string ipv4 = destinations.Lookup(TransitAddresses.V4);
        string ipv6 = destinations.Lookup(TransitAddresses.V6);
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
                {{EgressTag.SetExpiring(VerdictForRest(filtered.Routes, plan), link.Index)}}
            }
            {{destinations.Chains}}
            # The firewall check would blame the host's firewall for a refusal. It skips a silent container.
            chain probes {
                meta protocol != ip return
                th sport {{EgressProbe.DiscardPort}} drop
                udp dport {{EgressProbe.DiscardPort}} drop
            }
            chain other {
                {{Discovery(around)}}
                meta protocol != ip6 drop
                {{(link.HasNeighbours ? ToNeighbours(link, around, isIpv4: false) : "")}}
                {{(isStrict ? $"ip6 saddr != {{ {Ipv6Of(own)} }} drop" : "")}}
                {{ipv6}}
                goto unlisted
            }
            # With a forged source, a container could open a connection from a refused address, and then reply to it.
            chain link {
                {{Hook(link)}}
                {{(plan.Settings.IsDryRun ? "" : Interlock.Release)}} {{Ttl}} {{EgressProbe.TimeToLive}} jump probes
                {{(link.HasNeighbours ? ToNeighbours(link, around, isIpv4: true) : "")}}
                {{(ipv4.Length > 0 ? string.Concat(fromOwn.Select(source => $"{source} {ipv4}\n")) : "")}}
                meta protocol != ip goto other
                {{string.Concat(fromOwn.Select(source => $"{source} goto unlisted\n"))}}
                drop
            }

            """;
    }

    private static bool IsIpv4(IPNetwork subnet) => subnet.BaseAddress.AddressFamily == AddressFamily.InterNetwork;

    private static string Ipv6Of(IEnumerable<IPNetwork> all) => string.Join(", ", all.Where(one => !IsIpv4(one)));

    private static EgressVerdict VerdictForRest(ValueArray<EgressRoute>? routes, EgressPlan plan) =>
        routes is null && !plan.Settings.IsDryRun ? EgressVerdict.RepliesOnly : EgressVerdict.Unlisted;

    private static string Discovery(LinkSurroundings around) => $$"""
        meta protocol arp accept
        icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } ip6 daddr { ff02::/16, {{around.Ipv6Subnets}} } accept
        icmpv6 type { mld-listener-report, mld2-listener-report, nd-router-solicit } ip6 daddr ff02::/16 accept
        """;

    /// <summary>Rules that pass what is for the other containers of the link's bridge.</summary>
    private static string ToNeighbours(ContainerLink link, LinkSurroundings around, bool isIpv4)
    {
        string ip = isIpv4 ? "ip" : "ip6";
        string pass = $"{EgressTag.Set(EgressVerdict.Neighbours, link.Index)} accept";
        if (around.IsIsolated)
        {
            return $"meta protocol {ip} meta pkttype != host ether daddr != {around.Mac} {pass}";
        }

        IPNetwork[] subnets = [.. around.Subnets.Where(subnet => IsIpv4(subnet) == isIpv4)];
        string onLink = string.Join(", ", subnets);
        string groups = isIpv4 ? "224.0.0.0/4, 255.255.255.255" : "ff00::/8";
        IEnumerable<string> notToHost = around.Addresses.Where(own => own.IsIpv6 != isIpv4)
            .Select(own => $"{ip} daddr != {own.Address}");
        return subnets.Length == 0
            ? ""
            : $"{ip} saddr {{ {onLink} }} {ip} daddr {{ {onLink}, {groups} }} {string.Join(' ', notToHost)} {pass}";
    }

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
