using MeshNet.Protocol.Edges;

namespace MeshNet.Linux.Edges;

/// <summary>
/// Writes an edge's file for wg-quick. The server forwards every port that it does not use itself to one host, the
/// active one. Nothing here protects the mesh: see <see cref="EdgeRules"/>.
/// </summary>
public static class ServerFile
{
    internal const string Table = "ip meshnet_edge";

    private const string KeyFile = "/etc/wireguard/%i.key";
    private const string FromHosts = "iifname \"%i\"";

    /// <summary>The same for all packets, which makes a set with this key a flag that rules can change.</summary>
    private const string Flag = "meta protocol";

    private const string FlagSet = "type ether_type; size 64; flags dynamic";
    private const string DeleteTable = $"nft 'add table {Table}; delete table {Table}'";

    private static readonly string[] s_skipOwn =
    [
        "iifname { \"%i\", \"lo\" } accept",
        "fib daddr type != local accept",
        "socket transparent 0 accept",
        "socket transparent 1 accept",
    ];

    /// <param name="edge">It must have a host.</param>
    /// <param name="key">Null for a renewal, which uses the key that the first file has saved on the server.</param>
    public static string Write(EdgeRecord edge, WireGuardSecret? key) => $"""
        # MeshNet edge {edge.Name}. Install as /etc/wireguard/{edge.Name}.conf; it needs wireguard-tools and nftables.
        [Interface]
        {KeyLines(edge, key)}
        Address = {EdgeAddresses.Server}/{ReservedRange.EdgeTunnel.PrefixLength}
        ListenPort = {edge.Port}
        MTU = {EdgeTunnels.Mtu}
        PostUp = {DeleteTable}
        PostDown = {DeleteTable}

        # The active host holds a lease. Once that expires, the next host that pings takes over.
        {Load(Failover(edge))}

        # Ports that no program here uses go to the active host. The hosts may connect only to the internet.
        {Load(Forwarding(edge))}
        PostUp = sysctl -qw net.ipv4.ip_forward=1

        # The tunnel's traffic passes ufw, Docker and firewalld.
        PostUp = {Iptables(edge, "iptables -w -C $rule 2>/dev/null || iptables -w -I $rule")}
        PostDown = {Iptables(edge, "iptables -w -D $rule || true")}
        PostUp = {Firewalld(edge, "add")}
        PostDown = {Firewalld(edge, "remove")}
        {string.Concat(edge.Hosts.Select(Peer))}
        """;

    private static string KeyLines(EdgeRecord edge, WireGuardSecret? key)
    {
        string advice = $"{KeyFile} is missing or wrong: remove the edge and add it again";
        return key is null
            ? $$"""
                PreUp = wg pubkey <{{KeyFile}} | grep -qF '{{edge.Key}}' || { echo '{{advice}}' >&2; false; }
                PostUp = wg set %i private-key {{KeyFile}}
                """
            : $"""
                PrivateKey = {Convert.ToBase64String(key.Bytes)}
                PostUp = umask 077; mkdir -p /etc/wireguard; wg show %i private-key >{KeyFile}
                """;
    }

    private static string Peer(EdgeHost host) =>
        $"\n[Peer]\nPublicKey = {host.Key}\nAllowedIPs = {EdgeAddresses.Of(host)}/32\n";

    /// <summary>
    /// UDP replies renew the lease too, so that a daemon's restart moves no flow. If two hosts claim it at once, the
    /// first in the file counts.
    /// </summary>
    private static IEnumerable<string> Failover(EdgeRecord edge) =>
    [
        $"set lease {{ {FlagSet},timeout; timeout {EdgeHealth.LeaseTicks * EdgeHealth.Interval.Seconds}s; }}",
        .. edge.Hosts.Select(host => $"set {ActiveSet(host)} {{ {FlagSet}; }}"),
        Chain("renew", edge.Hosts.Select(host =>
            $"{IsActive(host)} {IsFrom(host)} update @lease {{ {Flag} }}; {IsActive(host)} return")),
        Chain(
            "claim",
            [
                $"update @lease {{ {Flag} }}",
                .. edge.Hosts.Select(host => $"delete @{ActiveSet(host)} {{ {Flag} }}"),
                .. edge.Hosts.Select(host => $"{IsFrom(host)} add @{ActiveSet(host)} {{ {Flag} }}"),
            ]),
        Chain(
            "heartbeats",
            "type filter hook prerouting priority raw",
            $"{FromHosts} meta l4proto != tcp jump renew",
            $"{FromHosts} ip daddr {ReservedRange.EdgeTunnel} {Flag} != @lease jump claim"),
    ];

