namespace MeshNet.Protocol.Networks;

/// <summary>Finds networks whose options an earlier version stored without obeying them, so that they may not do what their creator saw or meant.</summary>
public static class StoredOptions
{
    public static IEnumerable<Problem> Notices(IEnumerable<NetworkView> networks) =>
        from network in networks
        let record = network.Record
        where !network.Closing && record.Options.Any(option => IsDoubtful(record, option.Key, option.Value))
        select OptionProblems.Unchecked.Raise(
            record.Name, (network: record.Name, stored: string.Join(' ', record.Options.Select(option => $"{option.Key}={option.Value}")), effective: InForce(network)));

    private static bool IsDoubtful(NetworkRecord record, string name, string value) =>
        (record.HasUncheckedOptions && DriverOption.Find(name) is { } known && known != DriverOption.Multicast && (known != DriverOption.Mtu || value != $"{record.Mtu}"))
        || DriverOptionRules.Check(ImmutableSortedDictionary<string, string>.Empty.Add(name, value)) is not null;

    private static string InForce(NetworkView network)
    {
        DriverOptions options = network.Record.DriverOptions;
        return ($"mtu={(network.Record.Mtu > 0 ? network.Record.Mtu : "auto")} multicast={options.Multicast} spoofing={(options.AllowsSpoofing ? "allow" : "deny")} "
            + $"endpoint-mode={(options.EndpointMode == EndpointMode.One ? "one" : "dnsrr")} icc={options.Icc} mode={options.Mode} encrypted={network.IsEncrypted} "
            + $"names={(options.SharesNames ? "shared" : "unique")}")
            .ToLowerInvariant();
    }
}

public static class OptionProblems
{
    public static readonly ProblemType<(string network, string stored, string effective)> Unchecked = new(
        "network-options-unchecked", Severity.Notice,
        "network {network} has options that an earlier version stored without checking them ({stored}); in force: {effective}", Remedy.Inspect("meshnet network inspect {network}"))
    {
        Help = "A network's options cannot be changed. If those in force are not what you want, remove the network and create it again.",
    };
}
