namespace MeshNet.Messages;

/// <summary>All subnets that are already in use on this host. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DescribeHostSubnets(HostSubnetsRecord Taken) : IMeshRequest;

/// <summary>All multicast groups of a network that containers of this host listen to, by their MACs. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DescribeListening(NetworkId Network, ImmutableArray<MacAddress> Groups) : IMeshRequest;

/// <summary>Lets the other hosts reach the containers of one of this host's bridges. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record ExportBridge(string Name, Block Subnet) : IMeshRequest;

/// <summary>Stops exporting a bridge. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record WithdrawBridge(string Name) : IMeshRequest;

/// <summary>All ports that this host has opened for services. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DescribeIngress(ImmutableArray<PortRange> Open) : IMeshRequest;

/// <summary>How this host takes part in encrypted networks. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DescribeTunnel(TunnelRecord Tunnel) : IMeshRequest;
