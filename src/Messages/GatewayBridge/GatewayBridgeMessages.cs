namespace MeshNet.Messages;

/// <summary>To the gateway bridge: give the process's namespace egress. Answer: <see cref="Acknowledged"/> or a refusal.</summary>
public sealed record ConnectGatewayBridge(EndpointId Endpoint, string ContainerId, int ProcessId, ImmutableArray<PublishedPort> Ports)
{
    /// <summary>The lowest number for its interface. Docker may still be adding eth0 and up, and fails the start if one of those names is taken.</summary>
    public int FirstInterface { get; init; } = 1;
}

/// <summary>One <c>-p</c> of a container.</summary>
/// <param name="Protocol">tcp, udp or sctp.</param>
/// <param name="HostAddress">Where the host listens, or null for all of its addresses.</param>
public sealed record PublishedPort(string Protocol, IPAddress? HostAddress, ushort HostPort, ushort ContainerPort)
{
    /// <summary>On all of the host's addresses, or all of one family.</summary>
    public bool IsOnAll => HostAddress is null || HostAddress.Equals(IPAddress.Any) || HostAddress.Equals(IPAddress.IPv6Any);
}

/// <summary>To the gateway bridge: the endpoint is gone, and egress goes with its container's last. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DisconnectGatewayBridge(EndpointId Endpoint);
