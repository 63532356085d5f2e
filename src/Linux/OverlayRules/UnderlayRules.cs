namespace MeshNet.Linux.OverlayRules;

/// <summary>
/// The nftables rules that guard the VXLAN port, which the kernel leaves open to all: only packets from members' underlay addresses are decapsulated, and none
/// that a local container sends, whatever their path. Without the flow cache, every overlay packet passes four of the
/// chains, so each rule begins with the match that ends it soonest.
/// </summary>
internal static class UnderlayRules
{
    /// <summary>Two meshes on one host have two ports, so each has a table.</summary>
    public const string TablePrefix = "meshnet_vxlan_";

    public const string Strangers = "strangers";
    public const string Containers = "containers";
    public const string MembersIPv4 = "members4";
    public const string MembersIPv6 = "members6";
    public const string OwnIPv4 = "own4";
    public const string OwnIPv6 = "own6";

    public static string Table(ushort port) => $"inet {TableName(port)}";

    /// <summary>Without the family.</summary>
    public static string TableName(ushort port) => string.Create(CultureInfo.InvariantCulture, $"{TablePrefix}{port}");

    public static string Body(ushort port) => string.Create(CultureInfo.InvariantCulture, $$"""
        set {{MembersIPv4}} {
            type ipv4_addr
        }
        set {{MembersIPv6}} {
            type ipv6_addr
        }
        set {{OwnIPv4}} {
            type ipv4_addr
        }
        set {{OwnIPv6}} {
            type ipv6_addr
        }
        set vpn_peers {
            type ipv4_addr
            size 65535
            flags dynamic
        }
        chain refuse_container {
            counter name {{Containers}} drop
        }
        # A container can spoof a member's address, but then fails the reverse path check. Interfaces without a kind are network cards, and
        # are exempt: a multihomed member may reply through another.
        chain wrong_path {
            meta iifkind "bridge" goto refuse_container
            meta iifkind "veth" goto refuse_container
            meta iifkind "tun" goto refuse_container
        }
        # The first match spares bonds the route lookup, and network cards too, for which it fails.
        chain prerouting {
            type filter hook prerouting priority raw; policy accept;
            meta iifkind != "bond" udp dport {{port}} fib saddr . iif oif missing goto wrong_path
        }
        chain input {
            type filter hook input priority raw; policy accept;
            th dport != {{port}} accept
            ip saddr @{{MembersIPv4}} accept
            ip6 saddr @{{MembersIPv6}} accept
            udp dport {{port}} counter name {{Strangers}} drop
        }
        chain forward {
            type filter hook forward priority raw; policy accept;
            udp dport {{port}} ip daddr @{{MembersIPv4}} ip saddr != @{{MembersIPv4}} goto refuse_container
            udp dport {{port}} ip6 daddr @{{MembersIPv6}} ip6 saddr != @{{MembersIPv6}} goto refuse_container
        }
        # Peers trust this host's source address, so masqueraded packets are dropped. Our own pass, because an operator's rule may
        # masquerade everything.
        chain masqueraded {
            ct original ip saddr != @{{OwnIPv4}} goto refuse_container
            ct original ip6 saddr != @{{OwnIPv6}} goto refuse_container
        }
        chain postrouting {
            type filter hook postrouting priority {{HookPriority.AfterSourceNat}}; policy accept;
            ct status snat udp dport {{port}} goto masqueraded
        }
        # Packets of containers in the host's network have a socket owner, and those of the kernel's VXLAN do not. A packet without
        # the VXLAN flag, such as a probe of `meshnet doctor`, is never decapsulated.
        chain sockets {
            @th,64,8 & 0x8 == 0x0 accept
            meta mark & {{FirewallMark.OwnVxlan}} != 0 accept
            counter name {{Containers}} drop
        }
        # When a VPN stops, the default route would take its packets out in clear. IPv6 sends even from an address that
        # is gone. IPv4 does not, but keeps the address of a link that is down.
        chain leaving {
            meta nfproto ipv6 fib saddr type != local drop
            meta nfproto ipv4 meta oiftype != ether fib saddr . oif type local add @vpn_peers { ip daddr }
            ip daddr @vpn_peers meta oiftype ether fib saddr . oif type != local drop
            meta skuid 0-4294967295 goto sockets
        }
        chain output {
            type filter hook output priority raw; policy accept;
            udp dport {{port}} goto leaving
        }

        """);
}
