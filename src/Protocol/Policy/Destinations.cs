using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Policy;

/// <summary>
/// The services to which a client is limited. They are written like the entries of <c>meshnet.allow</c> without
/// <c>from:</c>, and each rule's <see cref="AllowRule.From"/> names a destination: "photos tcp/80,443, wiki".
/// </summary>
public static class Destinations
{
    /// <limit of="Hosts" beyond="refused">Characters in a WireGuard client's <c>--to</c></limit>
    public const int LengthMax = 4096;

    /// <returns>Null unless every entry is valid, and there is at least one.</returns>
    public static ValueArray<AllowRule>? Parse(string text)
    {
        IEnumerable<string> parts = text.Split(',', StringSplitOptions.TrimEntries)
            .Select(part => AllowLabel.StartsWithPort(part) ? part : AllowLabel.From + part);
        (ImmutableArray<AllowRule> rules, string? problem) =
            text.Length <= LengthMax ? AllowLabel.Read(string.Join(',', parts)) : ([], null);
        return problem is null && !rules.IsEmpty && rules.All(rule => DnsName.IsValid(rule.From))
            ? (ValueArray<AllowRule>)rules
            : default(ValueArray<AllowRule>?);
    }

    public static string ToText(AllowRule rule) => $"{rule}"[AllowLabel.From.Length..];

    /// <summary>The containers that have a rule's name, healthy or not.</summary>
    public static IEnumerable<EndpointView> Matching(AllowRule rule, NetworkNames network) =>
        network.AllNamed(rule.From).Where(one => one is { IsContainer: true, HasAddress: true });

    /// <summary>False only for a limited client, and a container or port that is not among its destinations.</summary>
    /// <param name="protocol">Empty asks about all traffic, which pings require.</param>
    public static bool Allow(EndpointView from, EndpointView to, string protocol, ushort port) =>
        from.Record.Client is not { Destinations.IsEmpty: false } client
        || client.Destinations.Any(rule => NameIndex.NamesOf(to).Contains(rule.From)
            && (rule.Protocol.Length == 0 || rule.Ports.Contains(protocol, port)));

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

        NetworkNames[] names = [.. networks.Select(network => new NetworkNames(network))];
        string[] absent =
        [
            .. rules.Where(rule => !names.Any(network => Matching(rule, network).Any()))
                .Select(rule => rule.From).Distinct(),
        ];
        string warning = absent.Length == 0 ? "" : $" No container there is named {Printable.List(absent)} now.";
        return $"{client.Name} is limited to {string.Join(", ", rules.Select(ToText))} in {place}.{warning}";
    }
}
