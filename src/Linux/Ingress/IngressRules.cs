using MeshNet.Linux.Host;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Transit;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Linux.Ingress;

/// <summary>Firewall rules for service ports: our own nftables table, which is replaced as a whole.</summary>
public static class IngressRules
{
    /// <summary>nftables' family and name of the table.</summary>
    public const string Table = $"ip {Chain}";

    public const string Ipv6Table = $"ip6 {Chain}";

    /// <summary>The iptables chain that FORWARD jumps to.</summary>
    public const string Chain = "meshnet_ingress";

    private static readonly IPNetwork s_linkLocal = IPNetwork.Parse("fe80::/10");

    /// <summary>The body of <see cref="RangeRules.Table"/>.</summary>
    public static string RangesBody(IngressRoute[] routes, ImmutableArray<IPAddress> addresses) =>
        RangeRules.Body(routes, Entry(addresses, "ip", "ip6"));

    /// <summary>
    /// DNAT is skipped for local containers, whose addresses other hosts use too, and cannot be used for 127.0.0.1. That traffic reaches the port
    /// itself, where the proxy handles it.
    /// </summary>
    /// <param name="addresses">Those at which the ports open; none for all.</param>
    public static string Body(IReadOnlyCollection<IngressRoute> routes, ImmutableArray<IPAddress> addresses, HostBridges bridges) => $$"""
        {{Forwarding([.. routes.Select(ForIpv4)], TransitAddresses.V4, addresses, bridges)}}
        chain output {
            type nat hook output priority {{HookPriority.IngressPort}}; policy accept;
            ip daddr 127.0.0.0/8 accept
            {{Entry(addresses, "ip")}}
        }
        {{(UserNamespace.ForbidsPayloadWrites ? "" : Admission(routes))}}
        # With userland-proxy off, Docker would give the proxy's public clients the bridge's private address.
        chain proxy_source {
            type nat hook postrouting priority {{HookPriority.KeepSource}}; policy accept;
            ip saddr {{TransitAddresses.V4.Gateway}} snat to {{TransitAddresses.V4.Gateway}}
        }
        # A host without a transit link replies through this one only if it sees this one's address.
        chain postrouting {
            type nat hook postrouting priority srcnat; policy accept;
            {{new DeliveryRules([.. routes], TransitAddresses.V4).LocalClients}}
            {{(HasGuards(routes) ? $"{IsOwnCall} fib saddr type local {Masquerade(isPrivate: true)}" : "")}}
        {{string.Concat(routes.SelectMany(Elsewhere))}}
        {{string.Concat(Hops(routes.SelectMany(route => Translated(route.AllTargets))).SelectMany(Ambiguous))}}
        }

        """;

    /// <summary>The same for <see cref="IngressRoute.Ipv6Targets"/>. This host's own connections, and link-local ones, are proxied too.</summary>
    public static string Ipv6Body(IReadOnlyCollection<IngressRoute> routes, ImmutableArray<IPAddress> addresses, HostBridges bridges) => Forwarding(
        [.. routes.Select(ForIpv6)],
        TransitAddresses.V6,
        addresses,
        bridges);

    private static string IsOwnCall => $"ip daddr {TransitAddresses.V4.Hosts} ct status dnat";

    private static bool HasGuards(IEnumerable<IngressRoute> routes) => routes.Any(route => !route.Guarded.IsEmpty);

    /// <summary>
    /// This host's own connections count as admitted by a container's allow rules. The container's host believes that
    /// only of a transit address, so they are masqueraded. No client may claim it itself.
    /// </summary>
    private static string Admission(IEnumerable<IngressRoute> routes)
    {
        string toHost = $"ip daddr {TransitAddresses.V4.Hosts}";
        return $$"""
            chain admitted {
                type filter hook output priority filter; policy accept;
                {{(HasGuards(routes) ? $"{IsOwnCall} ct direction original ip dscp set {IngressMark.Admitted}" : "")}}
            }
            chain not_admitted {
                type filter hook forward priority {{HookPriority.Visitors}}; policy accept;
                ip dscp {{IngressMark.Admitted}} {{toHost}} ip saddr != {{TransitAddresses.V4.Hosts}} ip dscp set 0
            }
            """;
    }

