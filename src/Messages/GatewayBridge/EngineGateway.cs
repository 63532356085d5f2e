namespace MeshNet.Messages;

/// <summary>The network <c>docker_gwbridge</c> as the engine has it.</summary>
/// <param name="Subnet">Null when it has no IPv4 subnet.</param>
/// <param name="Masquerades">enable_ip_masquerade is true.</param>
/// <param name="IsOurs">MeshNet made it.</param>
/// <param name="Containers">How many containers use it for egress.</param>
public sealed record EngineGateway(Block? Subnet, bool Masquerades, bool IsOurs, int Containers)
{
    /// <summary>Null when it carries only IPv4.</summary>
    public Ipv6Subnet? Ipv6 { get; init; }

    /// <summary>It predates dockerd's default <c>host_binding_ipv4</c>, so its ports open at all addresses.</summary>
    public bool LacksDefaultBinding { get; init; }

    /// <summary>The engine supports no network plugins, so it never uses this bridge.</summary>
    public bool IsUnsupportedByEngine { get; init; }

    /// <summary>Docker's name for both the network and its bridge interface.</summary>
    public const string NetworkName = "docker_gwbridge";
}
