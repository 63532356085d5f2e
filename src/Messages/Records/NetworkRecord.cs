namespace MeshNet.Messages;

/// <summary>A network's specification. It is immutable: a network is created, and later closed (R12).</summary>
/// <param name="Name">What <c>docker network ls</c> shows.</param>
/// <param name="Lamport">The creator's clock, for <see cref="Stamp"/>.</param>
/// <param name="Subnet">
/// The IPv4 subnet of its containers, the lowest if it has several; on a network without IPv4, the <see cref="Ipv6Subnet.Offsets"/> of its addresses.
/// </param>
/// <param name="Gateway">The subnet's gateway address: reserved on every host. Each host answers on it for its own containers.</param>
/// <param name="Vni">The VXLAN network identifier, 1 … 2^24 − 1.</param>
/// <param name="Mtu">The MTU of containers' interfaces in bytes; 0: the underlay's less the encapsulation.</param>
/// <param name="Internal">The network has no egress.</param>
/// <param name="FromPool">The subnet came from the automatic pool and goes back there.</param>
/// <param name="Labels">Docker's labels, mirrored to every engine.</param>
/// <param name="Options">Docker's driver options (<c>-o</c>), mirrored to every engine.</param>
public sealed record NetworkRecord(
    string Name,
    ulong Lamport,
    Block Subnet,
    uint Gateway,
    uint Vni,
    int Mtu,
    bool Internal,
    bool FromPool,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableSortedDictionary<string, string> Options)
{
    public ImmutableSortedDictionary<string, string> Options { get; init => (field, DriverOptions) = (value, DriverOptions.Of(value)); } = Options;

    public DriverOptions DriverOptions { get; private init; } = DriverOptions.Of(Options);

    /// <summary>The record is from a version that stored any option and obeyed only <c>mtu</c> and <c>multicast</c>.</summary>
    public bool HasUncheckedOptions { get; init; }

    /// <summary>None if a stored record ends before them.</summary>
    public NetworkTraits Traits { get; init; }

    /// <summary>Docker's auxiliary addresses (<c>--aux-address</c>) by name: in use outside Docker; no container gets them.</summary>
    public ImmutableSortedDictionary<string, string> Auxiliary { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Null for a network that carries only IPv4.</summary>
    public Ipv6Subnet? Ipv6 { get; init; }

    /// <summary>Docker's <c>--ip-range</c>, the range for automatic addresses. Null: all of <see cref="Subnet"/>.</summary>
    public Block? Range { get; init; }

    /// <summary>The other IPv4 subnets, ascending.</summary>
    public ImmutableArray<NetworkSubnet> Further { get; init; } = [];

    /// <summary>The host that created the network, and its name then. Null in a record from before 0.7.0.</summary>
    public (NodeId Id, string Name)? Creator { get; init; }

    public NetworkSubnets Ipv4Subnets => new(Subnet, Further);

    /// <summary>All IPv4 subnets, each with its gateway and range.</summary>
    public IEnumerable<NetworkSubnet> Parts => Further.Prepend(new(Subnet, Gateway, Range));

    /// <summary>False for a network that carries only IPv6. No IPv4 subnet begins with 0 (RFC 6890).</summary>
    public bool HasIpv4 => !Ipv6Subnet.AllOffsets.Contains(Subnet);

    /// <summary>All subnets, for display.</summary>
    public string Subnets => string.Join(", ", Ipv4Texts.Concat(Ipv6 is { } ipv6 ? [ipv6.ToString()] : []));

    /// <summary>The IPv4 subnets in CIDR notation; none on a network without IPv4.</summary>
    public IEnumerable<string> Ipv4Texts => HasIpv4 ? Ipv4Subnets.All.Select(subnet => subnet.ToString()) : [];

    /// <summary>Its subnets of both families.</summary>
    public IEnumerable<IPNetwork> Prefixes => Ipv4Subnets.All.Where(_ => HasIpv4).Select(subnet => subnet.ToNetwork()).Concat(Ipv6 is { } ipv6 ? [ipv6.ToNetwork()] : []);

    /// <summary>An endpoint's IP addresses: IPv4, IPv6 or one of each.</summary>
    public IEnumerable<IPAddress> AddressesOf(uint address) => new[] { HasIpv4 ? Ipv4.ToAddress(address) : null, Ipv6Of(address) }.OfType<IPAddress>();

    /// <summary>The anycast gateway carries the containers' traffic with the outside.</summary>
    public bool HasNatGateway => DriverOptions.SingleInterface && !Internal;

    public bool Overlaps(Block subnet) => Ipv4Subnets.All.Any(subnet.Overlaps);

    public bool Overlaps(NetworkRecord other) =>
        (HasIpv4 && Ipv4Subnets.All.Any(other.Overlaps)) || (Ipv6 is { } ipv6 && other.Ipv6 is { } others && ipv6.Overlaps(others));

    /// <summary>The IPv6 address of the container that has this IPv4 address; null where the network carries only IPv4.</summary>
    public IPAddress? Ipv6Of(uint address) => Ipv6?.Counterpart(address, Ipv4Subnets);

    /// <summary>The container's address for display: IPv4 if it has one.</summary>
    public string TextOf(uint address) => HasIpv4 || !Subnet.Contains(address) ? Ipv4.ToText(address) : $"{Ipv6Of(address)}";

    /// <summary>Maps an address of either family to the endpoint's IPv4 address or offset; null if it is outside the network.</summary>
    public uint? HolderOf(IPAddress address) =>
        (HasIpv4 || address.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6)
            && Ipv6Subnet.HolderOf(address, Ipv4Subnets, Ipv6) is { } holder && Ipv4Subnets.Holding(holder) is not null ? holder : null;

    /// <summary>The IPv6 address as Docker writes it, with the prefix length; empty where the network carries only IPv4.</summary>
    public string Ipv6TextOf(uint address) => Ipv6 is { } ipv6 ? $"{Ipv6Of(address)}/{ipv6.PrefixLength}" : "";

    /// <summary>
    /// The auxiliary addresses with their names, ascending. Ipv4.TryParse would be too strict: earlier versions
    /// accepted short and octal forms, and what they reserved stays reserved.
    /// </summary>
    public IEnumerable<(uint Address, string Name)> Excluded =>
        from entry in Auxiliary
        let address = IPAddress.TryParse(entry.Value, out IPAddress? parsed) && parsed.GetAddressBytes().Length == 4 ? Ipv4.ToUnit(parsed) : (uint?)null
        where address is not null
        orderby address
        select (address.Value, entry.Key);

    /// <summary>The auxiliary addresses within one subnet, as the user wrote them.</summary>
    public ImmutableSortedDictionary<string, string> AuxiliaryIn(Block subnet) =>
        Auxiliary.RemoveRange(Excluded.Where(auxiliary => !subnet.Contains(auxiliary.Address)).Select(auxiliary => auxiliary.Name));

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Text(Name);
        writer.Varint(Lamport);
        writer.Block(Subnet);
        writer.UInt32(Gateway);
        writer.Varint(Vni);
        writer.Varint((ulong)Mtu);
        writer.Boolean(Internal);
        writer.Boolean(FromPool);
        writer.Map(Labels);
        writer.Map(Options);
        writer.Varint((ulong)Traits);
        writer.Map(Auxiliary);
        writer.Boolean(Ipv6 is not null);
        if (Ipv6 is { } ipv6)
        {
            writer.Ipv6Subnet(ipv6);
        }

        writer.Boolean(Range is not null);
        if (Range is { } range)
        {
            writer.Block(range);
        }

        writer.Subnets(Further);
        if (Creator is { } creator)
        {
            writer.Node(creator.Id);
            writer.Text(creator.Name);
        }

        return writer.ToArray();
    }

    public static NetworkRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(
            reader.Text(),
            reader.Varint(),
            reader.Block(),
            reader.UInt32(),
            (uint)reader.Int32(),
            reader.Int32(),
            reader.Boolean(),
            reader.Boolean(),
            reader.Map(),
            reader.Map())
        {
            HasUncheckedOptions = reader.AtEnd,
            Traits = reader.AtEnd ? NetworkTraits.None : (NetworkTraits)reader.Varint(),
            // A stored record may end here.
            Auxiliary = reader.AtEnd ? ImmutableSortedDictionary<string, string>.Empty : reader.Map(),
            Ipv6 = !reader.AtEnd && reader.Boolean() ? reader.Ipv6Subnet() : null,
            Range = !reader.AtEnd && reader.Boolean() ? reader.Block() : null,
            Further = reader.AtEnd ? [] : reader.Subnets(),
            Creator = reader.AtEnd ? null : (reader.Node(), reader.Text()),
        };
    }
}