    private static IngressRoute ForIpv4(IngressRoute route) => route with
    {
        Targets = Translated(route.Targets),
        Entries = [.. route.Entries.Select(entry => entry with { Targets = Translated(entry.Targets) })],
        ProxiedClients = [],
    };

    private static IngressRoute ForIpv6(IngressRoute route) => route with
    {
        Targets = route.Ipv6Targets,
        Entries = [.. route.Entries.Select(entry => entry with { Targets = entry.Ipv6Targets })],
        ProxiedClients = [s_linkLocal, .. route.ProxiedClients],
    };

    /// <summary>The chains that both address families have.</summary>
    /// <param name="routes">With only the targets of that family.</param>
    private static string Forwarding(
        IngressRoute[] routes, TransitAddresses family, ImmutableArray<IPAddress> addresses, HostBridges bridges)
    {
        string ip = family.Keyword;
        IEnumerable<IngressRoute> open = routes.Where(route => route.Exclusion is null);
        DeliveryRules delivery = new(routes, family);
        IEnumerable<string> uplinks = bridges.Uplinks;
        return $$"""
            {{(routes.Any(route => route.MayRetry) ? Retries(family) : "")}}
            {{string.Concat(routes.SelectMany(Targets))}}
            chain ports {
            {{string.Concat(open.Select(RangeRules.SkipTaken))}}
            {{string.Concat(open.Select(route => OwnCalls(route, family) + Proxied(route) + Port(route)))}}
            }
            chain from_edges {
            {{string.Concat(routes.SelectMany(route => Entries(route, isOfEdge: true)))}}
                drop
            }
            # A connection has no zone while the transit table is missing, and could then get no reply.
            chain transit {
                ct original zone 0 drop
                {{FieldRange.EdgeVisitor.Match}} goto from_edges
            {{string.Concat(routes.SelectMany(route => Entries(route, isOfEdge: false)))}}
                drop
            }
            chain forwarded {
                type nat hook prerouting priority {{HookPriority.ForwardedPort}}; policy accept;
                iifname {{TransitRules.Links}} fib daddr type local {{ip}} daddr {{family.Hosts}} goto transit
            }
            chain prerouting {
                type nat hook prerouting priority {{HookPriority.IngressPort}}; policy accept;
                meta iifkind "bridge" {{string.Concat(uplinks.Select(uplink => $"iifname != \"{uplink}\" "))}}accept
            {{string.Concat(open.Select(RangeRules.SkipListeners))}}
                # DNAT comes before the kernel drops a neighbour's packets to the loopback.
                {{(ip == "ip" ? "ip daddr 127.0.0.0/8 accept" : "")}}
                {{Entry(addresses, ip)}}
            }
            {{delivery.Chains}}
            {{LinkChains(routes, family)}}
            {{delivery.ForOperator(bridges.StandIn)}}
            # A packet whose link is missing must not take the default route.
            chain forward {
                type filter hook forward priority {{HookPriority.BeforeFilter}}; policy accept;
                {{delivery.Accept}}
                oifname {{IngressLinks.Names}} ct status dnat goto show
                {{ip}} daddr {{family.Containers}} drop
            {{string.Concat(Hops(routes.SelectMany(route => route.AllTargets)).Select(Guard))}}
                {{ip}} daddr {{family.Hosts}} ct status dnat goto show
            }
            chain own_connections {
                type filter hook output priority {{HookPriority.IngressOwnCalls}}; policy accept;
                {{ip}} daddr {{family.Containers}} oifname != {{IngressLinks.Names}} oifname != "lo" drop
            {{string.Concat(routes.Except(open).Select(route => ClosedHere(route, family)))}}
            }

            """;
    }

    private static string Retries(TransitAddresses family) =>
        ConnectionRetry.Body($"ct label {IngressMark.RetryLabel}", $"{family.Keyword} saddr {family.Hosts}");

