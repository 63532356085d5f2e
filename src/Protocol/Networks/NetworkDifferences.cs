namespace MeshNet.Protocol.Networks;

/// <summary>Describes how a network that is asked for differs from the mesh's, as phrases such as <c>internal: true instead of false</c>.</summary>
internal static class NetworkDifferences
{
    /// <summary>Compose's own labels, which differ between its versions.</summary>
    private const string ComposeLabels = "com.docker.compose.";

    private const string None = "none";

    public static bool IsOfCompose(NetworkRecord network) => network.Labels.ContainsKey($"{ComposeLabels}network");

    public static bool AreOfOneProject(NetworkRecord one, NetworkRecord other)
    {
        const string Project = $"{ComposeLabels}project";
        return one.Labels.GetValueOrDefault(Project) == other.Labels.GetValueOrDefault(Project);
    }

    public static ImmutableArray<string> Of(NetworkRecord present, NetworkRecord asked) =>
    [
        .. Value("internal", asked.Internal, present.Internal),
        .. Value("IPv6", asked.Ipv6 is not null, present.Ipv6 is not null),
        .. Value("IPv4", asked.HasIpv4, present.HasIpv4),
        .. Pairs("option", DriverOption.Normalize(asked.Options), DriverOption.Normalize(present.Options)),
        .. Pairs("aux-address", asked.Auxiliary, present.Auxiliary),
        .. AreOfOneFile(present, asked) ? [] : OfIpv4(present, asked).Concat(OfIpv6(present, asked)),
        .. Pairs("label", asked.Labels, present.Labels)
            .Where(phrase => !phrase.StartsWith($"label {ComposeLabels}", StringComparison.Ordinal)),
    ];

    /// <summary>Their subnets can then differ only if they are automatic, which 0.4.0 does not publish.</summary>
    private static bool AreOfOneFile(NetworkRecord present, NetworkRecord asked)
    {
        const string Hash = $"{ComposeLabels}config-hash";
        return asked.Labels.TryGetValue(Hash, out string? hash) && hash == present.Labels.GetValueOrDefault(Hash);
    }

    private static IEnumerable<string> OfIpv4(NetworkRecord present, NetworkRecord asked)
    {
        if (!asked.HasIpv4 || !present.HasIpv4)
        {
            return [];
        }

        IEnumerable<string> ranges = OfParts("ip-range", part => part.Range?.ToString() ?? None);
        IEnumerable<string> all = asked.Traits.HasFlag(NetworkTraits.AnySubnet)
            ? OfParts("subnet size", part => $"/{part.Subnet.PrefixLength}")
            : OfParts("subnet", part => $"{part.Subnet}").Concat(OfParts("gateway", part => Ipv4.ToText(part.Gateway)));

        // The later differences follow from the first.
        return all.Concat(ranges).Take(1);

        IEnumerable<string> OfParts(string name, Func<NetworkSubnet, string> text) =>
            Value(name, string.Join(", ", asked.Parts.Select(text)), string.Join(", ", present.Parts.Select(text)));
    }

    private static IEnumerable<string> OfIpv6(NetworkRecord present, NetworkRecord asked)
    {
        if (asked.Ipv6 is not { } wanted || present.Ipv6 is not { } ipv6)
        {
            return [];
        }

        return asked.Traits.HasFlag(NetworkTraits.AnyIpv6Subnet)
            ? Value("IPv6 subnet size", $"/{wanted.PrefixLength}", $"/{ipv6.PrefixLength}")
            : Value("IPv6 subnet", $"{wanted}", $"{ipv6}");
    }

    private static IEnumerable<string> Pairs(string kind, ImmutableSortedDictionary<string, string> asked, ImmutableSortedDictionary<string, string> present) =>
        asked.Keys.Union(present.Keys).SelectMany(key => Optional(
            $"{kind} {Printable.Shorten(key)}", asked.GetValueOrDefault(key), present.GetValueOrDefault(key)));

    /// <summary>A missing value differs from the value "none".</summary>
    private static IEnumerable<string> Optional(string name, string? asked, string? present)
    {
        string missing = asked == None || present == None ? "not set" : None;
        return Value(name, asked ?? missing, present ?? missing);
    }

    private static IEnumerable<string> Value(string name, bool asked, bool present) => Value(name, asked ? "true" : "false", present ? "true" : "false");

    private static IEnumerable<string> Value(string name, string asked, string present) =>
        asked == present ? [] : [$"{name}: {Printable.Shorten(asked)} instead of {Printable.Shorten(present)}"];
}
