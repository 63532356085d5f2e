namespace MeshNet.Messages;

/// <summary>To the gateway bridge: give the process's namespace egress. Answer: <see cref="Acknowledged"/> or a refusal.</summary>
public sealed record ConnectGatewayBridge(EndpointId Endpoint, string ContainerId, int ProcessId, ImmutableArray<PublishedPort> Ports)
{
    /// <summary>The lowest number for its interface. Docker may still be adding eth0 and up, and fails the start if one of those names is taken.</summary>
    public int FirstInterface { get; init; } = 1;

    /// <summary>Set on a single-interface network.</summary>
    public NatEndpoint? Nat { get; init; }
}

/// <summary>
/// To the gateway bridge: give an endpoint an <see cref="EndpointLease"/>. Answer: the bridge's status, or a refusal.
/// </summary>
/// <param name="Revision">The revision of a view that has the endpoint.</param>
public sealed record ConnectEndpoint(EndpointId Endpoint, string ContainerId, NatEndpoint Nat, ulong Revision);

/// <summary>
/// To the gateway bridge: the ports of an endpoint on a single-interface network, which has them while Docker routes
/// the container through it. Answer: <see cref="Acknowledged"/> or a refusal.
/// </summary>
public sealed record PublishPorts(EndpointId Endpoint, ImmutableArray<PublishedPort> Ports);

/// <summary>To the gateway bridge: are these host ports free? Answer: <see cref="Acknowledged"/> or a refusal.</summary>
public sealed record CheckPorts(ImmutableArray<PublishedPort> Ports);

/// <summary>To the gateway bridge: the endpoint is gone, and egress goes with its container's last. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DisconnectGatewayBridge(EndpointId Endpoint);