    /// <summary>A container drops packets from an address of its own, so its calls to its own port are proxied.</summary>
    private static string OwnCalls(IngressRoute route, TransitAddresses family)
    {
        string own = string.Join(", ", route.Containers.SelectMany(container => container.Addresses)
            .Where(address => address.AddressFamily == family.Family)
            .Distinct());
        return own.Length == 0 ? "" : $"{PortOf(route)} {family.Keyword} saddr {{ {own} }} accept\n";
    }

    /// <summary>A peer is known by its MAC, since the source address is the client's.</summary>
    private static IEnumerable<string> Entries(IngressRoute route, bool isOfEdge) =>
        from entry in route.Entries
        where entry.IsOfEdge == isOfEdge
        let sender = entry.Peer is { } peer ? $"ether saddr {TransitPlan.MacOf(peer)}" : ""
        let label = entry is { IsOfEdge: true, Peer: not null } ? RetryLabel(route) : ""
        select $"{PortOf(route)} {sender} {label} {(entry.Targets.IsEmpty ? "drop" : Choice(route, entry.Targets))}\n";

    /// <summary>Only the first host holds a reset back, because conntrack must see it on all of them.</summary>
    private static string RetryLabel(IngressRoute route) =>
        route.MayRetry ? $"ct label set {IngressMark.RetryLabel}" : "";

    /// <summary>A container in the host's network must not bypass a closed port by another host's address.</summary>
    private static string ClosedHere(IngressRoute route, TransitAddresses family) =>
        $"{family.Keyword} daddr {family.Hosts} {PortOf(route)} ct state new drop\n";

    /// <summary>
    /// An ingress link carries only replies. The transit table makes those for other hosts forwardable.
    /// </summary>
    private static string LinkChains(IngressRoute[] routes, TransitAddresses family) =>
        routes.SelectMany(route => route.Containers).All(container => container.OnLink is null) ? "" : $$"""
            {{UdpSources(routes, family)}}
            chain links {
                type filter hook prerouting priority {{HookPriority.IngressLink}}; policy accept;
                iifname != {{IngressLinks.Names}} accept
                ct direction reply ct original {{family.Keyword}} daddr {{family.Hosts}} accept
                ct direction reply meta pkttype set host accept
                drop
            }
            """;

    /// <summary>Gives UDP replies on an ingress link the source that conntrack expects.</summary>
    private static string UdpSources(IngressRoute[] routes, TransitAddresses family)
    {
        string sources = string.Join(", ", routes.Where(route => route.Protocol == "udp")
            .SelectMany(route => route.Containers)
            .Where(container => container.OnLink is not null)
            .Select(container => $"\"{IngressLinks.NameOf(container.Id)}\" : {family.Of(container.OnLink!)}")
            .Distinct());
        return sources.Length == 0 ? "" : $$"""
            chain udp_sources {
                type filter hook prerouting priority {{HookPriority.IngressUdpSource}}; policy accept;
                meta l4proto udp {{family.Keyword}} saddr set iifname map { {{sources}} }
            }
            """;
    }

    private static string PortOf(IngressRoute route) => RangeRules.Match(route);

    private static string PortOf(IngressRoute route, IngressTarget target) => PortOf(route with { Port = target.Port });

    private static string Entry(ImmutableArray<IPAddress> addresses, params string[] families) => addresses.IsEmpty
        ? "fib daddr type local jump ports"
        : string.Concat(addresses.Where(address => families.Contains(WordOf(address)))
            .Select(address => $"{WordOf(address)} daddr {address} jump ports\n"));

    /// <summary>What nftables calls the address's family in a rule.</summary>
    private static string WordOf(IPAddress address) => IsIpv4(address) ? "ip" : "ip6";

    private static string Guard(IngressTarget hop) => $"        {WordOf(hop.Address)} daddr {hop.Address} oifname != {TransitRules.Links} drop\n";

