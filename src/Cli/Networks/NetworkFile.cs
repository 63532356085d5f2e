using MeshNet.Contracts;

namespace MeshNet.Cli.Networks;

/// <summary>Reads the file of <c>meshnet network apply</c>, and compares its networks with those of the mesh.</summary>
internal static class NetworkFile
{
    /// <limit of="Hosts" beyond="refused">Characters in the file of <c>network apply</c></limit>
    public const int CharactersMax = 16 * 1024 * 1024;

    /// <param name="source">The file's name, for errors.</param>
    /// <exception cref="CliException">The text is invalid.</exception>
    public static NetworkSpec[] Parse(string text, string source)
    {
        NetworkSpec[] open = [.. NetworkFileReader.Read(text, source).Where(network => network.State is null or "open")];
        return open.GroupBy(network => network.Name, StringComparer.OrdinalIgnoreCase).FirstOrDefault(same => same.Count() > 1) is { } twice
            ? throw new CliException($"{source} has two networks named {twice.Key}: remove one")
            : open;
    }

    public static NetworkRequest Request(NetworkSpec network) => new(
        network.Name,
        network.Subnet ?? "",
        network.Internal ?? false,
        network.Labels,
        network.Options,
        network.EnableIPv6 ?? network.IPv6Subnet is { Length: > 0 },
        network.IPv6Subnet ?? "",
        !IsIpv6Only(network),
        network.IPRange?.Split(',')[0] ?? "",
        network.AuxiliaryAddresses)
    {
        FurtherSubnets = network.FurtherSubnets ?? [],
    };

    /// <summary>What a request asks for; automatic subnets stay unset.</summary>
    public static NetworkSpec Spec(NetworkRequest request) => new(request.Name)
    {
        Subnet = request.Subnet.Length > 0 || !request.EnableIPv4 ? request.Subnet : null,
        FurtherSubnets = request.FurtherSubnets,
        IPv6Subnet = request.IPv6Subnet,
        EnableIPv6 = request.EnableIPv6,
        IPRange = request.IPRange,
        Internal = request.Internal,
        Labels = request.Labels,
        Options = request.Options,
        AuxiliaryAddresses = request.AuxiliaryAddresses,
    };

    /// <summary>The network that holds this name; names are case-insensitive.</summary>
    public static NetworkRow? Find(IEnumerable<NetworkRow> networks, string name) =>
        networks.FirstOrDefault(network => network.State is "open" or "subnet taken" && network.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>One phrase for each field that the file sets and the network has otherwise.</summary>
    public static IEnumerable<string> Differences(NetworkSpec wanted, NetworkRow actual)
    {
        string? subnets = wanted.Subnet is { Length: > 0 } || IsIpv6Only(wanted) ? Subnets((wanted.FurtherSubnets ?? []).Prepend(wanted.Subnet!)) : null;
        (string Field, string? Wanted, string Actual)[] fields =
        [
            ("Subnet", subnets, Subnets(actual.FurtherSubnets.Prepend(actual.Subnet))),
            ("IPv6Subnet", wanted is { EnableIPv6: true, IPv6Subnet: "" } ? null : Subnet(wanted.IPv6Subnet), actual.IPv6Subnet),
            ("EnableIPv6", Flag(wanted.EnableIPv6), Flag(actual.IPv6Subnet.Length > 0)!),
            ("IPRange", Subnet(wanted.IPRange), actual.IPRange),
            ("Gateway", wanted.Gateway, actual.Gateway),
            ("Internal", Flag(wanted.Internal), Flag(actual.Internal)!),
            ("Labels", Pairs(wanted.Labels), Pairs(actual.Labels)!),
            ("Options", Options(wanted.Options), Options(actual.Options)!),
            ("AuxiliaryAddresses", Pairs(wanted.AuxiliaryAddresses), Pairs(actual.AuxiliaryAddresses)!),
        ];
        return fields.Where(field => field.Wanted is not null && field.Wanted != field.Actual)
            .Select(field => $"{field.Field} is {Shown(field.Actual)}, not {Shown(field.Wanted!)}");
    }

    private static bool IsIpv6Only(NetworkSpec network) => network is { Subnet: "" } and ({ IPv6Subnet.Length: > 0 } or { EnableIPv6: true });

    private static string Shown(string value) => value.Length == 0 ? "empty" : value;

    private static string? Flag(bool? value) => value is null ? null : value.Value ? "true" : "false";

    private static string? Subnet(string? text) => text is null ? null : AddressText.Subnet(text);

    private static string Subnets(IEnumerable<string> texts) => string.Join(", ", texts.Select(AddressText.Subnet).Order(StringComparer.Ordinal));

    /// <summary>An option has a short and a long name, and several spellings of its value.</summary>
    private static string? Options(ImmutableSortedDictionary<string, string>? options) => Pairs(
        options is null ? null : DriverOption.Normalize(options).Select(option => KeyValuePair.Create(DriverOption.Find(option.Key)?.Name ?? option.Key, option.Value)));

    private static string? Pairs(IEnumerable<KeyValuePair<string, string>>? pairs) =>
        pairs is null ? null : string.Join(' ', pairs.Select(pair => ShellCommand.Word($"{pair.Key}={pair.Value}")).Order(StringComparer.Ordinal));
}
