namespace MeshNet.Protocol.Networks;

/// <summary>The network label that lets only <c>meshnet network rm</c> remove a network.</summary>
public static class KeepLabel
{
    public const string Name = "meshnet.keep";

    public static bool IsIn(ImmutableSortedDictionary<string, string> labels) =>
        labels.TryGetValue(Name, out string? value) && DriverOption.Flag(value) == "true";

    /// <summary>A prune removes only what is its host's own, as it does with bridges.</summary>
    public static bool MayPrune(NodeId host, NetworkView network) => network.NameLoses
        || (PrunerOf(network.Record) == host && network.Uses.Keys.All(user => user == host));

    /// <summary>The host whose prune removes a network that no other host has used; null if none does.</summary>
    public static NodeId? PrunerOf(NetworkRecord network) =>
        network.Traits.HasFlag(NetworkTraits.FromDocker) && !IsIn(network.Labels) ? network.Creator?.Id : null;
}