/// <summary>Further flags given at a network's creation, so that every host's engine shows the same.</summary>
[Flags]
public enum NetworkTraits : ulong
{
    None = 0,

    /// <summary><c>--attachable</c>.</summary>
    Attachable = 1,

    /// <summary><c>--subnet</c> came without <c>--gateway</c>: the other engines are given none either.</summary>
    GatewayLeftOut = 2,

    /// <summary>
    /// An IPAM-only network: the address space of another driver's networks with this subnet, on any host. It has no name and no overlay, and each host with such a
    /// network holds the record in its own log.
    /// </summary>
    IpamOnly = 4,

    /// <summary>Its packets cross the underlay only through WireGuard.</summary>
    Encrypted = 8,

    /// <summary>The subnet was left to the mesh to choose. Published since 0.5.0.</summary>
    AnySubnet = 16,

    /// <summary>The same for the IPv6 subnet.</summary>
    AnyIpv6Subnet = 32,

    /// <summary>It was created through Docker, so a prune on its creator's host may remove it.</summary>
    FromDocker = 64,
}

/// <summary>A node's statement that a network is being deleted (R13).</summary>
/// <param name="Drained">True once this node has neither an endpoint nor a kernel object of the network any more.</param>
public sealed record NetworkClosing(bool Drained)
{
    public byte[] Encode() => [Drained ? (byte)1 : (byte)0];

    public static NetworkClosing Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(reader.Boolean());
    }
}

/// <summary>A Lamport stamp and a random id: decides conflicts over names, MACs and overlapping subnets (R16).</summary>
public readonly record struct Stamp(ulong Lamport, UInt128 Id) : IComparable<Stamp>
{
    public int CompareTo(Stamp other) => Lamport != other.Lamport ? Lamport.CompareTo(other.Lamport) : Id.CompareTo(other.Id);

    public static bool operator <(Stamp left, Stamp right) => left.CompareTo(right) < 0;

    public static bool operator >(Stamp left, Stamp right) => left.CompareTo(right) > 0;

    public static bool operator <=(Stamp left, Stamp right) => left.CompareTo(right) <= 0;

    public static bool operator >=(Stamp left, Stamp right) => left.CompareTo(right) >= 0;
}
