namespace MeshNet.Protocol.Networks;

/// <summary>Describes how a network that is asked for differs from the mesh's, as phrases such as <c>internal: true instead of false</c>.</summary>
internal static class NetworkDifferences
{
    /// <summary>Compose's own labels, which differ between its versions.</summary>
    private const string ComposeLabels = "com.docker.compose.";

    private const string None = "none";

    /// <summary>For a draft, which has a subnet of its own.</summary>
    public static ImmutableArray<string> Of(NetworkRecord present, NetworkRecord draft) =>
    [
        .. Common(present, draft.Internal, draft.Options, draft.Auxiliary, draft.Ipv6 is not null),
        .. Value("IPv4", draft.HasIpv4, present.HasIpv4),
        .. draft.Traits.HasFlag(NetworkTraits.AnySubnet) ? [] : Value("subnet", draft.Subnets, present.Subnets),
        .. Pairs("label", draft.Labels, present.Labels).Where(phrase => !phrase.StartsWith($"label {ComposeLabels}", StringComparison.Ordinal)),
    ];

    /// <summary>For an engine network that has the subnet of the mesh's.</summary>
    public static ImmutableArray<string> Of(NetworkRecord present, BindNetwork asked) =>
    [
        .. Common(present, asked.Internal, asked.Options, asked.Auxiliary, asked.Ipv6 is not null),
        .. asked is { Ipv6.Length: > 0 } && present.Ipv6 is { } ipv6 && Ipv6Subnet.TryParse(asked.Ipv6, out Ipv6Subnet wanted) ? Value("IPv6 subnet", $"{wanted}", $"{ipv6}") : [],
        .. asked.Subnet is { } subnet ? Value("subnet", Text(asked.Further.Prepend(new(subnet, asked.Gateway))), Text(present.Parts)) : [],
    ];

    /// <summary>For a pool that overlaps the mesh's network.</summary>
    public static ImmutableArray<string> OfPool(NetworkRecord present, Block subnet, Block? range) =>
    [
        .. present.Parts.Where(part => part.Subnet == subnet).ToArray() is [var same]
            ? Value("ip-range", range?.ToString() ?? None, same.Range?.ToString() ?? None)
            : Value("subnet", $"{subnet}", string.Join(", ", present.Ipv4Texts)),
    ];

    private static IEnumerable<string> Common(
        NetworkRecord present, bool isInternal, ImmutableSortedDictionary<string, string> options, ImmutableSortedDictionary<string, string> auxiliary, bool hasIpv6) =>
    [
        .. Value("internal", isInternal, present.Internal),
        .. Value("IPv6", hasIpv6, present.Ipv6 is not null),
        .. Pairs("option", DriverOption.Normalize(options), DriverOption.Normalize(present.Options)),
        .. Pairs("aux-address", auxiliary, present.Auxiliary),
    ];

    private static string Text(IEnumerable<NetworkSubnet> parts) => string.Join(" and ", parts.Select(part => $"{part.Subnet} with gateway {Ipv4.ToText(part.Gateway)}"));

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
