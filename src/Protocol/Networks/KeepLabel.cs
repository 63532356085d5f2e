namespace MeshNet.Protocol.Networks;

/// <summary>
/// The network label that lets only <c>meshnet network rm</c> remove a network. Otherwise a prune on any host would
/// remove an external network while all its Compose projects are down.
/// </summary>
public static class KeepLabel
{
    public const string Name = "meshnet.keep";

    public static bool IsIn(ImmutableSortedDictionary<string, string> labels) =>
        labels.TryGetValue(Name, out string? value) && DriverOption.Flag(value) == "true";
}
