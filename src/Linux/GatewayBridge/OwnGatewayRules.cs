using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>Renders the gateway bridge's nftables rules: a table for each family, with the ports in maps.</summary>
public static class OwnGatewayRules
{
    /// <summary>nftables' family and name of the table.</summary>
    public const string Table = $"ip {GatewayLinks.FullName}";

    /// <summary>The IPv6 table, which exists only while the bridge has IPv6.</summary>
    public const string Ipv6Table = $"ip6 {GatewayLinks.FullName}";

    /// <summary>The table of <see cref="HairpinRules.Isolation"/>.</summary>
    public const string BridgeTable = $"bridge {GatewayLinks.FullName}";

    private const string Bridge = GatewayLinks.Bridge;
    private const string OnAll = "on_all";
    private const string OnAddress = "on_address";
    private const string PortsOnly = "ports_only";

    /// <summary>
    /// Rules for Docker's FORWARD chain. RETURN leaves traffic to Docker's bridges to Docker, which preserves its isolation. Traffic to our containers is
    /// accepted if it is a reply or for a published port; our nftables table drops the rest.
    /// </summary>
    /// <param name="uplinks">Links that are named like Docker's bridges, such as br-ex.</param>
    public static ImmutableArray<string> Forward(IEnumerable<string> uplinks) =>
    [
        .. uplinks.Select(uplink => $"-i {Bridge} -o {uplink} -j ACCEPT"),
        $"-i {Bridge} -o docker0 -j RETURN",
        $"-i {Bridge} -o docker_gwbridge -j RETURN",
        $"-i {Bridge} -o br-+ -j RETURN",
        $"-i {Bridge} -j ACCEPT",
        $"-o {Bridge} -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -j ACCEPT",
    ];

    public static string Body(GatewayPlan plan) => Body(Ipv4Of(plan));

    /// <returns>Null if the bridge has no IPv6.</returns>
    public static string? Ipv6Body(GatewayPlan plan) => plan.Ipv6 is null ? null : Body(Ipv6Of(plan));

    public static Dictionary<string, ImmutableSortedSet<string>> Elements(GatewayPlan plan) =>
        Elements(Ipv4Of(plan), [.. plan.Leases.Values]);

    public static Dictionary<string, ImmutableSortedSet<string>> Ipv6Elements(GatewayPlan plan) =>
        Elements(Ipv6Of(plan), plan.IsIpv6Proxied ? [] : [.. plan.Leases.Values.Where(plan.HasIpv6)]);

    private static Family Ipv4Of(GatewayPlan plan) =>
        new("ip", $"{plan.Subnet}", "127.0.0.0/8", "", lease => Ipv4.ToAddress(lease.Address));

    private static Family Ipv6Of(GatewayPlan plan) =>
        new("ip6", $"{plan.Ipv6}", "::1", "ip6 daddr != ::1 ", plan.Ipv6Of);

    private static string Body(Family family) => string.Create(CultureInfo.InvariantCulture, $$"""
        {{Maps(OnAll, "inet_proto . inet_service", family)}}
        {{Maps(OnAddress, $"{family.Type} . inet_proto . inet_service", family)}}
        set {{PortsOnly}} {
            type {{family.Type}}
        }
        # route_localnet lets replies reach the host's loopback. Containers must not address it themselves.
        chain guard {
            type filter hook prerouting priority raw; policy accept;
            iifname "{{Bridge}}" {{family.Word}} daddr {{family.Loopback}} drop
        }
        chain published {
            {{family.Word}} daddr {{family.Transit.Hosts}} return
            {{Dnat(OnAddress, $"{family.Word} daddr . meta l4proto . th dport")}}
            {{Dnat(OnAll, "meta l4proto . th dport")}}
        }
        {{HairpinRules.Chains(Bridge, family.Word, family.Subnet)}}
        chain prerouting {
            type nat hook prerouting priority {{HookPriority.PublishedPort}}; policy accept;
            # DNAT comes before the kernel drops a neighbour's packets to the loopback.
            {{family.Word}} daddr != {{family.Loopback}} fib daddr type local jump published
        }
        chain output {
            type nat hook output priority {{HookPriority.PublishedPort}}; policy accept;
            {{family.Elsewhere}}fib daddr type local jump published
        }
        chain postrouting {
            type nat hook postrouting priority srcnat; policy accept;
            {{family.Word}} saddr {{family.Subnet}} oifname != "{{Bridge}}" masquerade
            # A container cannot reply to the host's loopback address.
            {{family.Word}} saddr {{family.Loopback}} oifname "{{Bridge}}" masquerade
            # A container with another default route replies here only to a source in the bridge's subnet.
            {{family.Word}} daddr @{{PortsOnly}} oifname "{{Bridge}}" ct status dnat masquerade
        }
        chain forward {
            type filter hook forward priority filter; policy accept;
            oifname "{{Bridge}}" ct state established,related accept
            oifname "{{Bridge}}" ct status dnat accept
            oifname "{{Bridge}}" drop
        }

        """);

    /// <summary>Two maps, because libnftables 0.9.8 rejects some whose values are an address and a port.</summary>
    private static string Maps(string name, string key, Family family) => $$"""
        map {{name}}_addresses { type {{key}} : {{family.Type}}; }
        map {{name}}_ports { type {{key}} : inet_service; }
        """;

    private static string Dnat(string name, string key) =>
        $"meta l4proto {{ tcp, udp, sctp }} dnat to {key} map @{name}_addresses : {key} map @{name}_ports";

    private static Dictionary<string, ImmutableSortedSet<string>> Elements(Family family, GatewayLease[] leases)
    {
        IEnumerable<(string Name, string Key, IPAddress Address, ushort Port)> all =
            from lease in leases
            let container = family.AddressOf(lease)
            from port in lease.Ports
            where port.HostAddress is null || port.HostAddress.AddressFamily == container.AddressFamily
            let address = port.IsOnAll ? "" : $"{new IPAddress(port.HostAddress!.GetAddressBytes())} . "
            let key = $"{address}{port.Protocol} . {port.HostPort}"
            select (port.IsOnAll ? OnAll : OnAddress, key, container, port.ContainerPort);
        IEnumerable<GatewayLease> portsOnly =
            leases.Where(one => one.Kind is ProcessLease { Role: LeaseRole.PortsOnly });
        Dictionary<string, ImmutableSortedSet<string>> sets = [];
        sets[PortsOnly] = NftablesTable.Elements(portsOnly.Select(family.AddressOf));
        foreach (string name in (string[])[OnAll, OnAddress])
        {
            (string, string Key, IPAddress Address, ushort Port)[] ports =
                [.. all.Where(one => one.Name == name).DistinctBy(one => one.Key)];
            sets[$"{name}_addresses"] = NftablesTable.Elements(ports.Select(one => $"{one.Key} : {one.Address}"));
            sets[$"{name}_ports"] = NftablesTable.Elements(ports.Select(one => $"{one.Key} : {one.Port}"));
        }

        return sets;
    }

    /// <param name="Word">What nftables calls the family in a rule.</param>
    /// <param name="Elsewhere">Excludes the host's loopback: IPv6 has no route_localnet, so replies could not return to it.</param>
    private sealed record Family(string Word, string Subnet, string Loopback, string Elsewhere, Func<GatewayLease, IPAddress> AddressOf)
    {
        public TransitAddresses Transit => Word == "ip" ? TransitAddresses.V4 : TransitAddresses.V6;

        public string Type => Word == "ip" ? "ipv4_addr" : "ipv6_addr";
    }
}
