using System.Text;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>Renders the gateway bridge's nftables rules: one table per address family, replaced as a whole.</summary>
public static class OwnGatewayRules
{
    /// <summary>nftables' family and name of the table.</summary>
    public const string Table = $"ip {GatewayLinks.FullName}";

    /// <summary>The IPv6 table, which exists only while the bridge has IPv6.</summary>
    public const string Ipv6Table = $"ip6 {GatewayLinks.FullName}";

    /// <summary>The table of <see cref="HairpinRules.Isolation"/>.</summary>
    public const string BridgeTable = $"bridge {GatewayLinks.FullName}";

    private const string Bridge = GatewayLinks.Bridge;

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

    public static string Body(GatewayPlan plan) => Body(new("ip", plan.Subnet.ToString(), "127.0.0.0/8", "", lease => Ipv4.ToAddress(lease.Address)), plan);

    /// <returns>Null if the bridge has no IPv6.</returns>
    public static string? Ipv6Body(GatewayPlan plan) => plan.Ipv6 is { } ipv6 ? Body(new("ip6", ipv6.ToString(), "::1", "ip6 daddr != ::1 ", plan.Ipv6Of), plan) : null;

    private static string Body(Family family, GatewayPlan plan) => string.Create(CultureInfo.InvariantCulture, $$"""
        # route_localnet lets replies reach the host's loopback. Containers must not address it themselves.
        chain guard {
            type filter hook prerouting priority raw; policy accept;
            iifname "{{Bridge}}" {{family.Word}} daddr {{family.Loopback}} drop
        }
        chain published {
            {{family.Word}} daddr {{family.Transit.Hosts}} return
        {{Published(family, plan)}}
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
        {{PortsOnly(family, plan)}}
        }
        chain forward {
            type filter hook forward priority filter; policy accept;
            oifname "{{Bridge}}" ct state established,related accept
            oifname "{{Bridge}}" ct status dnat accept
            oifname "{{Bridge}}" drop
        }

        """);

    /// <summary>Masquerades DNAT traffic to containers with another default route: their replies return here only for a source in the bridge's subnet.</summary>
    private static string PortsOnly(Family family, GatewayPlan plan) => string.Concat(plan.Leases.Values
        .Where(lease => lease.Kind is ProcessLease { Role: LeaseRole.PortsOnly })
        .Select(lease =>
            $"        {family.Word} daddr {family.AddressOf(lease)} oifname \"{Bridge}\" ct status dnat masquerade\n"));

    private static string Published(Family family, GatewayPlan plan)
    {
        StringBuilder text = new();
        foreach (GatewayLease lease in plan.Leases.Values.Where(one => family.Word == "ip" || plan.HasIpv6(one)))
        {
            foreach (PublishedPort port in lease.Ports.Where(port => port.HostAddress is null || port.HostAddress.AddressFamily == family.AddressOf(lease).AddressFamily))
            {
                string on = port.IsOnAll ? "" : $"{family.Word} daddr {port.HostAddress} ";
                IPEndPoint container = new(family.AddressOf(lease), port.ContainerPort);
                text.Append(CultureInfo.InvariantCulture, $"        {on}{port.Protocol} dport {port.HostPort} dnat to {container}\n");
            }
        }

        return text.ToString();
    }

    /// <param name="Word">What nftables calls the family in a rule.</param>
    /// <param name="Elsewhere">Excludes the host's loopback: IPv6 has no route_localnet, so replies could not return to it.</param>
    private sealed record Family(string Word, string Subnet, string Loopback, string Elsewhere, Func<GatewayLease, IPAddress> AddressOf)
    {
        public TransitAddresses Transit => Word == "ip" ? TransitAddresses.V4 : TransitAddresses.V6;
    }
}