    /// <summary>A UDP client on a fixed port would stay with a dead host, so each host has a conntrack zone.</summary>
    private static IEnumerable<string> Forwarding(EdgeRecord edge) =>
    [
        Chain(
            "to_server",
            "type filter hook input priority filter",
            $"{FromHosts} meta l4proto != icmp ct state new reject"),
        Chain(
            "to_others",
            "type filter hook forward priority filter",
            $"{FromHosts} ct state invalid drop",
            $"{FromHosts} ct state new ip daddr {EdgeRules.NotPublic} drop"),
        Chain("sources", "type nat hook postrouting priority srcnat", $"{FromHosts} masquerade"),
        Chain(
            "zones",
            [
                "type filter hook prerouting priority raw",
                "meta l4proto != udp accept",
                .. s_skipOwn,
                .. edge.Hosts.Select(host => $"udp dport {host.ClientPort} {SetZone(host)}"),
                .. edge.Hosts.Select(host => $"{IsActive(host)} {SetZone(host)}"),
            ]),
        Chain(
            "ports",
            [
                $"type nat hook prerouting priority {HookPriority.EdgeServerPorts}",
                $"{FromHosts} ip daddr {EdgeAddresses.OfFile(edge)} dnat to {EdgeAddresses.Server}",
                "meta l4proto != { tcp, udp } accept",
                $"udp dport {edge.Port} accept",
                .. s_skipOwn,
                .. edge.Hosts.Select(host => $"udp dport {host.ClientPort} dnat to {EdgeAddresses.Of(host)}"),
                .. edge.Hosts.Select(host => $"{IsActive(host)} dnat to {EdgeAddresses.Of(host)}"),
                $"dnat to {EdgeAddresses.Of(edge.Hosts[0])}",
            ]),
    ];

    private static string Iptables(EdgeRecord edge, string command) =>
        $"if command -v iptables >/dev/null; then for rule in 'INPUT -p udp --dport {edge.Port} -j ACCEPT' "
        + "'INPUT -i %i -p icmp -j ACCEPT' 'FORWARD -i %i -j ACCEPT' 'FORWARD -o %i -j ACCEPT'; "
        + $"do {command}; done; fi";

    /// <summary>The permanent rules outlast a reload of firewalld.</summary>
    private static string Firewalld(EdgeRecord edge, string verb) =>
        "if firewall-cmd --state >/dev/null 2>&1; then for scope in '' --permanent; do "
        + $"firewall-cmd -q $scope --{verb}-port={edge.Port}/udp; "
        + $"firewall-cmd -q $scope --zone=trusted --{verb}-interface=%i; done; fi";

    private static string Load(IEnumerable<string> parts) =>
        string.Join('\n', parts.Select(part => $"PostUp = nft 'table {Table} {{ {part}; }}'"));

    private static string Chain(string name, params IEnumerable<string> rules) =>
        $"chain {name} {{ {string.Join("; ", rules)}; }}";

    private static string SetZone(EdgeHost host) => $"ct original zone set {host.Number} accept";

    private static string ActiveSet(EdgeHost host) => $"active{host.Number}";

    private static string IsActive(EdgeHost host) => $"{Flag} @{ActiveSet(host)}";

    private static string IsFrom(EdgeHost host) => $"ip saddr {EdgeAddresses.Of(host)}";
}
