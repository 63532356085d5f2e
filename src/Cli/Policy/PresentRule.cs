using MeshNet.Contracts;
using MeshNet.Protocol.Policy;

namespace MeshNet.Cli.Policy;

/// <summary>A rule that a watched service has already. A suggestion keeps it, as it may be for a rare job.</summary>
/// <param name="Peer">The entry without its ports: "from:web", or "internet@edge".</param>
/// <param name="Ports">Null for all traffic.</param>
internal sealed record PresentRule(bool IsInbound, string Peer, PortRange? Ports, Predicate<ConnectionRow> HasPeer)
{
    /// <summary>It admits an outside address. Such connections are not recorded, so they cannot be missed.</summary>
    public bool IsOutside => IsInbound && AllowAddress.IsMeant(Peer);

    /// <summary>The rules of ended containers count only if none runs: the user may have removed some since.</summary>
    public static PresentRule[] Of(ContainerAccess[] replicas)
    {
        ContainerAccess[] current = replicas.All(one => one.Ended) ? replicas : [.. replicas.Where(one => !one.Ended)];
        IEnumerable<PresentRule> inbound =
            from rule in current.SelectMany(one => AllowLabel.Read(one.Allow ?? "").Rules).Distinct()
            where rule != AllowRule.Everything
            let ports = rule.Protocol.Length > 0 ? rule.Ports : (PortRange?)null
            select new PresentRule(IsInbound: true, $"{rule with { Protocol = "" }}", ports, row => Admits(rule, row));
        IEnumerable<PresentRule> outbound =
            from rule in current.SelectMany(one => EgressList.Parse(one.Egress ?? "").Rules).Distinct()
            let destination = $"{rule with { Ports = null }}"
            select new PresentRule(IsInbound: false, destination, rule.Ports, row => Reaches(rule, row));
        return [.. inbound, .. outbound];
    }

    public bool Covers(ConnectionRow row) => row.Inbound == IsInbound
        && (Ports is not { } ports || (PortRange.ParseLabel(row.What) is { } used && ports.Contains(used)))
        && HasPeer(row);

    public override string ToString() => Ports is { } ports ? $"{Peer} {ports.Protocol}/{ports.Numbers}" : Peer;

    private static bool Admits(AllowRule rule, ConnectionRow row) =>
        rule.From.Length == 0 || row.Names.Append(row.Peer).Any(name => NameComparer.AreOne(name, rule.From));

    private static bool Reaches(EgressRule rule, ConnectionRow row) => AddressText.Address(row.Peer) is { } address
        && (rule.Covers(address, []) || (row.Names.Any(rule.CoversName) && EgressRule.IsPublic(address, [])));
}
