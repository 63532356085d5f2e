using MeshNet.Linux.Host;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Linux.Ingress;

/// <summary>
/// The host's rules between the DNAT of an ingress connection and its container. For the route lookup, a
/// request's destination is the alias of <see cref="AliasRoutes"/>. See also <see cref="ReplyRules"/>.
/// </summary>
internal sealed class DeliveryRules(IngressRoute[] routes, TransitAddresses family)
{
    private const int UsualTtl = 64;
    private const string Reserved = "240.0.0.0/4";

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
        $"{Ip} daddr {family.Containers} oifname {{ {List(veth => $"\"{veth.Name}\"")} }} ct status dnat goto show");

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
        chain delivery {
            type filter hook postrouting priority {{HookPriority.IngressDelivery}}; policy accept;
            ct label {{IngressMark.Label}} ct direction original {{family.Ttl}} set {{IngressMark.Ttl}}
        }
        """;

    /// <summary>
    /// An SNAT rule. Another host sends its local clients from its transit address, with the highest TTL. They get the
    /// container's gateway as their source, as at a published port.
    /// </summary>
    public string LocalClients => ForVeths($"{IsLocalClient} snat to {Gateway}");

    private string Ip => family.Keyword;

    private string IsLocalClient => $"{Ip} saddr {family.Hosts} {family.Ttl} {IngressMark.Ttl - 1}";

    private string Gateway => $"{Ip} daddr map {{ {List(veth => $"{veth.Address} : {veth.Gateway}")} }}";

    /// <summary>
    /// The chain "show", which makes a routed request look to the operator's forward chains as one to a published port
    /// does (I11), and the chain that undoes that.
    /// </summary>
    /// <param name="standIn">See <see cref="HostBridges.StandIn"/>. The IPv6 addresses are private already.</param>
    public string ForOperator(IPAddress standIn)
    {
        if (UserNamespace.ForbidsPayloadWrites)
        {
            return "chain show {\n}";
        }

        string toContainer = $"{Ip} daddr {family.Containers} {Ip} daddr set ct reply {Ip} saddr";
        return family == TransitAddresses.V6 ? $"chain show {{\nct direction original {toContainer}\n}}" : $$"""
            chain show {
                ct direction reply accept
                {{toContainer}}
                ip daddr {{Reserved}} ip saddr != {{Reserved}} ip daddr set {{standIn}} accept
                {{ForVeths($"{IsLocalClient} ip saddr set {Gateway}")}}
                {{ForVeths($"ip saddr {family.Hosts} ct status snat ip saddr set {Gateway}")}}
            }
            chain shown {
                type filter hook forward priority {{HookPriority.AfterFilter}}; policy accept;
                ip daddr {{standIn}} ct status dnat ip daddr set ct reply ip saddr
                ct original ip saddr {{family.Hosts}} ct label {{IngressMark.Label}} goto source
            }
            chain source {
                ct direction original ip saddr set ct original ip saddr
            }
            """;
    }

    /// <summary>nftables has no empty literal.</summary>
    private string ForVeths(string rule) => _veths.Length == 0 ? "" : rule;

    private string List(Func<IngressVeth, string> element) => string.Join(", ", _veths.Select(element));
}
