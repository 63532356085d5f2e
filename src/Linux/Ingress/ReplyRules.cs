namespace MeshNet.Linux.Ingress;

/// <summary>
/// The nftables table in a container with an ingress port. It recognises ingress requests by their TTL, and sends their
/// replies out by the same interface, also past a VPN. The replies get a TTL with which the host forwards them only
/// while it has its ingress rules, so a flush cannot send them out in clear (I12).
/// </summary>
/// <param name="mayRewrite">False where the kernel refuses payload writes, as under Docker's userns-remap.</param>
/// <param name="isNarrow">Every UDP reply needs the replies' route, because that has a smaller MTU.</param>
internal sealed class ReplyRules(ContainerEntry entry, bool mayRewrite, bool isNarrow)
{
    public const string Table = "inet meshnet_replies";

    /// <limit of="Hosts" beyond="further clients' datagrams are dropped">
    /// UDP ingress clients of a container within 2 minutes
    /// </limit>
    private const int UdpClientsMax = 1_048_576;

    private string Ip => entry.Family.Keyword;

    private string Name => $"\"{entry.Interface.Name}\"";

    private string Clients => $"{Ip}_clients";

    private string Sender => $"{Ip} saddr . udp sport . udp dport";

    private string Receiver => $"{Ip} daddr . udp dport . udp sport";

    private string IsTcpReply => $"{Ip} saddr {entry.Own.Address} ct label {IngressMark.Label}";

    private string IsUdpReply => $"{Receiver} @{Clients}";

    /// <summary>
    /// Conntrack would not know a UDP reply, because a server at the wildcard address sends it from the address of its
    /// default route. So a set has the clients.
    /// </summary>
    public string Body => $$"""
        set {{Clients}} {
            type {{(entry.Own.IsIpv6 ? "ipv6_addr" : "ipv4_addr")}} . inet_service . inet_service
            size {{UdpClientsMax}}
            flags dynamic,timeout
            timeout 2m
        }
        chain {{Ip}}_request {
            meta l4proto tcp ct label set {{IngressMark.Label}} accept
            update @{{Clients}} { {{Sender}} } accept
            meta l4proto udp drop
        }
        chain {{Ip}}_requests {
            type filter hook prerouting priority {{HookPriority.IngressLink}}; policy accept;
            {{IsRequest}} goto {{Ip}}_request
            delete @{{Clients}} { {{Sender}} }
        }
        chain {{Ip}}_routing {
            type route hook output priority {{HookPriority.ReplyRouting}}; policy accept;
            oifname != {{Name}} {{IsTcpReply}} meta mark set {{RoutingTable.IngressReplies}}
            {{IsUdpReply}} update @{{Clients}} { {{Receiver}} } {{RouteUdp}}
        }
        {{(mayRewrite ? Rewriting : "")}}

        """;

    private string IsRequest => $"{entry.Family.Ttl} {IngressMark.Ttl - entry.Routers} iifname {Name} "
        + $"{Ip} daddr {entry.Own.Address} {Ip} saddr != {entry.Own.Subnet}";

    private string RouteUdp => $"{(isNarrow ? "" : $"oifname != {Name}")} meta mark set {RoutingTable.IngressReplies}";

    private string Rewriting => $$"""
        chain {{Ip}}_sources {
            type filter hook output priority {{HookPriority.IngressUdpSource}}; policy accept;
            oifname != {{Name}} {{IsUdpReply}} {{Ip}} saddr set {{entry.Own.Address}}
        }
        chain {{Ip}}_expiry {
            type filter hook postrouting priority {{HookPriority.IngressDelivery}}; policy accept;
            oifname != {{Name}} accept
            {{IsTcpReply}} {{entry.Family.Ttl}} set {{1 + entry.Routers}} accept
            {{IsUdpReply}} {{entry.Family.Ttl}} set {{1 + entry.Routers}}
        }
        """;
}
