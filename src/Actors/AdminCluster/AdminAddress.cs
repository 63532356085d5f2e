namespace MeshNet.Actors.AdminCluster;

/// <summary>The Akka address of a host's admin system. It is based on the node id, so it survives a change of IP address.</summary>
public static class AdminAddress
{
    public const string SystemName = "admin";

    /// <summary>Akka's protocol is layered on this transport, which gives the scheme <c>akka.mesh</c>.</summary>
    internal const string TransportScheme = "mesh";

    /// <summary>Keeps an all-digit node id from being parsed as an IP address.</summary>
    private const string Suffix = ".node";

    /// <summary>A dummy: Akka requires a port.</summary>
    private const int Port = 1;

    /// <summary>The actor-level address: <c>akka.mesh://admin@ID.node:1</c>.</summary>
    public static Address Of(NodeId node) => new($"akka.{TransportScheme}", SystemName, node + Suffix, Port);

    /// <summary>The transport-level address.</summary>
    internal static Address Below(NodeId node) => new(TransportScheme, SystemName, node + Suffix, Port);

    /// <summary>Null if the address is not that of an admin system.</summary>
    public static NodeId? NodeOf(Address address) =>
        address is { System: SystemName, Port: Port, Host: { } host }
        && host.EndsWith(Suffix, StringComparison.Ordinal)
        && UInt128.TryParse(host[..^Suffix.Length], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out UInt128 id)
            ? new NodeId(id)
            : null;
}
