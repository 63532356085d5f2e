namespace MeshNet.Actors.GatewayBridge;

/// <summary>Manages Docker's gateway bridge through the engine API. Tasks fail with a readable message if the engine is down or refuses.</summary>
public interface IEngineGateway
{
    Task<EngineGateway?> FindAsync();

    /// <summary>The IPv4 entries of <c>default-address-pools</c>; empty if the operator has set none.</summary>
    /// <param name="holdsStart">A container's start waits for the result. A starting dockerd answers only after that start, so its configuration may be read instead.</param>
    Task<ImmutableArray<AddressPool>> ListPoolsAsync(bool holdsStart);

    /// <summary>Makes it: no traffic between its containers, masquerade to the outside.</summary>
    /// <param name="ipv6">Its IPv6 subnet; null: it carries only IPv4.</param>
    Task CreateAsync(Block subnet, uint gateway, Ipv6Subnet? ipv6);

    /// <summary>Removes it; the engine refuses while a container uses it.</summary>
    Task RemoveAsync();
}

/// <summary>The network <c>docker_gwbridge</c> as the engine has it.</summary>
/// <param name="Subnet">Null when it has no IPv4 subnet.</param>
/// <param name="IsolatesContainers">enable_icc is false.</param>
/// <param name="Masquerades">enable_ip_masquerade is true.</param>
/// <param name="IsOurs">MeshNet made it.</param>
/// <param name="Containers">How many containers use it for egress.</param>
public sealed record EngineGateway(Block? Subnet, bool IsolatesContainers, bool Masquerades, bool IsOurs, int Containers)
{
    /// <summary>Null when it carries only IPv4.</summary>
    public Ipv6Subnet? Ipv6 { get; init; }

    /// <summary>The engine supports no network plugins, so it never uses this bridge.</summary>
    public bool IsUnsupportedByEngine { get; init; }

    /// <summary>Docker's name for both the network and its bridge interface.</summary>
    public const string NetworkName = "docker_gwbridge";
}
