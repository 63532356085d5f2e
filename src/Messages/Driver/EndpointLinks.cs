namespace MeshNet.Messages;

/// <summary>A local endpoint's veth: one end a port of the overlay's bridge, the other the container's interface.</summary>
/// <param name="Address">The container's address within the network's subnet.</param>
/// <param name="Mac">The MAC of the container's end.</param>
public sealed record OverlayLink(EndpointId Endpoint, uint Address, MacAddress Mac);

/// <summary>To the driver: create the overlay, and a veth for Docker to move. Answer: <see cref="LinkReady"/> or a refusal.</summary>
public sealed record PrepareLink(NetworkId Network, OverlayLink Link);

/// <summary>
/// To the driver: the same for a container that Docker started without us: <c>eth0</c> is made inside the namespace of
/// <paramref name="ProcessId"/>, with its address, and up. Answer: <see cref="LinkReady"/> or <see cref="Refused"/>.
/// </summary>
public sealed record AttachLink(NetworkId Network, OverlayLink Link, int ProcessId);

/// <param name="InterfaceName">The name of the container's end while in the host's namespace: Docker's <c>SrcName</c>.</param>
public sealed record LinkReady(EndpointId Endpoint, string InterfaceName)
{
    /// <summary>The network has multicast.</summary>
    public bool HasMulticast { get; init; }

    /// <summary>The network's subnets other than the container's own; they are on-link too.</summary>
    public ImmutableArray<Block> OtherSubnets { get; init; } = [];

    /// <summary>The container's IPv6 gateway for egress; null unless the network is routed and has IPv6.</summary>
    public IPAddress? Ipv6Gateway { get; init; }
}

/// <summary>To the driver: remove the endpoint's veth, and the overlay after the last one. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record RemoveLink(NetworkId Network, EndpointId Endpoint);

/// <summary>Published by the driver: the networks that have kernel objects. A closed network that is missing here is drained.</summary>
public sealed record DataPathNetworks(ImmutableSortedSet<NetworkId> Networks);
