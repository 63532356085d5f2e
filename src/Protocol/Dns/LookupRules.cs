namespace MeshNet.Protocol.Dns;

/// <summary>
/// Which outside names a container with an egress list may look up, and from where (docs/internals/design/egress.md).
/// </summary>
public sealed record LookupRules(EgressList List)
{
    public const ushort Port = 53;

    public static readonly LookupRules Pending = new(EgressList.None) { IsPending = true };

    /// <summary>The list or its exit is not known yet, so outside lookups wait.</summary>
    public bool IsPending { get; init; }

    /// <summary>Lookups that the list does not allow are recorded, but pass.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The servers that are asked through an exit host or edge; null if lookups leave locally.</summary>
    public ValueArray<IPAddress>? ExitServers { get; init; }

    /// <summary>The names of this host's containers on the container's mesh networks, which Docker knows too.</summary>
    public ValueArray<string> Neighbours { get; init; }

    public bool RefusesUnlisted => !IsDryRun && !AllowsAnyName(List);

    /// <summary>Docker's resolver forwards whatever it does not know, and may do so from the host.</summary>
    public bool GuardsEngine => RefusesUnlisted || ExitServers is not null;

    public bool HasNames => List.Rules.Any(rule => rule.Name is not null);

    /// <summary>The listed names that Docker's resolver may forward while the daemon is down.</summary>
    public IEnumerable<string> ExactNames =>
        List.Rules.Select(rule => rule.Name).OfType<string>().Where(DomainPattern.IsName);

    public static bool AllowsAnyName(EgressList list) => list.Rules.Any(
        rule => IsDnsServer(rule) || rule is { Name: null, Subnet: null or { PrefixLength: 0 } });

    /// <summary>An entry without ports, or with a range, is not meant to open lookups.</summary>
    public static bool IsDnsServer(EgressRule rule) => rule.Ports is { First: Port, Last: Port };

    /// <returns>The exit hosts, joined by '+', if all internet traffic leaves from one; else null.</returns>
    public static string? FindExits(EgressList list)
    {
        if (list.Rules.All(rule => rule.Exits.Length == 0))
        {
            return null;
        }

        // An entry with "internet" takes precedence over a name.
        bool hidesNames = list.Rules.Any(rule => rule is { Name: null, Subnet: null, Ports: null });
        EgressRule[] outward =
            [.. list.Rules.Where(rule => ReachesInternet(rule) && !(hidesNames && rule.Name != null))];
        bool isAllThroughExits = outward.Length > 0 && outward.All(rule => rule.Exits.Length > 0);
        return isAllThroughExits && AllowsAnyName(list) ? outward[^1].Exits : null;
    }

    public static bool ReachesInternet(EgressRule rule) =>
        rule.Intersect(new(Subnet: null, IsInternet: true, Ports: null)) is not null;

    /// <summary>The two rules that allow queries to a server.</summary>
    public static IEnumerable<EgressRule> RulesFor(IPAddress server) =>
        from protocol in ImmutableArray.Create("udp", "tcp")
        select new EgressRule(EgressRule.Only(server), IsInternet: false, new(protocol, Port, Port));

    public bool Lists(string name) => DomainPattern.IsName(name) && List.Rules.Any(rule => rule.CoversName(name));
}
