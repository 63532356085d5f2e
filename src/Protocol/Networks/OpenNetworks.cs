using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Networks;

/// <summary>Which networks take endpoints, and which of them has a name.</summary>
public static class OpenNetworks
{
    /// <summary>
    /// Without those that are being removed, those that lost their name (R16), whose engine's network is only where they have containers, and
    /// guests, which have none.
    /// </summary>
    public static IEnumerable<NetworkView> WhereOpen(this IEnumerable<NetworkView> networks) =>
        networks.Where(network => !network.Closing && !network.NameLoses && !network.IsIpamOnly);

    /// <summary>The open network of this name, however it is spelt: of several the one with the best claim.</summary>
    public static NetworkView? OpenByName(this IEnumerable<NetworkView> networks, string name) =>
        networks.WhereOpen().FirstOrDefault(network => NameComparer.AreOne(network.Record.Name, name));
}
