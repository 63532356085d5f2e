namespace MeshNet.Messages;

/// <summary>
/// IpamDriver.RequestPool. Provisional until <see cref="BindNetwork"/> names it (R15). Answer: <see cref="PoolGranted"/>.
/// </summary>
/// <param name="Pool">A subnet in CIDR notation, or empty for one of the automatic pool.</param>
/// <param name="SubPool">Docker's <c>--ip-range</c>, or empty.</param>
/// <param name="Options">Docker's <c>--ipam-opt</c>, which are ignored, as by Docker's own IPAM.</param>
public sealed record RequestPool(string Pool, string SubPool, ImmutableSortedDictionary<string, string> Options, bool V6) : IMeshRequest
{
    /// <summary>The IPAM option by which earlier versions marked a mirror with its <see cref="NetworkId"/>: some remain.</summary>
    public const string NetworkOption = "meshnet.network";
}

/// <param name="PoolId">What Docker repeats in the calls about this pool's addresses.</param>
/// <param name="Gateway">One address for the gateway on all hosts, so that no host asks for one of its own.</param>
public sealed record PoolGranted(string PoolId, Block Subnet, uint Gateway);

/// <summary>The answer to a request for an IPv6 subnet. No state is kept, so it need not be released.</summary>
public sealed record Ipv6PoolGranted(Ipv6Subnet Subnet);

/// <summary>IpamDriver.ReleasePool. Frees a provisional pool; never touches a network of the mesh (R14). Answer: <see cref="Acknowledged"/>.</summary>
public sealed record ReleasePool(string PoolId) : IMeshRequest;

/// <summary>IpamDriver.RequestAddress. May wait for a block from another host. Answer: <see cref="AddressGranted"/>.</summary>
/// <param name="Address">The wanted address (<c>--ip</c>), or null for any.</param>
/// <param name="ForGateway">Docker asks for the network's gateway, which all hosts share.</param>
/// <param name="Container">The engine's id of the container that it is for; empty if unknown.</param>
public sealed record RequestAddress(string PoolId, uint? Address, bool ForGateway, string Container = "") : IMeshRequest
{
    /// <summary>The container's name, which Docker sends since version 29; empty if unknown.</summary>
    public string Name { get; init; } = "";

    /// <summary>Before Docker 29: the name of the new container that probably asks; empty if there is none.</summary>
    public string LikelyName { get; init; } = "";

    /// <summary>The ids of the starting containers, if any of them may be the one; the likeliest comes first.</summary>
    public ValueArray<string> Candidates { get; init; } = [];
}

public sealed record AddressGranted(uint Address, Block Subnet)
{
    /// <summary>It is for a container on another driver's network, which may hold machines unknown to MeshNet.</summary>
    public bool IsIpamOnly { get; init; }

    /// <summary>The network's IPv6 subnet, which may not be the one that Docker shows.</summary>
    public Ipv6Subnet? Ipv6 { get; init; }
}

/// <summary>IpamDriver.RequestAddress for IPv6, after that for IPv4. Answer: <see cref="Ipv6AddressGranted"/>.</summary>
/// <param name="Address">The wanted address (<c>--ip6</c>), or null for the one that goes with the IPv4 address.</param>
public sealed record RequestIpv6Address(Ipv6Subnet Subnet, IPAddress? Address) : IMeshRequest;

public sealed record Ipv6AddressGranted(IPAddress Address);

/// <summary>Gets the pool that an IPv6-only network allocates from. Answer: <see cref="Ipv6OffsetPool"/>.</summary>
public sealed record GetIpv6OffsetPool(Ipv6Subnet Subnet) : IMeshRequest;

/// <param name="PoolId">For <see cref="RequestAddress"/>, which returns an offset; empty if each IPv6 address is paired with an IPv4 address.</param>
public sealed record Ipv6OffsetPool(string PoolId);

/// <summary>Gets this host's containers whose former address in the pool has not been reused. Answer: <see cref="FormerContainers"/>.</summary>
/// <param name="Name">The name of the requesting container; empty if the engine does not send it.</param>
public sealed record GetFormerContainers(string PoolId, string Name = "") : IMeshRequest;

/// <param name="Containers">Their ids: first those whose addresses are still in the hold time, in order of release.</param>
public sealed record FormerContainers(ImmutableArray<string> Containers)
{
    /// <summary>The names of ended containers whose addresses a successor would get.</summary>
    public ImmutableArray<string> Names { get; init; } = [];

    /// <summary>The container that had the requested name; empty if none did.</summary>
    public string Named { get; init; } = "";

    /// <summary>The engine's id of the pool's network; empty when it has none yet.</summary>
    public string EngineNetworkId { get; init; } = "";
}

/// <summary>A container was removed, so its former addresses are no longer kept for it. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record ForgetContainer(string Container) : IMeshRequest;

/// <summary>IpamDriver.ReleaseAddress. Frees a reserved address, not an endpoint's (R4). Answer: <see cref="Acknowledged"/>.</summary>
public sealed record ReleaseAddress(string PoolId, uint Address) : IMeshRequest;
