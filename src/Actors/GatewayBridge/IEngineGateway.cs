namespace MeshNet.Actors.GatewayBridge;

/// <summary>Manages Docker's gateway bridge through the engine API. Tasks fail with a readable message if the engine is down or refuses.</summary>
public interface IEngineGateway
{
    Task<EngineGateway?> FindAsync();

    /// <summary>The IPv4 entries of <c>default-address-pools</c>; empty if the operator has set none.</summary>
    /// <param name="holdsStart">A container's start waits for the result. A starting dockerd answers only after that start, so its configuration may be read instead.</param>
    Task<ImmutableArray<AddressPool>> ListPoolsAsync(bool holdsStart);

    /// <summary>Where a <c>-p</c> without an address opens on a new bridge; null for all addresses.</summary>
    IPAddress? ReadDefaultBinding();

    /// <summary>Makes it: no traffic between its containers, masquerade to the outside.</summary>
    /// <param name="ipv6">Its IPv6 subnet; null: it carries only IPv4.</param>
    Task CreateAsync(Block subnet, uint gateway, Ipv6Subnet? ipv6);

    /// <summary>Removes it; the engine refuses while a container uses it.</summary>
    Task RemoveAsync();

    /// <summary>
    /// Has the engine turn on IPv6 forwarding, if it would for a bridge. A starting dockerd answers only after its
    /// containers have started, so the work goes on after a timeout.
    /// </summary>
    Task EnableIpv6ForwardingAsync();
}
