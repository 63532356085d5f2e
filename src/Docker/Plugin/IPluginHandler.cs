namespace MeshNet.Docker.Plugin;

/// <summary>Docker's remote network driver: a method for each <c>NetworkDriver.*</c> call.</summary>
public interface INetworkDriver
{
    /// <summary>Called once after activation.</summary>
    Task<NetworkCapabilities> GetNetworkCapabilitiesAsync(CancellationToken cancellationToken);

    /// <summary>Called before <see cref="CreateNetworkAsync"/> by Docker 28 and later, if the capabilities request it.</summary>
    Task<GatewayAllocationResponse> GwAllocCheckAsync(GatewayAllocationRequest request, CancellationToken cancellationToken);

    /// <summary>Called only on Swarm managers, and only for global scope.</summary>
    Task<AllocateNetworkResponse> AllocateNetworkAsync(AllocateNetworkRequest request, CancellationToken cancellationToken);

    /// <summary>The reverse of <see cref="AllocateNetworkAsync"/>.</summary>
    Task FreeNetworkAsync(FreeNetworkRequest request, CancellationToken cancellationToken);

    /// <summary>A failure makes Docker release the pools and fail the command.</summary>
    Task CreateNetworkAsync(CreateNetworkRequest request, CancellationToken cancellationToken);

    /// <summary>A failure is shown to the user; Docker then tries again, by force, at its next start.</summary>
    Task DeleteNetworkAsync(DeleteNetworkRequest request, CancellationToken cancellationToken);

    /// <summary>A failure makes Docker release the addresses and fail the command.</summary>
    Task<CreateEndpointResponse> CreateEndpointAsync(CreateEndpointRequest request, CancellationToken cancellationToken);

    /// <summary>Docker only logs a failure and removes the endpoint anyway.</summary>
    Task DeleteEndpointAsync(EndpointReference request, CancellationToken cancellationToken);

    Task<EndpointOperInfoResponse> EndpointOperInfoAsync(EndpointReference request, CancellationToken cancellationToken);

    /// <summary>A failure makes Docker call leave and delete for the endpoint and fail the command.</summary>
    Task<JoinEndpointResponse> JoinAsync(JoinEndpointRequest request, CancellationToken cancellationToken);

    /// <summary>Docker only logs a failure and continues.</summary>
    Task LeaveAsync(EndpointReference request, CancellationToken cancellationToken);

    /// <summary>Publishes the ports. Called only if <see cref="JoinAsync"/> returned a gateway.</summary>
    Task ProgramExternalConnectivityAsync(ExternalConnectivityRequest request, CancellationToken cancellationToken);

    /// <summary>The reverse of <see cref="ProgramExternalConnectivityAsync"/>.</summary>
    Task RevokeExternalConnectivityAsync(EndpointReference request, CancellationToken cancellationToken);

    /// <summary>Sent in Swarm mode only: a node appeared.</summary>
    Task DiscoverNewAsync(DiscoveryNotification request, CancellationToken cancellationToken);

    /// <summary>Sent in Swarm mode only: a node went away.</summary>
    Task DiscoverDeleteAsync(DiscoveryNotification request, CancellationToken cancellationToken);
}

/// <summary>Docker's remote IPAM driver: a method for each <c>IpamDriver.*</c> call.</summary>
public interface IIpamDriver
{
    /// <summary>Called once after activation.</summary>
    Task<IpamCapabilities> GetIpamCapabilitiesAsync(CancellationToken cancellationToken);

    /// <summary>Called after activation and again before every <see cref="RequestPoolAsync"/>.</summary>
    Task<AddressSpacesResponse> GetDefaultAddressSpacesAsync(CancellationToken cancellationToken);

    /// <summary>With an empty pool, Docker retries until it gets a subnet that overlaps nothing, so each response must differ.</summary>
    Task<RequestPoolResponse> RequestPoolAsync(RequestPoolRequest request, CancellationToken cancellationToken);

    Task ReleasePoolAsync(ReleasePoolRequest request, CancellationToken cancellationToken);

    Task<RequestAddressResponse> RequestAddressAsync(RequestAddressRequest request, CancellationToken cancellationToken);

    Task ReleaseAddressAsync(ReleaseAddressRequest request, CancellationToken cancellationToken);
}

/// <summary>Both halves of the plugin. A <see cref="PluginException"/> carries a message for the user; any other exception is a bug.</summary>
/// <remarks>
/// dockerd retries calls after a broken connection and forgets them when it dies, so every method is idempotent. A handler never calls the Docker Engine about
/// the object in the request, because dockerd holds its lock until the response. dockerd sets no timeout; the token is cancelled when dockerd disconnects or
/// the plugin stops.
/// </remarks>
public interface IPluginHandler : INetworkDriver, IIpamDriver;
