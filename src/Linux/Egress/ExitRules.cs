using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Transit;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Linux.Egress;

/// <summary>
/// Carries connections over the transit links to an exit host, which masquerades them. As in
/// <see cref="TransitRules"/>, a packet's destination is replaced just for the route lookup, so no VPN can divert it.
/// </summary>
internal static class ExitRules
{
    public const string Chain = "meshnet_exit";

    public const string Table = $"ip {Chain}";

    /// <summary>The rule for Docker's FORWARD chain, exactly as <c>iptables -S</c> prints it.</summary>
    public const string Accept = $"-m connmark --mark {FirewallMark.ServedByExit} -j ACCEPT";

    private const string IsServed = $"ct mark {FirewallMark.ServedByExit}";

    private const string Ends = "ip saddr . ip daddr";
    private const string IsFirstPacket = "ct status & confirmed == 0";

    /// <summary>A packet that was counted more recently may still be on its way through this host.</summary>
    private static readonly TimeSpan s_forwardingTime = TimeSpan.FromMilliseconds(500);

    public static string Body(TransitPlan transit, EgressList offer, EgressSite site) =>
        Sending(transit) + (offer.Rules.IsEmpty ? "" : Serving(transit, offer, site));

    /// <summary>Takes what this exit host has refused, and what it accepted but did not send on.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static ImmutableArray<EgressCount> TakeRefusals(NetworkNamespace host) =>
        CounterSets.Take(host, Table, one => one switch
        {
            { Key.Length: not 16 } => null,
            { Set: CounterSets.Refused } => Decode(one, ConnectionOutcome.Refused),
            _ => one.Age > s_forwardingTime ? Decode(one, ConnectionOutcome.Dropped) : null,
        });

    private static EgressCount Decode(CountedElement one, ConnectionOutcome outcome) =>
        new(outcome, new(one.Key.AsSpan(4..8)), one.What, one.Packets, one.Age) { Source = new(one.Key.AsSpan(..4)) };

    /// <summary>
    /// A TCP connection stays with its exit host, since another would only reset it. Other flows follow the list.
    /// </summary>
    private static string Sending(TransitPlan transit)
    {
        string isTagged = EgressTag.Is(EgressVerdict.Exit);
        string isSent = $"{FirewallMark.IsExitConnection} ct mark != {FirewallMark.ServedByExit}";
        string choose = $"ct mark set {EgressTag.Number} {Map(transit, peer => $"0x{peer.Zone:x}", MarkOf)}";
        return $$"""
            {{EgressRules.AnchorSet}}
            chain keep_destination {
                type nat hook prerouting priority {{HookPriority.KeepDestination}}; policy accept;
                {{isTagged}} dnat to ip daddr
            }
            chain send {
                ct state != established {{choose}}
                meta l4proto != tcp {{choose}}
                {{EgressTag.Restore("ip ttl")}}
                ip daddr set ct mark {{Map(transit, MarkOf, NextHop)}} meta priority set 0 meta mark set 0 accept
                drop
            }
            # TCP's segments are clamped. A server would not repeat a reply that is too large for the path.
            # On a host without an IPv4 default route, a reply needs another source to pass the reverse path filter.
            chain replies {
                {{IsServed}} meta l4proto != tcp ip daddr set ip daddr {{Map(transit, AddressOf, NextHop)}}
                {{isSent}} fib saddr oif missing ip saddr set ct mark {{Map(transit, MarkOf, ReturnPathTo)}}
            }
            chain prerouting {
                type filter hook prerouting priority {{HookPriority.ExitRouting}}; policy accept;
                {{isTagged}} goto send
                {{FirewallMark.IsExitConnection}} meta mark set 0 ct direction reply goto replies
                # An egress list passes "fragmentation needed" without a tag.
                {{isSent}} ct state related ip daddr set ct mark {{Map(transit, MarkOf, NextHop)}}
            }
            chain restore {
                oifname {{TransitRules.Links}} ip daddr set ct original ip daddr accept
                drop
            }
            chain forward {
                type filter hook forward priority {{HookPriority.ExitRestore}}; policy accept;
                {{isSent}} ct direction original goto restore
                ip saddr {{TransitAddresses.V4.ReturnPaths}} {{isSent}} ip saddr set ct reply ip saddr
            }
            chain postrouting {
                type nat hook postrouting priority {{HookPriority.KeepSource}}; policy accept;
                {{isSent}} snat to {{transit.Address}}
                {{IsServed}} masquerade
            }

            """;
    }

    /// <summary>Ingress goes to a transit address, and traffic to routed containers is marked as accepted.</summary>
    private static string Serving(TransitPlan transit, EgressList offer, EgressSite site)
    {
        DestinationRules destinations = new(
            [.. site.WithResolvers(offer).Rules.Select(rule => new EgressRoute(rule))],
            site,
            route => route.Rule.IsInternet ? "goto internet" : "goto serve");
        string lookup = destinations.Lookup(TransitAddresses.V4);
        IPNetwork hosts = TransitAddresses.V4.Hosts;
        return $$"""
            {{CounterSets.Declare(CounterSets.Refused, "ipv4_addr . ipv4_addr")}}
            {{CounterSets.Declare(CounterSets.Dropped, "ipv4_addr . ipv4_addr")}}
            chain refuse {
                {{CounterSets.Rules("update", CounterSets.Refused, Ends)}}
                {{EgressRules.Reject}}
            }
            # A first packet counts as dropped until it has passed this host's routes and firewall.
            chain entering {
                {{CounterSets.Rules("add", CounterSets.Dropped, Ends)}}
            }
            chain passed {
                {{CounterSets.Rules("delete", CounterSets.Dropped, Ends)}}
            }
            chain leaving {
                type filter hook postrouting priority filter; policy accept;
                {{IsFirstPacket}} {{IsServed}} goto passed
            }
            chain serve {
                {{IsFirstPacket}} fib daddr type != local jump entering
                ct mark set {{FirewallMark.ServedByExit}} accept
            }
            chain internet {
                {{IsServed}} accept
                fib daddr type local goto refuse
                goto serve
            }
            {{destinations.Chains}}
            chain offer {
                ct direction reply accept
                {{IsServed}} ct state related icmp type destination-unreachable icmp code frag-needed accept
                meta mark & {{FirewallMark.Accepted}} != 0 accept
                ct state invalid drop
                {{lookup}}
                goto refuse
            }
            chain requests {
                type filter hook prerouting priority {{HookPriority.EgressList}}; policy accept;
                ip saddr {{hosts}} ip daddr != {{hosts}} iifname {{TransitRules.Links}} goto offer
            }

            """;
    }

    /// <summary>Linux fragments VXLAN only over IPv4. Otherwise the route needs the path's MTU.</summary>
    public static bool Fragments(TransitPeer peer) => peer.Vtep.AddressFamily == AddressFamily.InterNetwork;

    private static string NextHop(TransitPeer peer) => Fragments(peer) ? ReturnPathTo(peer) : AddressOf(peer);

    private static string ReturnPathTo(TransitPeer peer) => $"{TransitAddresses.V4.ReturnPathTo(peer)}";

    private static string AddressOf(TransitPeer peer) => $"{peer.Address}";

    private static string MarkOf(TransitPeer peer) =>
        $"0x{Convert.ToUInt32(FirewallMark.ServedByExit, 16) | peer.Zone:x}";

    private static string Map(TransitPlan transit, Func<TransitPeer, string> key, Func<TransitPeer, string> value) =>
        $"map {{ {string.Join(", ", transit.PeersAndEdges.Select(peer => $"{key(peer)} : {value(peer)}"))} }}";
}
