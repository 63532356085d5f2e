using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Policy;

/// <summary>
/// The services to which a client is limited. They are written like the entries of <c>meshnet.allow</c> without
/// <c>from:</c>, and each rule's <see cref="AllowRule.From"/> names a destination: "photos tcp/80,443, wiki". A colon
/// may stand before the ports, as in a URL.
/// </summary>
public static class Destinations
{
    /// <limit of="Hosts" beyond="refused">Characters in a WireGuard client's <c>--to</c></limit>
    public const int LengthMax = 4096;

    /// <returns>Null unless every entry is valid, and there is at least one.</returns>
    public static ValueArray<AllowRule>? Parse(string text)
    {
        IEnumerable<string> parts = text.Split(',', StringSplitOptions.TrimEntries)
            .Select(part => part.Split(':', 2) is [var name, var ports] && AllowLabel.StartsWithPort(ports)
                ? $"{name} {ports}"
                : part)
            .Select(part => AllowLabel.StartsWithPort(part) ? part : AllowLabel.From + part);
        (ImmutableArray<AllowRule> rules, string? problem) =
            text.Length <= LengthMax ? AllowLabel.Read(string.Join(',', parts)) : ([], null);
        return problem is null && !rules.IsEmpty && rules.All(IsName)
            ? (ValueArray<AllowRule>)rules
            : default(ValueArray<AllowRule>?);

        static bool IsName(AllowRule rule) => DnsName.IsValid(rule.From) && !AllowAddress.IsIn(rule);
    }

    /// <summary>
    /// Shortens a name as the device resolves it, such as photos.home.meshnet.internal, to the container's.
    /// </summary>
    /// <param name="networks">The client's.</param>
    /// <returns>The rule to store, or why there is none.</returns>
    public static (AllowRule Rule, string? Error) Unqualify(AllowRule rule, NetworkView[] networks, MeshView view)
    {
        const string Suffix = $".{NameTable.Domain}";
        string name = rule.From.EndsWith(Suffix, StringComparison.Ordinal) ? rule.From[..^Suffix.Length] : rule.From;
        NetworkView? named = view.Networks.Values.Where(one => !one.Closing && IsIn(name, one))
            .MaxBy(one => one.Record.Name.Length);
        if (networks.Any(network => Matching(rule, ServiceDirectory.Of(network), view.Self).Any()))
        {
            return (rule, null);
        }

        string bare = $"{NetworkNames.Bare(named is null ? name : name[..^(named.Record.Name.Length + 1)])}";
        ServiceAnswer? ambiguous = networks.Select(one => ServiceDirectory.Of(one).Resolve(new(view.Self), bare))
            .FirstOrDefault(answer => answer.Reason == NameReason.Ambiguous);
        string? error = named switch
        {
            _ when ambiguous is not null => ambiguous.Explain(view),
            null => null,
            _ when networks.All(own => own.Id != named.Id) =>
                $"{rule.From} is in network {named.Record.Name}, which the client lacks: add it with --network",
            _ when networks.Length > 1 =>
                $"a name covers all of the client's networks: write {bare} instead of {rule.From}, or give only "
                    + $"--network {named.Record.Name}",
            _ => null,
        };
        return (rule with { From = bare }, error);

        static bool IsIn(string name, NetworkView network) =>
            name.EndsWith($".{NameComparer.Fold(network.Record.Name)}", StringComparison.Ordinal);
    }

    /// <summary>A limited client's rules that name a container; null for any other sender.</summary>
    public static IEnumerable<AllowRule>? RulesFor(NetworkView network, EndpointView from, EndpointView to) =>
        from.Record.Client is { Destinations.IsEmpty: false } client
        && ServiceDirectory.Of(network) is var services
            ? client.Destinations.Where(rule => Matching(rule, services, from.Owner).Any(one => one.Id == to.Id))
            : null;

    public static string ToText(ValueArray<AllowRule> rules) => string.Join(", ", rules.Select(ToText));

    private static string ToText(AllowRule rule) => $"{rule}"[AllowLabel.From.Length..];

    /// <summary>The containers of the service that a rule's name means on the client's host, healthy or not.</summary>
    public static IEnumerable<EndpointView> Matching(AllowRule rule, ServiceDirectory services, NodeId host) =>
        services.Resolve(new(host), rule.From).Members.Endpoints
            .Where(one => one is { IsContainer: true, HasAddress: true });

    /// <summary>False only for a limited client, and a container or port that is not among its destinations.</summary>
    /// <param name="protocol">Empty asks about all traffic, which pings require.</param>
    public static bool Allow(NetworkView network, EndpointView from, EndpointView to, string protocol, ushort port) =>
        RulesFor(network, from, to)?.Any(rule => rule.Protocol.Length == 0 || rule.Ports.Contains(protocol, port)) ?? true;

    /// <summary>A sentence that says what a new client can reach.</summary>
    public static string Describe(ClientView client)
    {
        NetworkView[] networks = [.. client.Endpoints.Select(own => own.Network)];
        string place = string.Join(" and ", networks.Select(network => network.Record.Name));
        ValueArray<AllowRule> rules = client.Record.Destinations;
        if (rules.IsEmpty)
        {
            string[] all =
            [
                .. networks.SelectMany(network => network.Endpoints.Values).Where(one => one.IsContainer)
                    .Select(one => one.Title).Distinct().Order(StringComparer.Ordinal),
            ];
            return $"{client.Name} can reach every port of every container in {place}, unless a policy denies it "
                + $"(now: {(all.Length == 0 ? "none" : Printable.List(all))}). To share only one service, add the "
                + "client with an option such as --to 'photos tcp/80'.";
        }

        ServiceDirectory[] names = [.. networks.Select(ServiceDirectory.Of)];
        NodeId host = client.Endpoints[0].Endpoint.Owner;
        string[] absent =
        [
            .. rules.Where(rule => !names.Any(network => Matching(rule, network, host).Any()))
                .Select(rule => rule.From).Distinct(),
        ];
        string warning = absent.Length == 0
            ? ""
            : $" Warning: no container in {place} is named {Printable.List(absent)}, so that allows nothing "
                + ShellCommand.Of($"until one is. If it is a mistake, run 'meshnet client rm {client.Name}'.");
        return $"{client.Name} is limited to {ToText(rules)} in {place}.{warning}";
    }
}
