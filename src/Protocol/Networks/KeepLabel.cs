namespace MeshNet.Protocol.Networks;

/// <summary>The network label that lets only <c>meshnet network rm</c> remove a network.</summary>
public static class KeepLabel
{
    public const string Name = "meshnet.keep";

    public static bool IsIn(ImmutableSortedDictionary<string, string> labels) =>
        labels.TryGetValue(Name, out string? value) && DriverOption.Flag(value) == "true";

    /// <summary>A prune removes only what is its host's own, as it does with bridges.</summary>
    public static bool MayPrune(NodeId host, NetworkView network) => network.NameLoses
        || (network.Record.Creator?.Id == host && network.Record.Traits.HasFlag(NetworkTraits.FromDocker)
            && !IsIn(network.Record.Labels));
}
