using System.Net.Sockets;

namespace MeshNet.Messages;

/// <summary>
/// The desired kernel state of one overlay: a pure function of the replica and the local endpoints, independent of history (R10) and of member liveness (I2).
/// </summary>
/// <param name="Vni">24-bit network identifier, unique per host and UDP port.</param>
/// <param name="Vtep">This host's underlay address, inside the WireGuard tunnel too.</param>
/// <param name="Mtu">The MTU of the containers' interfaces.</param>
public sealed record OverlayPlan(NetworkId Network, string Name, NetworkSubnets Subnets, uint Vni, IPAddress Vtep, int Mtu)
{
    /// <summary>Outer IPv6 header 40, UDP 8, WireGuard's header 16 and tag 16. Over IPv4 it is 20 less; the kernel's own devices leave room for this.</summary>
    public const int TunnelOverhead = 80;

    /// <summary>The subnet of its containers' IPv6 addresses; null where it carries only IPv4.</summary>
    public Ipv6Subnet? Ipv6 { get; init; }

    /// <summary>False for an IPv6-only network, where <see cref="Subnets"/> only number the addresses.</summary>
    public bool HasIpv4 { get; init; } = true;

    /// <summary>This host's endpoints whose address and MAC are known, with or without their veth, in the order of their ids.</summary>
    public ImmutableArray<OverlayLink> Locals { get; init; } = [];

    /// <summary>The one of <see cref="Locals"/> that is the host's own; null unless the network is exposed. Its veth is part of the overlay.</summary>
    public OverlayLink? Host { get; init; }

    /// <summary>Those of <see cref="Locals"/> that are WireGuard clients'. Their veths are part of the overlay too.</summary>
    public ImmutableArray<OverlayLink> Clients { get; init; } = [];

    /// <summary>By address, with no MAC twice: one FDB entry each, and one neighbour entry per IP version.</summary>
    public SharedDictionary<uint, RemoteEndpoint> Remotes { get; init; } = RemoteEndpoint.None;

    /// <summary>Endpoints that are not programmed, with the reason.</summary>
    public ImmutableSortedDictionary<EndpointId, string> Withheld { get; init; } = ImmutableSortedDictionary<EndpointId, string>.Empty;

    /// <summary>Keep kernel entries that are not in the plan: until the replica is synced, they may belong to running containers.</summary>
    public bool KeepsUnknown { get; init; }

    /// <summary>The hosts that get a copy of broadcast and unknown traffic (head-end replication), sorted; empty unless the network enables it.</summary>
    public ImmutableArray<IPAddress> FloodVteps { get; init; } = [];

    /// <summary>IGMP and MLD snooping: multicast reaches only its group's listeners.</summary>
    public bool Snoops { get; init; }

    /// <summary>The hosts with listeners, by the MAC of their group.</summary>
    public ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>> Groups { get; init; } = ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>>.Empty;

    /// <summary>The anycast gateway addresses that every host serves to its containers. Empty if spoofing is allowed, because a container may then be the gateway.</summary>
    public ImmutableArray<uint> Gateways { get; init; } = [];

    /// <summary>The same on all hosts, derived like a container's MAC.</summary>
    public MacAddress GatewayMac { get; init; }

    /// <summary>The network's containers may send from MAC and IP addresses that are not their own.</summary>
    public bool AllowsSpoofing { get; init; }

    /// <summary>Direct mode: containers use the full underlay MTU, with no room for VXLAN.</summary>
    public bool IsDirect { get; init; }

    /// <summary>The peers of a network in direct mode; null without a lookup of the routes, and in other modes.</summary>
    public DirectMode? Direct { get; init; }

    /// <inheritdoc cref="NetworkRecord.HasNatGateway"/>
    public bool HasNatGateway { get; init; }

    /// <summary>Routed mode: the host itself is the gateway, so it can reach its containers and route to them.</summary>
    public bool IsRouted { get; init; }

