namespace MeshNet.Actors.AdminCluster;

/// <summary>What Akka calls a node's admin system: by the node's id, which stays when its IP address changes.</summary>
public static class AdminAddress
{
    public const string SystemName = "admin";

    /// <summary>Akka's protocol lies above our transport: together they are <c>akka.mesh</c>.</summary>
    internal const string TransportScheme = "mesh";

    /// <summary>So that no id, which may have digits only, is taken for an IP address.</summary>
    private const string Suffix = ".node";

    /// <summary>Akka wants one; nobody listens there.</summary>
    private const int Port = 1;

    /// <summary>As actors write it: <c>akka.mesh://admin@ID.node:1</c>.</summary>
    public static Address Of(NodeId node) => new($"akka.{TransportScheme}", SystemName, node + Suffix, Port);

    /// <summary>As the transport writes it.</summary>
    internal static Address Below(NodeId node) => new(TransportScheme, SystemName, node + Suffix, Port);

    /// <summary>Null when it is no node's address.</summary>
    public static NodeId? NodeOf(Address address) =>
        address is { System: SystemName, Port: Port, Host: { } host }
        && host.EndsWith(Suffix, StringComparison.Ordinal)
        && UInt128.TryParse(host[..^Suffix.Length], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out UInt128 id)
            ? new NodeId(id)
            : null;
}
