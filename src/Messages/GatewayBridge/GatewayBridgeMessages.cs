namespace MeshNet.Messages;

/// <summary>To the gateway bridge: give the process's namespace egress. Answer: <see cref="Acknowledged"/> or a refusal.</summary>
public sealed record ConnectGatewayBridge(EndpointId Endpoint, string ContainerId, int ProcessId, ImmutableArray<PublishedPort> Ports)
{
    /// <summary>The lowest number for its interface. Docker may still be adding eth0 and up, and fails the start if one of those names is taken.</summary>
    public int FirstInterface { get; init; } = 1;

    /// <summary>Set on a single-interface network. The process is then 0 if Docker writes the default route.</summary>
    public NatEndpoint? Nat { get; init; }

    /// <summary>The revision of a view that has the endpoint.</summary>
    public ulong Revision { get; init; }
}

/// <summary>
/// To the gateway bridge: the ports of an endpoint on a single-interface network, which has them while Docker routes
/// the container through it. Answer: <see cref="Acknowledged"/> or a refusal.
/// </summary>
public sealed record PublishPorts(EndpointId Endpoint, ImmutableArray<PublishedPort> Ports);

/// <summary>One <c>-p</c> of a container.</summary>
/// <param name="Protocol">tcp, udp or sctp.</param>
/// <param name="HostAddress">Where the host listens, or null for all of its addresses.</param>
public sealed record PublishedPort(string Protocol, IPAddress? HostAddress, ushort HostPort, ushort ContainerPort)
{
    /// <summary>In a request such as <c>-p 8000-8009:80</c>, the last port to choose from; otherwise 0.</summary>
    public ushort LastHostPort { get; init; }

    public PortRange OnHost => new(Protocol, HostPort, HostPort);

    /// <summary>On all of the host's addresses, or all of one family.</summary>
    public bool IsOnAll => HostAddress is null || HostAddress.Equals(IPAddress.Any) || HostAddress.Equals(IPAddress.IPv6Any);
}

/// <summary>To the gateway bridge: the endpoint is gone, and egress goes with its container's last. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DisconnectGatewayBridge(EndpointId Endpoint);