    /// <summary>Its packets leave this host only through WireGuard.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>The UDP port of VXLAN. This and the next three come from the host's settings.</summary>
    public ushort UdpPort { get; init; } = 7948;

    /// <summary>Packets that a policy denies are counted but accepted.</summary>
    public bool IsPolicyDryRun { get; init; }

    /// <summary>Use the eBPF fast path for traffic that does not need the bridge, if the kernel supports it.</summary>
    public bool HasFastPath { get; init; }

    /// <summary>No interface of this host has <see cref="Vtep"/>.</summary>
    public bool IsBehindNat { get; init; }

    /// <inheritdoc cref="HostPaths.OtherSource"/>
    public IPAddress? OtherSource { get; init; }

    /// <summary>The source of VXLAN packets. Behind 1:1 NAT the routing table chooses it, except inside the tunnel.</summary>
    public IPAddress Source => IsEncrypted ? Vtep : OtherSource ?? (IsBehindNat ? AnyAddressLike(Vtep) : Vtep);

    /// <summary>The source of the second VXLAN device, which reaches tunnelled hosts inside WireGuard; null where there is to be none.</summary>
    public IPAddress? TunnelSource { get; init; }

    /// <summary>The second device's UDP port, inside the tunnel only. The first device of an encrypted network has the same VNI there.</summary>
    public ushort TunnelUdpPort => TunnelPortBeside(UdpPort);

    /// <inheritdoc cref="TunnelUdpPort"/>
    public static ushort TunnelPortBeside(ushort vxlanPort) => vxlanPort == TunnelPorts.First ? TunnelPorts.Last : TunnelPorts.First;

    /// <summary>The results of <see cref="TunnelPortBeside"/>.</summary>
    public static (ushort First, ushort Last) TunnelPorts => (4789, 4790);

    /// <summary>
    /// The VXLAN device's MTU, larger than the containers'. The kernel then answers packets that exceed the underlay's with ICMP "too big" from the destination,
    /// whereas a bridge would drop them silently.
    /// </summary>
    public int VxlanMtu => Mtu + Overhead(Vtep);

    /// <summary>The underlay size of its largest packets, in bytes, on the path with the least overhead.</summary>
    public int UnderlayBytesMax => IsDirect ? Mtu : VxlanMtu + (IsEncrypted ? TunnelOverhead : 0);

    /// <summary>The gateway for IPv6 egress; null unless the network is routed or has a NAT gateway.</summary>
    public IPAddress? Ipv6Gateway => (IsRouted || HasNatGateway) && Ipv6 is { } ipv6 && !Gateways.IsEmpty
        ? ipv6.Counterpart(Gateways[0], Subnets)
        : null;

    /// <summary>What VXLAN adds to each packet (RFC 7348): outer IP header 20 or 40, UDP 8, VXLAN 8, inner Ethernet header 14.</summary>
    public static int Overhead(IPAddress vtep) => vtep.AddressFamily == AddressFamily.InterNetworkV6 ? 70 : 50;

    /// <summary>Whether a VTEP of <see cref="Remotes"/>, <see cref="FloodVteps"/> or <see cref="Groups"/> belongs on the second VXLAN device.</summary>
    public bool IsTunnelled(IPAddress vtep) => TunnelSource is not null && TunnelAddresses.Destinations.Contains(vtep);

