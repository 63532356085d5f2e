namespace MeshNet.Messages;

/// <summary>All subnets that are already in use on this host. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DescribeHostSubnets(HostSubnetsRecord Taken) : IMeshRequest;

/// <summary>All multicast groups of a network that containers of this host listen to, by their MACs. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DescribeListening(NetworkId Network, ImmutableArray<MacAddress> Groups) : IMeshRequest;

/// <summary>Lets the other hosts reach the containers of one of this host's bridges. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record ExportBridge(string Name, Block Subnet) : IMeshRequest;

/// <summary>Stops exporting a bridge. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record WithdrawBridge(string Name) : IMeshRequest;

/// <summary>Gives this host an endpoint on a network, unless it has one. Answer: <see cref="EndpointBound"/>.</summary>
/// <param name="Address">Null for any.</param>
/// <param name="Allow">What containers may send to the host; null keeps the rules that it has, at first none.</param>
public sealed record ExposeNetwork(string NetworkName, IPAddress? Address = null, ImmutableArray<AllowRule>? Allow = null) : IMeshRequest;

/// <summary>Deletes this host's endpoint on a network, if it has one. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record UnexposeNetwork(string NetworkName) : IMeshRequest;

/// <summary>All ports that this host has opened for services. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DescribeIngress(IngressRecord Ports) : IMeshRequest;

/// <summary>How this host takes part in encrypted networks. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DescribeTunnel(TunnelRecord Tunnel) : IMeshRequest;

/// <summary>What this host has found out about its paths. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DescribePaths(PathsRecord Paths) : IMeshRequest;

/// <summary>This host's <see cref="EncryptionRecord.Inherited"/>. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DescribeInheritedPaths(ValueArray<InheritedPath> Paths) : IMeshRequest;

/// <summary>Sets an attribute of this host; an empty value removes it. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DescribeAttribute(string Name, string Value) : IMeshRequest;
