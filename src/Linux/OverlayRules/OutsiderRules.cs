using MeshNet.Linux.Names;
using MeshNet.Protocol.Policy;

namespace MeshNet.Linux.OverlayRules;

/// <summary>
/// Marks the packets for a routed network's containers that a rule with an address admits, so that
/// <see cref="PolicyRules"/> accepts them. Subnets and port ranges may overlap, so they are rules and no set. They have
/// a table of their own, because replacing the policy's would lose its counts.
/// </summary>
internal static class OutsiderRules
{
    public const string Table = $"bridge {OverlayNames.PolicyTable}_outsiders";

    /// <returns>Null if no container has such a rule.</returns>
    public static string? Body(OverlayPlan plan)
    {
        string[] rules =
        [
            .. from link in plan.Locals
               from entry in link.AllowEntries?.Items ?? []
               where entry.Source is not null
               select Admit(link.Name, entry),
        ];
        IEnumerable<IPAddress> own = plan.Gateways.Select(Ipv4.ToAddress).Append(plan.Ipv6Gateway).OfType<IPAddress>();
        return rules.Length == 0 ? null : Body(own, rules);
    }

    /// <param name="gateways">The host masquerades its other containers to these, so no rule admits them.</param>
    public static string Body(IEnumerable<IPAddress> gateways, IEnumerable<string> rules) => $$"""
        chain forward {
            type filter hook forward priority filter - 1; policy accept;
            {{string.Join('\n', gateways.Select(one => $"{TransitAddresses.For(one).Keyword} saddr {one} accept"))}}
            {{string.Join('\n', rules)}}
        }

        """;

    /// <summary>The nftables expressions for a rule's sender and ports.</summary>
    public static string Match(AllowRule rule)
    {
        string source = AllowAddress.Parse(rule.From) is { } subnet
            ? $"{TransitAddresses.For(subnet.BaseAddress).Keyword} saddr {subnet} "
            : "";
        return rule.Protocol.Length == 0 ? source : $"{source}{rule.Protocol} dport {rule.Ports.Numbers}";
    }

    public static string Admit(string link, AllowEntry entry)
    {
        AllowRule rule = new(entry.Source!, entry.Protocol, entry.Port) { Further = entry.Further };
        return $"ether saddr {entry.From} oifname \"{link}\" {Match(rule)} "
            + $"meta mark set {FirewallMark.AdmittedOutsider} accept";
    }
}
