namespace MeshNet.Protocol.Policy;

/// <summary>Advice for entries of <c>meshnet.allow</c> that are written like those of an egress list.</summary>
internal static class AllowSpelling
{
    private const string Example = "write it like 'from:web tcp/5432'";

    public static bool IsNoName(string sender) => sender.AsSpan().ContainsAny(":/@*") || IsOutside(sender)
        || AllowAddress.IsMeant(sender);

    public static string Advise(string entry)
    {
        bool hasFrom = entry.StartsWith(AllowLabel.From, StringComparison.OrdinalIgnoreCase);
        string rest = hasFrom ? entry[AllowLabel.From.Length..] : entry;
        if (AllowAddress.IsMeant(entry))
        {
            return AdviseAddress(rest);
        }

        if (EgressList.Parse(rest).Rules is [EgressRule rule, ..] && (!hasFrom || IsOutside(rule)))
        {
            string port = rule.Ports is { } range ? $" {range.Protocol}/{range.Numbers}" : "";
            return $"name the sending container or service, as in 'from:NAME{port}'. "
                + $"To let this container connect there, put '{rest}' into {EgressList.Label}";
        }

        if (rest.Split([' ', '\t', ':'], StringSplitOptions.RemoveEmptyEntries) is not [string first, .. var others])
        {
            return Example;
        }

        string name = first.Split('@')[0];
        PortRange[] ports = [.. others.Select(PortRange.ParseLabel).OfType<PortRange>()];
        bool isName = name is [char start, ..] && char.IsLetter(start) && !IsNoName(name);
        if (ports.Length != others.Length || !(isName || name == AllowRule.AnySource))
        {
            return Example;
        }

        string spelled = $"from:{name}{string.Concat(ports.Select(one => $" {one.Protocol}/{one.Numbers}"))}";
        return name == "none" ? "leave the label empty to accept nothing" : $"write '{spelled}'";
    }

    private static string AdviseAddress(string text) => EgressList.Parse(text).Rules switch
    {
        [{ Subnet: { } subnet, Exits: "" } rule] when AllowAddress.Parse($"{rule with { Ports = null }}") == subnet =>
            $"write 'from:{rule}'",
        _ => $"write it like 'from:198.51.100.0/24 tcp/443' or 'from:2001:db8::7'{AddressText.Hint(text)}",
    };

    private static bool IsOutside(string text) => EgressList.Parse(text).Rules.Any(IsOutside);

    /// <summary>A domain name without a wildcard may be a container's alias.</summary>
    private static bool IsOutside(EgressRule rule) => rule.Name is null or ['*', ..];
}
