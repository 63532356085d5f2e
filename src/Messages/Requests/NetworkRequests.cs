namespace MeshNet.Messages;

/// <summary>A network made by the CLI rather than by an engine. Answer: <see cref="NetworkBound"/>.</summary>
/// <param name="Subnet">CIDR notation, or empty for one of the automatic pool.</param>
public sealed record CreateNetwork(
    string Name,
    string Subnet,
    bool Internal,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableSortedDictionary<string, string> Options) : IMeshRequest
{
    public ImmutableSortedDictionary<string, string> Options { get; } = DriverOption.Normalize(Options);

    public DriverOptions DriverOptions { get; } = DriverOptions.Of(DriverOption.Normalize(Options));

    /// <summary>CIDR notation, or empty for an automatic one; null: the network carries only IPv4.</summary>
    public string? Ipv6 { get; init; }

    /// <summary>The network carries only IPv6, and <see cref="Subnet"/> is empty.</summary>
    public bool LeavesOutIpv4 { get; init; }

    /// <summary>Additional IPv4 subnets, in CIDR notation and any order.</summary>
    public ImmutableArray<string> Further { get; init; } = [];

    /// <summary>The range for automatic addresses (<c>--ip-range</c>), in CIDR notation; empty: the whole subnet.</summary>
    public string Range { get; init; } = "";

    /// <summary>Reserved addresses (<c>--aux-address</c>) by name.</summary>
    public ImmutableSortedDictionary<string, string> Auxiliary { get; init; } = ImmutableSortedDictionary<string, string>.Empty;
}

/// <summary>
/// NetworkDriver.CreateNetwork: ties the engine's network id to the pool's network. A new network becomes visible to the mesh with
/// <see cref="NameNetwork"/>, because the engine reports its name only afterwards. Answer: <see cref="NetworkBound"/>.
/// </summary>
/// <param name="EngineNetworkId">This engine's id of the network, 64 hexadecimal digits.</param>
/// <param name="Subnet">The pool's subnet as Docker repeats it, the lowest if there are several; null: the network carries only IPv6.</param>
/// <param name="Gateway">The gateway that Docker settled on.</param>
/// <param name="Options">Docker's driver options.</param>
public sealed record BindNetwork(
    string EngineNetworkId,
    Block? Subnet,
    uint Gateway,
    bool Internal,
    ImmutableSortedDictionary<string, string> Options) : IMeshRequest
{
    public ImmutableSortedDictionary<string, string> Options { get; } = DriverOption.Normalize(Options);

    public DriverOptions DriverOptions { get; } = DriverOptions.Of(DriverOption.Normalize(Options));

    /// <summary>Docker's auxiliary addresses by name, without prefix length.</summary>
    public ImmutableSortedDictionary<string, string> Auxiliary { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The subnets of the other pools, ascending. Each has the range that its pool was requested with.</summary>
    public ImmutableArray<NetworkSubnet> Further { get; init; } = [];

    /// <summary>CIDR notation, or empty for an automatic one; null: the network carries only IPv4.</summary>
    public string? Ipv6 { get; init; }

    /// <summary>The IPv6 gateway that Docker settled on; null where there is none.</summary>
    public IPAddress? Ipv6Gateway { get; init; }
}

/// <summary>
/// The name of a bound network and other details that Docker hides from drivers, read from the engine after it was created. It is published, or bound to
/// the mesh's network of that name. Answer: <see cref="NetworkBound"/>.
/// </summary>
public sealed record NameNetwork(
    string EngineNetworkId,
    string Name,
    ImmutableSortedDictionary<string, string> Labels,
    NetworkTraits Traits) : IMeshRequest;

public sealed record NetworkBound(NetworkId Network)
{
    /// <summary>Why the network is not published yet, if it redefines one that other hosts still use.</summary>
    public string? Conflict { get; init; }
}

/// <summary>
/// This host is about to mirror a mesh network into its engine. The engine's calls carry only what the creator specified, so they are recognised by subnet: until
/// the network is bound here, a pool with exactly that subnet belongs to it (R15). Persisted, because the engine may finish the creation after a daemon crash.
/// Answer: <see cref="Acknowledged"/>.
/// </summary>
public sealed record ExpectMirror(NetworkId Network) : IMeshRequest
{
    /// <summary>The engine may create a user's network of that name too. <see cref="ReportMirror"/> follows.</summary>
    public bool MayRace { get; init; }
}

/// <summary>
/// A network of this engine that is the same as one of the mesh but not bound to it: its binding is lost, or a user made it here while
/// another host made it too. Answer: <see cref="NetworkBound"/>.
/// </summary>
public sealed record AdoptNetwork(string EngineNetworkId, NetworkId Network) : IMeshRequest
{
    /// <summary>Takes this request's place if a user made the network, so that all of it is compared.</summary>
    public NameNetwork? Named { get; init; }
}

/// <summary>
/// The daemon is about to remove an engine network whose mesh network has ended. It must not pass to a successor
/// meanwhile, which that removal would close. Answer: <see cref="Acknowledged"/>; refused if it has passed already.
/// </summary>
public sealed record RetireNetwork(string EngineNetworkId) : IMeshRequest;

/// <summary>
/// Waits, for a bounded time, until this host and each live one have the other's records.
/// Answer: <see cref="Acknowledged"/>.
/// </summary>
/// <param name="Removed">If this network is closing, it also waits until their engines have removed it.</param>
public sealed record AwaitPeers(NetworkId? Removed = null) : IMeshRequest;

/// <summary>
/// The engine has a network of another driver whose addresses come from us: from here on its subnet is one space in the whole mesh.
/// Answer: <see cref="NetworkBound"/>.
/// </summary>
/// <param name="Auxiliary">Reserved addresses by name; the first host with this subnet decides them.</param>
/// <param name="Gateway">The engine's gateway, or null; the first host with this subnet decides it.</param>
public sealed record AdoptIpamOnlyNetwork(
    string EngineNetworkId, Block Subnet, ImmutableArray<KeyValuePair<string, string>> Auxiliary, uint? Gateway = null) : IMeshRequest
{
    /// <summary>Docker's <c>--ip-range</c>; null: the whole subnet. Each host has its own.</summary>
    public Block? Range { get; init; }
}

/// <summary>
/// NetworkDriver.DeleteNetwork. Closes the network for the whole mesh when the engine's id is bound to an open network; refused,
/// with their names, while other hosts have endpoints on it: the binding is then dropped and the network mirrored again (R14).
/// An unknown id changes nothing. Answer: <see cref="Acknowledged"/>.
/// </summary>
public sealed record UnbindNetwork(string EngineNetworkId) : IMeshRequest
{
    /// <summary>No creation follows a prune, so a network that the mesh keeps is mirrored again at once.</summary>
    public bool IsPrune { get; init; }

    /// <summary>An import puts a bridge in its place on this host, so the mesh keeps the network.</summary>
    public bool IsReplacement { get; init; }
}

/// <summary>Deletes a network of the mesh by name; refused, with their names, while it has endpoints. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record CloseNetwork(string Name) : IMeshRequest;
