using MeshNet.Linux.Host;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Linux.Ingress;

/// <summary>
/// The host's rules between the DNAT of an ingress connection and its container. For the route lookup and the forward
/// chains, a request's destination is the alias of <see cref="AliasRoutes"/>. See also <see cref="ReplyRules"/>.
/// </summary>
internal sealed class DeliveryRules(IngressRoute[] routes, TransitAddresses family)
{
    private const int UsualTtl = 64;

    /// <summary>
    /// Of two veths with one address, the older is about to be forgotten, and leads nowhere until then.
    /// </summary>
    private readonly IngressVeth[] _veths =
    [
        .. routes.SelectMany(route => route.Containers)
            .SelectMany(container => container.Veths)
            .Where(veth => veth.Address.AddressFamily == family.Family)
            .OrderBy(veth => veth.Index)
            .DistinctBy(veth => veth.Address),
    ];

    /// <summary>A rule for the forward chain.</summary>
    public string Accept => ForVeths(
        $"{Ip} daddr {family.Containers} oifname {{ {List(veth => $"\"{veth.Name}\"")} }} ct status dnat accept");

    public string Chains => UserNamespace.ForbidsPayloadWrites ? "" : $$"""
        chain request {
            {{ForVeths($"{Ip} daddr set {Ip} daddr map {{ {List(veth => $"{veth.Address} : {veth.Alias}")} }}")}}
        }
        chain labelled {
            ct direction original goto request
            {{family.Ttl}} 1 {{family.Ttl}} set {{UsualTtl}}
        }
        chain aliases {
            type filter hook prerouting priority {{HookPriority.IngressAlias}}; policy accept;
            ct label {{IngressMark.Label}} goto labelled
        }
        chain deliver {
            {{Ip}} daddr {{family.Containers}} {{Ip}} daddr set ct reply {{Ip}} saddr
            {{family.Ttl}} set {{IngressMark.Ttl}}
        }
        chain delivery {
            type filter hook postrouting priority {{HookPriority.IngressDelivery}}; policy accept;
            ct label {{IngressMark.Label}} ct direction original goto deliver
        }
        """;

    /// <summary>
    /// An SNAT rule. Another host sends its local clients from its transit address, with the highest TTL. They get the
    /// container's gateway as their source, as at a published port.
    /// </summary>
    public string LocalClients => ForVeths($"{Ip} saddr {family.Hosts} {family.Ttl} {IngressMark.Ttl - 1} "
        + $"snat to {Ip} daddr map {{ {List(veth => $"{veth.Alias} : {veth.Gateway}")} }}");

    private string Ip => family.Keyword;

    /// <summary>nftables has no empty literal.</summary>
    private string ForVeths(string rule) => _veths.Length == 0 ? "" : rule;

    private string List(Func<IngressVeth, string> element) => string.Join(", ", _veths.Select(element));
}
