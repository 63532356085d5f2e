namespace MeshNet.Actors.Driver;

/// <summary>
/// One overlay as this host's kernel should have it: a function of the replica and of this host's own endpoints, and of nothing
/// that happened on the way there (R10). Whether the members are alive is no part of it (I2).
/// </summary>
/// <param name="Name">The network's name, for people.</param>
/// <param name="Vtep">Our own underlay address: where the others' packets arrive.</param>
/// <param name="Mtu">Bytes that the containers' interfaces carry.</param>
/// <param name="Locals">The endpoints whose veths belong on this host.</param>
/// <param name="Remotes">By address, with no MAC twice: one neighbour entry and one FDB entry each.</param>
/// <param name="FloodVteps">Where broadcast and multicast go, in the order of their bytes; empty unless the network asks for it.</param>
/// <param name="Withheld">Endpoints that are not programmed, and why, in words.</param>
public sealed record NetworkPlan(
    NetworkId Network,
    string Name,
    Block Subnet,
    uint Vni,
    IPAddress Vtep,
    int Mtu,
    ImmutableSortedSet<EndpointId> Locals,
    SharedDictionary<uint, RemoteEndpoint> Remotes,
    ImmutableArray<IPAddress> FloodVteps,
    ImmutableSortedDictionary<EndpointId, string> Withheld)
{
    /// <summary>The other IPv4 subnets, if it has several.</summary>
    public ImmutableArray<NetworkSubnet> Further { get; init; } = [];

    public NetworkSubnets Subnets => new(Subnet, Further);

    /// <summary>The subnets that an address is not in. They are on its container's link too.</summary>
    public ImmutableArray<Block> SubnetsBeside(uint address) => Further.IsEmpty ? [] : [.. Subnets.All.Where(subnet => !subnet.Contains(address))];

    /// <summary>The subnet of its containers' IPv6 addresses; null where it carries only IPv4.</summary>
    public Ipv6Subnet? Ipv6 { get; init; }

    /// <summary>False where the containers have only IPv6 addresses: <see cref="Subnet"/> is then their places.</summary>
    public bool HasIpv4 { get; init; } = true;

    /// <summary>What people call a container's address: the IPv4 one if there is one.</summary>
    public IPAddress AddressOf(uint address) => HasIpv4 || Ipv6 is not { } ipv6 ? Ipv4.ToAddress(address) : ipv6.Counterpart(address, Subnets);

    /// <summary>
    /// The addresses at which every host answers to its containers as the network's gateway. None where containers may take any address: one of
    /// them may be the gateway.
    /// </summary>
    public ImmutableArray<uint> Gateways { get; init; } = [];

    /// <summary>By which containers reach the outside under their own IPv6 addresses; null on other networks than routed ones.</summary>
    public IPAddress? Ipv6Gateway => IsRouted && Ipv6 is { } ipv6 && !Gateways.IsEmpty ? ipv6.Counterpart(Gateways[0], Subnets) : null;

    /// <summary>The same on all hosts, by the rule for containers.</summary>
    public MacAddress GatewayMac { get; init; }

    /// <summary>Keep what the kernel has beyond the plan: after a start, what this node does not know may be a running container.</summary>
    public bool KeepsUnknownRemotes { get; init; }

    /// <summary>The network's containers may send from MAC and IP addresses that are not their own.</summary>
    public bool AllowsSpoofing { get; init; }

    /// <summary>The network is in direct mode: its containers send what the underlay carries, without room for VXLAN.</summary>
    public bool IsDirect { get; init; }

    /// <summary>Besides, this host reaches its own containers, and others by it.</summary>
    public bool IsRouted { get; init; }

    /// <summary>Its packets leave this host by the tunnels alone.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>What its largest packets take on the underlay, in bytes, on the way that adds least to them.</summary>
    public int UnderlayBytesMax => IsDirect ? Mtu : Mtu + NetworkPlanner.Overhead(Vtep) + (IsEncrypted ? NetworkPlanner.TunnelOverhead : 0);

    /// <summary>The hosts that a network in direct mode reaches; null where nobody has looked, and for other networks.</summary>
    public DirectMode? Direct { get; init; }

    /// <summary>Multicast reaches only those who listen to its group.</summary>
    public bool Snoops { get; init; }

    /// <summary>The hosts with listeners, by the MAC of their group.</summary>
    public ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>> Groups { get; init; } =
        ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>>.Empty;

    /// <summary>Those of this host's endpoints whose address and MAC are known.</summary>
    public ImmutableSortedDictionary<EndpointId, OverlayLink> Stations { get; init; } = ImmutableSortedDictionary<EndpointId, OverlayLink>.Empty;

    /// <summary>What those of this host's endpoints let in that do not let in everything.</summary>
    public ImmutableSortedDictionary<EndpointId, ImmutableArray<AllowEntry>> AllowEntries { get; init; } =
        ImmutableSortedDictionary<EndpointId, ImmutableArray<AllowEntry>>.Empty;
}

