namespace MeshNet.Actors.Driver;

/// <summary>
/// The desired kernel state of one overlay: a pure function of the replica and the local endpoints, independent of history (R10) and of member liveness (I2).
/// </summary>
/// <param name="Name">The network's name, for display.</param>
/// <param name="Vtep">This host's underlay address.</param>
/// <param name="Mtu">The MTU of the containers' interfaces.</param>
/// <param name="Locals">The endpoints whose veths belong on this host.</param>
/// <param name="Remotes">By address, with no MAC twice: one neighbour entry and one FDB entry each.</param>
/// <param name="FloodVteps">The flood list for broadcast and multicast, sorted; empty unless the network enables it.</param>
/// <param name="Withheld">Endpoints that are not programmed, with the reason.</param>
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

    /// <summary>The network's other subnets, which are also on-link for the container with this address.</summary>
    public ImmutableArray<Block> SubnetsBeside(uint address) => Further.IsEmpty ? [] : [.. Subnets.All.Where(subnet => !subnet.Contains(address))];

    /// <summary>The subnet of its containers' IPv6 addresses; null where it carries only IPv4.</summary>
    public Ipv6Subnet? Ipv6 { get; init; }

    /// <summary>False for an IPv6-only network, where <see cref="Subnet"/> only numbers the addresses.</summary>
    public bool HasIpv4 { get; init; } = true;

    /// <summary>A container's address for display: IPv4 if it has one.</summary>
    public IPAddress AddressOf(uint address) => HasIpv4 || Ipv6 is not { } ipv6 ? Ipv4.ToAddress(address) : ipv6.Counterpart(address, Subnets);

    /// <summary>The anycast gateway addresses that every host serves to its containers. Empty if spoofing is allowed, because a container may then be the gateway.</summary>
    public ImmutableArray<uint> Gateways { get; init; } = [];

    /// <summary>The gateway for IPv6 egress without NAT; null unless the network is routed.</summary>
    public IPAddress? Ipv6Gateway => IsRouted && Ipv6 is { } ipv6 && !Gateways.IsEmpty ? ipv6.Counterpart(Gateways[0], Subnets) : null;

    /// <summary>The same on all hosts, derived like a container's MAC.</summary>
    public MacAddress GatewayMac { get; init; }

    /// <summary>Keep kernel entries that are not in the plan: until the replica is synced, they may belong to running containers.</summary>
    public bool KeepsUnknownRemotes { get; init; }

    /// <summary>The network's containers may send from MAC and IP addresses that are not their own.</summary>
    public bool AllowsSpoofing { get; init; }

    /// <summary>Direct mode: containers use the full underlay MTU, with no room for VXLAN.</summary>
    public bool IsDirect { get; init; }

    /// <summary>Routed mode: in addition, this host can reach its containers and route to them.</summary>
    public bool IsRouted { get; init; }

    /// <summary>Its packets leave this host only through WireGuard.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>The underlay size of its largest packets, in bytes, on the path with the least overhead.</summary>
    public int UnderlayBytesMax => IsDirect ? Mtu : Mtu + NetworkPlanner.Overhead(Vtep) + (IsEncrypted ? NetworkPlanner.TunnelOverhead : 0);

    /// <summary>The peers of a network in direct mode; null without a survey, and in other modes.</summary>
    public DirectMode? Direct { get; init; }

    /// <summary>Multicast snooping: a group's traffic reaches only its listeners.</summary>
    public bool Snoops { get; init; }

    /// <summary>The hosts with listeners, by the MAC of their group.</summary>
    public ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>> Groups { get; init; } =
        ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>>.Empty;

    /// <summary>The local endpoints whose address and MAC are known.</summary>
    public ImmutableSortedDictionary<EndpointId, OverlayLink> EndpointPorts { get; init; } = ImmutableSortedDictionary<EndpointId, OverlayLink>.Empty;

    /// <summary>The allow rules of the local endpoints that have a policy.</summary>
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
/// <param name="Came">By address: added endpoints, and the new values of changed ones.</param>
/// <param name="Went">By address: removed endpoints, and the old values of changed ones.</param>
public sealed record NetworkChange(
    ImmutableSortedDictionary<uint, RemoteEndpoint> Came,
    ImmutableSortedDictionary<uint, RemoteEndpoint> Went)
{
    /// <summary>The allow rules of local containers changed.</summary>
    public bool IsPolicyNew { get; init; }

    /// <summary>The direct-mode peers changed, or the local endpoints that they can reach.</summary>
    public bool IsDirectNew { get; init; }

    public bool IsEmpty => Came.IsEmpty && Went.IsEmpty && !IsPolicyNew && !IsDirectNew;

    /// <summary>True if the difference needs a full reconcile rather than edits of single entries.</summary>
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
            IsDirectNew = to.Direct is not null && (!to.Direct.Equals(from.Direct) || !from.EndpointPorts.SequenceEqual(to.EndpointPorts)),
        };
    }
}