    /// <summary>The wildcard address of the same family.</summary>
    public static IPAddress AnyAddressLike(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;

    /// <summary>A container's IP addresses: IPv4, IPv6 or one of each.</summary>
    public IEnumerable<SubnetAddress> AddressesOf(uint address)
    {
        if (HasIpv4)
        {
            yield return new(Ipv4.ToAddress(address), (Subnets.Holding(address) ?? Subnets.First).PrefixLength);
        }

        if (Ipv6 is { } ipv6)
        {
            yield return new(ipv6.Counterpart(address, Subnets), ipv6.PrefixLength);
        }
    }

    /// <summary>A container's address for display: IPv4 if it has one.</summary>
    public IPAddress AddressOf(uint address) => AddressesOf(address).First().Address;

    /// <summary>The network's other subnets, which are also on-link for the container with this address.</summary>
    public ImmutableArray<Block> SubnetsBeside(uint address) => Subnets.Further.IsEmpty ? [] : [.. Subnets.All.Where(subnet => !subnet.Contains(address))];
}

/// <summary>What this host's kernel has to know of a container on another host.</summary>
/// <param name="Vtep">The underlay address of that host, or its destination address in the tunnel.</param>
public sealed record RemoteEndpoint(uint Address, EndpointId Endpoint, MacAddress Mac, IPAddress Vtep)
{
    public static readonly SharedDictionary<uint, RemoteEndpoint> None = new(remote => remote.Address);
}

/// <summary>The few entries in which two plans differ, so that one new container among thousands costs two netlink messages.</summary>
/// <param name="Added">New endpoints, and the new values of changed ones, in the order of their addresses.</param>
/// <param name="Removed">Ended endpoints, and the old values of changed ones.</param>
public sealed record OverlayChange(ImmutableArray<RemoteEndpoint> Added, ImmutableArray<RemoteEndpoint> Removed)
{
    /// <summary>The allow rules of local containers changed.</summary>
    public bool IsPolicyNew { get; init; }

    /// <summary>The direct-mode peers changed, or the local endpoints that they can reach.</summary>
    public bool IsDirectNew { get; init; }

    public bool IsEmpty => Added.IsEmpty && Removed.IsEmpty && !IsPolicyNew && !IsDirectNew;

    /// <summary>True if the difference needs a full reconcile rather than edits of single entries.</summary>
    public static bool IsStructural(OverlayPlan from, OverlayPlan to) =>
        (from.KeepsUnknown, from.Vni, from.Mtu, from.Host?.Endpoint) != (to.KeepsUnknown, to.Vni, to.Mtu, to.Host?.Endpoint)
        || !from.Clients.Select(client => client.Endpoint).SequenceEqual(to.Clients.Select(client => client.Endpoint))
        || !from.Vtep.Equals(to.Vtep)
        || !Equals(from.OtherSource, to.OtherSource)
        || !Equals(from.TunnelSource, to.TunnelSource)
        || !from.FloodVteps.SequenceEqual(to.FloodVteps)
        || !from.Groups.Keys.SequenceEqual(to.Groups.Keys)
        || from.Groups.Any(group => !group.Value.SequenceEqual(to.Groups[group.Key]));

    public static OverlayChange Between(OverlayPlan from, OverlayPlan to)
    {
        ItemChange<uint, RemoteEndpoint>[] changes = [.. to.Remotes.ChangesSince(from.Remotes).Where(change => change.Old != change.New)];
        return new([.. changes.Select(change => change.New).OfType<RemoteEndpoint>()], [.. changes.Select(change => change.Old).OfType<RemoteEndpoint>()])
        {
            IsPolicyNew = from.Locals != to.Locals && !from.Locals.Where(HasPolicy).SequenceEqual(to.Locals.Where(HasPolicy)),
            IsDirectNew = to.Direct is not null && (!to.Direct.Equals(from.Direct) || !from.Locals.SequenceEqual(to.Locals)),
        };

        static bool HasPolicy(OverlayLink link) => link.AllowEntries is not null;
    }
}

/// <summary>An address and the length of its subnet's prefix.</summary>
public sealed record SubnetAddress(IPAddress Address, int PrefixLength)
{
    public bool IsIpv6 => Address.AddressFamily == AddressFamily.InterNetworkV6;

    /// <summary>The subnet alone.</summary>
    public IPNetwork Subnet => IsIpv6
        ? Ipv6Subnet.Containing(Ipv6Subnet.ToUnit(Address), (byte)PrefixLength).ToNetwork()
        : Block.Containing(Ipv4.ToUnit(Address), (byte)PrefixLength).ToNetwork();
}