/// <summary>What this host's kernel has to know of a container on another host.</summary>
/// <param name="Vtep">The underlay address of that host.</param>
public sealed record RemoteEndpoint(uint Address, EndpointId Endpoint, MacAddress Mac, IPAddress Vtep)
{
    public static readonly SharedDictionary<uint, RemoteEndpoint> None = new(remote => remote.Address);
}

/// <summary>The few entries in which two plans differ, so that one new container among thousands costs two netlink messages.</summary>
/// <param name="Came">By address: the endpoints that are new, or what became of those that changed.</param>
/// <param name="Went">By address: the endpoints that are gone, or what those were that changed.</param>
public sealed record NetworkChange(
    ImmutableSortedDictionary<uint, RemoteEndpoint> Came,
    ImmutableSortedDictionary<uint, RemoteEndpoint> Went)
{
    /// <summary>Containers of this host let in others than before.</summary>
    public bool IsPolicyNew { get; init; }

    /// <summary>Others are reached without VXLAN than before, or others may be from there.</summary>
    public bool IsDirectNew { get; init; }

    public bool IsEmpty => Came.IsEmpty && Went.IsEmpty && !IsPolicyNew && !IsDirectNew;

    /// <summary>True where the difference is not in some entries, and the whole overlay has to be looked at.</summary>
    public static bool IsStructural(NetworkPlan from, NetworkPlan to) =>
        from.KeepsUnknownRemotes != to.KeepsUnknownRemotes
        || from.Vni != to.Vni
        || from.Mtu != to.Mtu
        || !from.Vtep.Equals(to.Vtep)
        || !from.FloodVteps.AsSpan().SequenceEqual(to.FloodVteps.AsSpan())
        || !from.Groups.Keys.SequenceEqual(to.Groups.Keys)
        || from.Groups.Any(group => !group.Value.SequenceEqual(to.Groups[group.Key]));

    public static NetworkChange Between(NetworkPlan from, NetworkPlan to)
    {
        ItemChange<uint, RemoteEndpoint>[] changes = [.. to.Remotes.ChangesSince(from.Remotes).Where(change => change.Old != change.New)];
        return new(
            changes.Where(change => change.New is not null).ToImmutableSortedDictionary(change => change.Key, change => change.New!),
            changes.Where(change => change.Old is not null).ToImmutableSortedDictionary(change => change.Key, change => change.Old!))
        {
            IsPolicyNew = !ReferenceEquals(from.AllowEntries, to.AllowEntries)
                && (!from.AllowEntries.Keys.SequenceEqual(to.AllowEntries.Keys) || from.AllowEntries.Any(one => !one.Value.SequenceEqual(to.AllowEntries[one.Key]))),
            IsDirectNew = to.Direct is not null && (!to.Direct.Equals(from.Direct) || !from.Stations.SequenceEqual(to.Stations)),
        };
    }
}
