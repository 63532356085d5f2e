namespace MeshNet.Protocol.Networks;

/// <summary>Selects the networks that accept endpoints, and finds them by name.</summary>
public static class OpenNetworks
{
    /// <summary>
    /// Excludes networks that are being removed, IPAM-only networks, which have no name, and those that lost their name (R16), which are mirrored only where they
    /// have containers.
    /// </summary>
    public static IEnumerable<NetworkView> WhereOpen(this IEnumerable<NetworkView> networks) =>
        networks.Where(network => !network.Closing && !network.NameLoses && !network.IsIpamOnly);

    /// <summary>The one network whose id begins with a text of at least eight digits.</summary>
    public static NetworkView? ById(this IEnumerable<NetworkView> networks, string text)
    {
        const int DigitsMin = 8;
        NetworkView[] found = [.. networks.Where(one => $"{one.Id}".StartsWith(text, StringComparison.Ordinal))];
        return text.Length >= DigitsMin && found.Length == 1 ? found[0] : null;
    }

    /// <summary>The open network of this name, ignoring case; of several, the winner.</summary>
    public static NetworkView? OpenByName(this IEnumerable<NetworkView> networks, string name) =>
        networks.WhereOpen().FirstOrDefault(network => NameComparer.AreOne(network.Record.Name, name));
}
