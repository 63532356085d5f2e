using MeshNet.Linux.Nftables;
using MeshNet.Linux.Transit;
using MeshNet.Protocol.Edges;

namespace MeshNet.Linux.Edges;

/// <summary>
/// Writes an edge's file for wg-quick. The server forwards every port that it does not use itself to one host, the
/// active one. Nothing here protects the mesh: see <see cref="EdgeRules"/>. AppArmor and SELinux confine the hooks, so
/// only wg and nft must succeed. The user pastes the other steps once, and the hooks merely try them.
/// </summary>
public static class ServerFile
{
    internal const string Table = "ip meshnet_edge";

    private const string KeyFile = "/etc/wireguard/%i.key";
    private const string FromHosts = "iifname \"%i\"";

    /// <summary>The same for all packets, which makes a set with this key a flag that rules can change.</summary>
    private const string Flag = "meta protocol";

    private const string FlagSet = "type ether_type; size 64; flags dynamic";
    private const string Port = "ip daddr . meta l4proto . th dport";

    private const string QuotesUdp = TransitRules.QuotesUdp;
    private const string QuotedSourcePort = "@th,224,16";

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
        # MeshNet edge {edge.Name}. Install as /etc/wireguard/{edge.Name}.conf; it needs wireguard-tools and nftables
        # 1.0.2 or later.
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
        {(edge.Hosts.Length > 1 ? Retry() : "")}
        # The tunnel's traffic passes ufw and Docker.
        PostUp = {Iptables(edge, "iptables -w -C $rule 2>/dev/null || iptables -w -I $rule || true")}
        PostDown = {Iptables(edge, "iptables -w -D $rule || true")}

