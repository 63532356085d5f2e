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
        + "'internet tcp/80,443, api.example.com, 192.168.1.20:445, 10.0.0.0/24@HOST'. "
        + "Domain names and IPv6 are not possible with @";

    /// <summary>Why the text is invalid. The list then allows nothing: the bad entry may name an exit host.</summary>
    public string? Error { get; private init; }

    public static EgressList Invalid(string error) => None with { Error = error };

    public static EgressList Parse(string text)
    {
        string[] entries = text.Trim().Trim('"', '\'').ToLowerInvariant()
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        List<EgressRule> rules = [];
        foreach (string entry in entries is ["none"] ? [] : JoinPorts(entries))
        {
            if (ParseEntry(entry) is not { } some)
            {
                string fault = entry == "none" ? "is invalid beside others" : "is invalid";
                return Invalid($"the entry '{Printable.Shorten(Printable.Of(entry))}' {fault}");
            }

            rules.AddRange(some);
        }

        return rules.Count > RulesMax
            ? Invalid($"it has {rules.Count} rules, and the limit is {RulesMax}")
            : new([.. rules.Distinct().OrderBy(Breadth)]);
    }

    /// <summary>Parses the destinations that an exit host serves.</summary>
    public static EgressList ParseOffer(string text)
    {
        EgressList list = Parse(text);
        EgressRule? wrong = list.Rules.FirstOrDefault(
            rule => rule.Exits.Length > 0 || rule.Name is not null || IsIpv6(rule.Subnet));
        return wrong is not null
            ? Invalid($"'{wrong}' is not possible: an exit host serves only IPv4 addresses, and has no @")
            : list;
    }

    /// <summary>The traffic that both lists allow. Rules beyond the limit are left out, which allows less.</summary>
    public EgressList Intersect(EgressList other)
    {
        IEnumerable<EgressRule?> common = Rules.SelectMany(rule => other.Rules.Select(rule.Intersect));
        return new([.. common.OfType<EgressRule>().Distinct().Take(RulesMax)]) { Error = Error ?? other.Error };
    }

    /// <summary>Whether one of the other list's rules covers each of these, and none has another exit for it.</summary>
    public bool IsWithin(EgressList other) => Rules.All(rule =>
    {
        // A name has no exit host, so it intersects only rules without one.
        EgressRule local = rule with { Exits = "" };
        foreach (EgressRule limit in other.Rules.Except(Rules.TakeWhile(earlier => earlier != rule)))
        {
            EgressRule? common = local.Intersect(limit with { Exits = "" });
            if (common is not null && limit.Exits != rule.Exits)
            {
                return false;
            }

            if (common == local || (common == local with { IsInternet = true } && IsPublic(rule.Subnet)))
            {
                return true;
            }
        }

        return false;
    });

    public override string ToString() => Rules.IsEmpty ? "none" : string.Join(", ", Rules);

    /// <summary>Of two rules for the same traffic, the one with an exit host wins.</summary>
    private static (int, bool, int, bool) Breadth(EgressRule rule) =>
        (-(rule.Subnet?.PrefixLength ?? 0), !rule.IsInternet, rule.Ports?.Count ?? int.MaxValue, rule.Exits == "");

    private static bool IsPublic(IPNetwork? subnet) => subnet is { } some
        && !EgressRule.NotPublic.Any(range => some.Contains(range.BaseAddress) || range.Contains(some.BaseAddress));

    private static bool IsIpv6(IPNetwork? subnet) => subnet?.BaseAddress.GetAddressBytes().Length > sizeof(uint);

    /// <summary>In "internet udp/53,123", a comma goes on with the entry's ports and their protocol.</summary>
    private static List<string> JoinPorts(string[] entries)
    {
        List<List<string>> joined = [];
        PortRange? last = null;
        foreach (string entry in entries)
        {
            string first = Words(entry)[0].Split('@')[0];
            if (last is { } before && PortRange.ParseLabel(first) is not null)
            {
                joined[^1].Add(first.Contains('/') ? entry : $"{before.Protocol}/{entry}");
            }
            else
            {
                joined.Add([entry]);
            }

            string[] words = Words(joined[^1][^1]);
            last = PortRange.ParseLabel(SplitPort(words[^1])[^1]);
        }

        return joined.ConvertAll(parts => string.Join(' ', parts));
    }

    /// <summary>Splits "192.168.1.1:80" and "[fd00::1]:80".</summary>
    private static string[] SplitPort(string word) => word switch
    {
        ['[', .. string address, ']'] => [address],
        ['[', .. string rest] when rest.Split("]:") is [_, _] parts => parts,
        _ when word.Split(':') is [_, _] parts => parts,
        _ => [word],
    };

    /// <summary>The exit hosts may follow the destination, or the ports as in <c>meshnet.ingress</c>.</summary>
    private static EgressRule[]? ParseEntry(string entry)
    {
        string[] halves = string.Join('+', entry.Split('+', StringSplitOptions.TrimEntries)).Split('@', 2);
        string[] after = halves.Length == 2 ? Words(halves[1]) : [""];
        if (Words(halves[0]) is not [string first, .. string[] before] || after is not [string exits, ..])
        {
            return null;
        }

        string[] parts = SplitPort(first);
        string destination = parts[0];
        string? name = DomainPattern.IsValid(destination.TrimEnd('.')) ? destination.TrimEnd('.') : null;
        bool isInternet = destination == EgressRule.Internet || name is not null;
        IPNetwork? subnet = ParseSubnet(destination);
        PortRange?[] ports = [.. parts.Skip(1).Concat(before).Concat(after.Skip(1)).Select(PortRange.ParseLabel)];
        bool areExitsValid = exits == "" || (AreHostNames(exits) && !IsIpv6(subnet) && name is null);
        if (!areExitsValid || (subnet is null && !isInternet) || ports.Any(range => range is null))
        {
            return null;
        }

        EgressRule rule = new(subnet, isInternet, Ports: null, exits) { Name = name };
        return [.. ports.DefaultIfEmpty().Select(range => rule with { Ports = range })];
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
