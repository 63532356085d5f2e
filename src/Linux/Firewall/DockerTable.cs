using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Firewall;

/// <summary>
/// The table of Docker's nftables backend, which drops what is not for a published port. Its rules are read instead of dockerd's settings, because a changed
/// setting counts only after a restart.
/// </summary>
public sealed class DockerTable(ImmutableArray<NftablesRule> rules)
{
    public const string Name = "ip docker-bridges";

    private const string AcceptMark = $"\"bridge-accept-fwmark\": \"{FirewallMark.Accepted}/{FirewallMark.Accepted}\"";
    private const string DirectRouting = "\"allow-direct-routing\": true";

    /// <summary>Without such a table it has no rules.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static DockerTable Read(NetworkNamespace host) => new(NftablesRule.List(Name, host));

    /// <param name="what">Names the traffic.</param>
    /// <returns>Null if packets with our mark reach the containers of the bridge.</returns>
    public Problem? FindDrop(string subject, string what, string bridge)
    {
        uint mark = Convert.ToUInt32(FirewallMark.Accepted, 16);
        NftablesRule[] forward = [.. RulesOf($"filter-forward-in__{bridge}")];
        bool needsMark = forward.Any(rule => rule.Drops && rule.Matches.IsEmpty)
            && !forward.Any(rule => rule.Accepts && rule.Matches.Any(match => match.SelectsMark(mark)));

        // If the rule names further interfaces, the operator has chosen whom to trust.
        bool needsRouting =
            RulesOf("raw-PREROUTING").Any(rule => rule.Drops && rule.Matches.Any(match => match.IsNotFrom(bridge)));
        string settings = string.Join(", ", new[] { needsMark ? AcceptMark : null, needsRouting ? DirectRouting : null }.OfType<string>());
        return settings.Length == 0 ? null : FirewallProblems.DockerTableDrops.Raise(subject, (what, settings));
    }

    private IEnumerable<NftablesRule> RulesOf(string chain) => rules.Where(rule => rule.Chain == chain);
}
