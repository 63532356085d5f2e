namespace MeshNet.Messages;

/// <summary>Where a container may connect: "internet@edge1+edge2 tcp/25, 192.168.1.20 tcp/445", or "none".</summary>
/// <param name="Rules">The first rule that matches a packet decides. The narrowest come first.</param>
public sealed record EgressList(ValueArray<EgressRule> Rules)
{
    public const string Label = "meshnet.egress";

    /// <limit of="Containers" beyond="an option or setting is refused; a label allows nothing, with a problem">
    /// Rules in an egress list, one for each destination and port or range
    /// </limit>
    public const int RulesMax = 256;

    /// <limit of="Containers" beyond="the list is invalid">Characters in the exit hosts of an egress entry</limit>
    public const int ExitsLengthMax = 255;

    public static readonly EgressList None = new([]);

    public static readonly string Expected = $"none, or up to {RulesMax} destinations like "
        + "'internet tcp/80 tcp/443, 192.168.1.20, 10.0.0.0/24@HOST'. "
        + "Domain names, and IPv6 with @, are not possible";

    /// <summary>Why the text is invalid. The list then allows nothing: the bad entry may name an exit host.</summary>
    public string? Error { get; private init; }

    public static EgressList Parse(string text)
    {
        string[] entries = text.Trim().Trim('"', '\'').ToLowerInvariant()
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        List<EgressRule> rules = [];
        foreach (string entry in entries is ["none"] ? [] : entries)
        {
            if (ParseEntry(entry) is not { } some)
            {
                string fault = entry == "none" ? "is invalid beside others" : "is invalid";
                return None with { Error = $"the entry '{Printable.Shorten(Printable.Of(entry))}' {fault}" };
            }

            rules.AddRange(some);
        }

        return rules.Count > RulesMax
            ? None with { Error = $"it has {rules.Count} rules, and the limit is {RulesMax}" }
            : new([.. rules.Distinct().OrderBy(Breadth)]);
    }

    /// <summary>Parses the destinations that an exit host serves.</summary>
    public static EgressList ParseOffer(string text)
    {
        EgressList list = Parse(text);
        return list.Rules.FirstOrDefault(rule => rule.Exits.Length > 0 || IsIpv6(rule.Subnet)) is { } wrong
            ? None with { Error = $"'{wrong}' is not possible: an exit host serves only IPv4, and names no other" }
            : list;
    }

    /// <summary>The traffic that both lists allow. Rules beyond the limit are left out, which allows less.</summary>
    public EgressList Intersect(EgressList other)
    {
        IEnumerable<EgressRule?> common = Rules.SelectMany(rule => other.Rules.Select(rule.Intersect));
        return new([.. common.OfType<EgressRule>().Distinct().Take(RulesMax)]) { Error = Error ?? other.Error };
    }

    public override string ToString() => Rules.IsEmpty ? "none" : string.Join(", ", Rules);

    /// <summary>Of two rules for the same traffic, the one with an exit host wins.</summary>
    private static (int, bool, int, bool) Breadth(EgressRule rule) =>
        (-(rule.Subnet?.PrefixLength ?? 0), !rule.IsInternet, rule.Ports?.Count ?? int.MaxValue, rule.Exits == "");

    private static bool IsIpv6(IPNetwork? subnet) => subnet?.BaseAddress.GetAddressBytes().Length > sizeof(uint);

    /// <summary>The exit hosts may follow the destination, or the ports as in <c>meshnet.ingress</c>.</summary>
    private static EgressRule[]? ParseEntry(string entry)
    {
        string[] halves = string.Join('+', entry.Split('+', StringSplitOptions.TrimEntries)).Split('@', 2);
        string[] after = halves.Length == 2 ? Words(halves[1]) : [""];
        if (Words(halves[0]) is not [string destination, .. string[] before] || after is not [string exits, ..])
        {
            return null;
        }

        bool isInternet = destination == EgressRule.Internet;
        IPNetwork? subnet = ParseSubnet(destination);
        PortRange?[] ports = [.. before.Concat(after.Skip(1)).Select(PortRange.ParseLabel)];
        bool areExitsValid = exits == "" || (AreHostNames(exits) && !IsIpv6(subnet));
        if (!areExitsValid || (subnet is null && !isInternet) || ports.Any(range => range is null))
        {
            return null;
        }

        return [.. ports.DefaultIfEmpty().Select(range => new EgressRule(subnet, isInternet, range, exits))];
    }

    private static string[] Words(string text) => text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    private static bool AreHostNames(string text) =>
        text.Length <= ExitsLengthMax
        && !text.Split('+').Contains("")
        && text.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '.' or '_' or '+');

    private static IPNetwork? ParseSubnet(string text)
    {
        string[] parts = text.Split('/');
        if (text.Contains('%') || AddressText.Address(parts[0]) is not { IsIPv4MappedToIPv6: false } address)
        {
            return null;
        }

        if (parts.Length == 1)
        {
            return EgressRule.Only(address);
        }

        return IPNetwork.TryParse(text, out IPNetwork subnet) ? subnet : null;
    }
}