        # Where AppArmor or SELinux denies these, the commands that 'meshnet edge add' prints have done the same.
        PostUp = sysctl -qw net.ipv4.ip_forward=1 2>/dev/null || true
        PostUp = {Firewalld(edge)}
        {string.Concat(edge.Hosts.Select(Peer))}
        """;

    /// <summary>A reload erases the server's key unless the file has it, so a renewed file adds it to itself.</summary>
    private static string KeyLines(EdgeRecord edge, WireGuardSecret? key)
    {
        string advice = $"{KeyFile} is missing or wrong: remove the edge and add it again";
        string isSaved = $"[[ -e {KeyFile} && $(cat {KeyFile} | wg pubkey) = '{edge.Key}' ]]";
        string isSet = $"[[ $(wg show %i public-key) = '{edge.Key}' ]]";
        string append = $"printf '\\n[Interface]\\nPrivateKey = ' | cat - {KeyFile} >>\"$CONFIG_FILE\"";
        return key is null
            ? $$"""
                PreUp = {{isSaved}} || { echo '{{advice}}' >&2; false; }
                PostUp = {{isSet}} || { wg set %i private-key {{KeyFile}}; {{append}} || true; }
                """
            : $"""
                PrivateKey = {Convert.ToBase64String(key.Bytes)}
                PostUp = umask 077; {isSaved} || wg show %i private-key >{KeyFile} || true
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
        .. LocalCallers(edge),
        Chain(
            "to_server",
            "type filter hook input priority filter",
            $"{FromHosts} meta l4proto != icmp ct state new reject"),
        Chain(
            "to_others",
            "type filter hook forward priority filter",
            $"{FromHosts} ct state invalid drop",
            $"{FromHosts} ct original ip daddr {EdgeAddresses.Loop} accept",
            $"{FromHosts} ct state new ip daddr {EdgeRules.NotPublic} drop"),
        .. Sources(edge),
        Chain(
            "error_zones",
            [
                .. s_skipOwn,
                .. edge.Hosts.Select(host => $"{QuotedSourcePort} {host.ClientPort} {SetZone(host)}"),
                .. edge.Hosts.Select(host => $"{IsActive(host)} {SetZone(host)}"),
            ]),
        Chain(
            "zones",
            [
                "type filter hook prerouting priority raw",
                $"icmp type {{ destination-unreachable, time-exceeded }} {QuotesUdp} goto error_zones",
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
                $"{FromHosts} ip daddr {EdgeAddresses.HasLoop} dnat to {EdgeAddresses.Server}",
                $"{FromHosts} ip daddr {EdgeAddresses.Loop} icmp type echo-request dnat to ip saddr",
                "meta l4proto != { tcp, udp } accept",
                $"socket transparent 0 delete @published {{ {Port} }}",
                $"udp dport {edge.Port} accept",
                .. s_skipOwn,
                .. edge.Hosts.Select(host => $"udp dport {host.ClientPort} dnat to {EdgeAddresses.Of(host)}"),
                .. edge.Hosts.Select(host => $"{IsActive(host)} dnat to {EdgeAddresses.Of(host)}"),
                $"dnat to {EdgeAddresses.Of(edge.Hosts[0])}",
            ]),
    ];

    /// <summary>
    /// A repeated SYN goes to the host that is active by then. A slow host's answer still finds an entry, since every
    /// attempt has the same one. The server's kernel may lack the feature, so the command may fail.
    /// </summary>
    private static string Retry()
    {
        string chain = Chain(
            "attempts",
            $"type nat hook postrouting priority {HookPriority.ShortTimeout}",
            "oifname \"%i\" meta l4proto tcp ct timeout set \"unanswered\"");
        return $"PostUp = nft 'table {Table} {{ {ConnectionRetry.ShortTimeout}; {chain}; }}' || true\n";
    }

    /// <summary>The hosts name their ports in packets with a TTL of 1: see <see cref="PortAnnouncements"/>.</summary>
    private static IEnumerable<string> LocalCallers(EdgeRecord edge) =>
    [
        "set published { type ipv4_addr . inet_proto . inet_service; size 1024; flags dynamic,timeout; "
            + $"timeout {PortAnnouncements.LifetimeMinutes}m; }}",
        Chain(
            "announcements",
            "type filter hook prerouting priority raw",
            "iifname != \"%i\" accept",
            "ip ttl != 1 accept",
            "fib daddr type != local accept",
            $"socket transparent 0 delete @published {{ {Port} }}",
            "socket transparent 0 drop",
            $"update @published {{ {Port} }}",
            "drop"),
        Chain(
            "local_callers",
            [
                $"type nat hook output priority {HookPriority.EdgeServerPorts}",
                .. edge.Hosts.Select(host => $"{Port} @published {IsActive(host)} dnat to {EdgeAddresses.Of(host)}"),
            ]),
    ];

    /// <summary>
    /// Outbound traffic leaves from the address that the hosts dial, which may be a floating one. The server's own
    /// containers come from the address that they have called, because the hosts accept no private one.
    /// </summary>
    private static IEnumerable<string> Sources(EdgeRecord edge) =>
    [
        "map dialled { type iface_index : ipv4_addr; size 64; flags dynamic; }",
        Chain(
            "learn_address",
            "type filter hook output priority filter",
            $"udp sport {edge.Port} add @dialled {{ meta oif : ip saddr }}"),
        Chain(
            "sources",
            "type nat hook postrouting priority srcnat - 1",
            $"{FromHosts} snat to meta oif map @dialled",
            $"{FromHosts} masquerade",
            "oifname != \"%i\" accept",
            $"ip saddr != {EdgeRules.NotPublic} accept",
            "iifname \"docker0\" snat to ct original ip daddr",
            "iifname \"br-*\" snat to ct original ip daddr"),
    ];

    private static string Iptables(EdgeRecord edge, string command) =>
        $"if command -v iptables >/dev/null; then for rule in 'INPUT -p udp --dport {edge.Port} -j ACCEPT' "
        + "'INPUT -i %i -p icmp -j ACCEPT' 'FORWARD -i %i -j ACCEPT' 'FORWARD -o %i -j ACCEPT'; "
        + $"do {command}; done; fi";

    /// <summary>The rules are never removed, because a confined start could not add them again.</summary>
    private static string Firewalld(EdgeRecord edge) =>
        "if firewall-cmd --state >/dev/null 2>&1; then for scope in '' --permanent; do "
        + $"firewall-cmd -q $scope --add-port={edge.Port}/udp; "
        + "firewall-cmd -q $scope --zone=trusted --add-interface=%i; done || true; fi";

    /// <summary>A start that fails runs no PostDown, so each command cleans up after itself.</summary>
    private static string Load(IEnumerable<string> parts) => string.Join(
        '\n', parts.Select(part => $"PostUp = nft 'table {Table} {{ {part}; }}' || {{ {DeleteTable}; false; }}"));

    private static string Chain(string name, params IEnumerable<string> rules) =>
        $"chain {name} {{ {string.Join("; ", rules)}; }}";

    private static string SetZone(EdgeHost host) => $"ct original zone set {host.Number} accept";

    private static string ActiveSet(EdgeHost host) => $"active{host.Number}";

    private static string IsActive(EdgeHost host) => $"{Flag} @{ActiveSet(host)}";

    private static string IsFrom(EdgeHost host) => $"ip saddr {EdgeAddresses.Of(host)}";
}
