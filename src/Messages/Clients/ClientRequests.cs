namespace MeshNet.Messages;

/// <summary>Gives a WireGuard client of this host an endpoint on each network, or on none. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record AddClient(string Name, ImmutableArray<string> Networks, WireGuardKey Key, DateTimeOffset? Expires)
    : IMeshRequest
{
    /// <inheritdoc cref="ClientRecord.Destinations"/>
    public ValueArray<AllowRule> Destinations { get; init; } = [];
}

/// <summary>Deletes clients' endpoints, or has their hosts do so. Answer: <see cref="Acknowledged"/>, without waiting for those hosts.</summary>
public sealed record RevokeClients(ImmutableArray<(NetworkId Network, EndpointId Endpoint)> Endpoints) : IMeshRequest;