    /// <summary>A rule for each prefix length, because the elements of a set must not overlap.</summary>
    private static string Proxied(IngressRoute route) => string.Concat(route.ProxiedClients.GroupBy(clients => clients.PrefixLength).Select(clients =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"        {PortOf(route)} ip6 saddr {{ {string.Join(", ", clients.Distinct())} }} accept\n")));

    private static bool IsIpv4(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork;

    private static IEnumerable<IngressTarget> Hops(IEnumerable<IngressTarget> targets) => targets.Where(target => target.Transit is not null).DistinctBy(target => target.Address);

    /// <summary>A host drops packets that come from an address of its own: its underlay address, or one that every host has, such as docker0's.</summary>
    private static IEnumerable<string> Ambiguous(IngressTarget hop) =>
    [
        IsIpv4(hop.Transit!.To)
            ? $"ip daddr {hop.Address} ip saddr {hop.Transit.To} {Masquerade(LocalUnderlay.IsPrivate(hop.Transit.To))}\n"
            : "",
        $"ct status dnat ip daddr {hop.Address} {(IsIpv4(hop.Transit.From) ? $"ip saddr != {hop.Transit.From} " : "")}"
            + $"fib saddr type local {Masquerade(isPrivate: true)}\n",
    ];

    /// <summary>See <see cref="DeliveryRules.LocalClients"/>.</summary>
    private static string Masquerade(bool isPrivate) =>
        isPrivate && !UserNamespace.ForbidsPayloadWrites ? $"ip ttl set {IngressMark.Ttl} masquerade" : "masquerade";

    private static ImmutableArray<IngressTarget> Translated(IEnumerable<IngressTarget> targets) =>
        [.. targets.Where(target => !target.IsProxied && target.Address.AddressFamily == AddressFamily.InterNetwork)];

    private static IEnumerable<string> Targets(IngressRoute route) => route.AllTargets.Select((target, index) => string.Create(
        CultureInfo.InvariantCulture,
        $"    chain {ChainOf(route, index)} {{\n"
        + $"        {(target.IsHere ? $"ct label set {IngressMark.Label}" : "")}\n"
        + $"        meta l4proto {route.Protocol} dnat to {Destination(route, target)}\n    }}\n"));

    private static string Destination(IngressRoute route, IngressTarget target)
    {
        string address = IsIpv4(target.Address) ? $"{target.Address}" : $"[{target.Address}]";
        if (route.Further == 0)
        {
            return $"{address}:{target.Port}";
        }

        int shift = target.Port - route.Port;
        IEnumerable<string> pairs = route.Ports.Each().Select(port => $"{port} : {port + shift}");
        return shift == 0 ? address : $"{address} : {route.Protocol} dport map {{ {string.Join(", ", pairs)} }}";
    }

    private static string Port(IngressRoute route) =>
        route.Targets.IsEmpty ? "" : $"{PortOf(route)} {RetryLabel(route)} {Choice(route, route.Targets)}\n";

    /// <summary>Picks a random target for each connection, weighting each host by its number of containers.</summary>
    private static string Choice(IngressRoute route, ImmutableArray<IngressTarget> targets)
    {
        List<IngressTarget> all = [.. route.AllTargets];
        List<string> shares = [];
        int first = 0;
        for (int index = 0; index < targets.Length; index++)
        {
            int last = first + targets[index].Members - 1;
            string numbers = string.Create(CultureInfo.InvariantCulture, $"{first}{(last > first ? $"-{last}" : "")}");
            shares.Add($"{numbers} : goto {ChainOf(route, all.IndexOf(targets[index]))}");
            first = last + 1;
        }

        return $"numgen random mod {first} vmap {{ {string.Join(", ", shares)} }}";
    }

    private static IEnumerable<string> Elsewhere(IngressRoute route) => Translated(route.Targets).Where(target => target is { IsHere: false, Transit: null }).Select(target =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"        ip daddr {target.Address} {PortOf(route, target)} ct status dnat masquerade\n"));

    private static string ChainOf(IngressRoute route, int index) => string.Create(CultureInfo.InvariantCulture, $"{route.Protocol}-{route.Port}-{index}");
}
