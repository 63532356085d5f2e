using MeshNet.Linux.Direct;
using MeshNet.Linux.WireGuard;

namespace MeshNet.Linux.Overlay;

/// <summary>All that this host's kernel should know of one overlay: what is not in the plan is removed, unless it says otherwise.</summary>
public sealed record OverlayPlan
{
    /// <summary>24-bit network identifier, unique per host and UDP port.</summary>
    public required uint Vni { get; init; }

    /// <summary>The UDP port of VXLAN. 4789 and 8472 are used by others.</summary>
    public ushort UdpPort { get; init; } = 7948;

    /// <summary>The underlay address of this host.</summary>
    public required IPAddress LocalVtep { get; init; }

    /// <summary>Its packets reach other hosts by the <see cref="TunnelEnd"/> alone, which <see cref="LocalVtep"/> is an address of then.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>The MTU of the overlay: the underlay's less 50 (IPv4) or 70 (IPv6).</summary>
    public required int Mtu { get; init; }

    /// <summary>
    /// The VXLAN's own, larger than the containers': the kernel then answers what the underlay does not carry with "too big", in the name
    /// of the destination, while a bridge silently drops what its port does not carry.
    /// </summary>
    public int VxlanMtu => Mtu + Overhead;

    private int Overhead => LocalVtep.AddressFamily == AddressFamily.InterNetworkV6 ? 70 : 50;

    /// <summary>Null where nobody answers for the network's gateway.</summary>
    public OverlayGateway? Gateway { get; init; }

    /// <summary>The gateway is the host itself, which so reaches its containers: a way to them for whoever it lets pass.</summary>
    public bool IsRouted { get; init; }

    public ImmutableArray<EndpointVeth> Veths { get; init; } = [];

    /// <summary>The containers of this host that are known, with or without their veth.</summary>
    public ImmutableArray<EndpointVeth> Stations { get; init; } = [];

    /// <summary>A container may send from MAC and IP addresses that are not its own.</summary>
    public bool AllowsSpoofing { get; init; }

    /// <summary>A dry run: what a container does not let in is counted, and let in.</summary>
    public bool CountsOnly { get; init; }

    /// <summary>What needs no look from the bridge goes past it, where the kernel can do that.</summary>
    public bool HasFastPath { get; init; }

    public ImmutableArray<RemotePort> Remotes { get; init; } = [];

    /// <summary>The hosts that get a copy of every broadcast and of what has no entry (head-end replication); none unless the network asks.</summary>
    public ImmutableArray<IPAddress> FloodVteps { get; init; } = [];

    /// <summary>Hosts on this one's segment get packets without VXLAN; null: none does, and the containers' MTU leaves room for VXLAN.</summary>
    public DirectPlan? Direct { get; init; }

    /// <summary>Multicast reaches only those who listen to its group.</summary>
    public bool Snoops { get; init; }

    /// <summary>The hosts with listeners, by the MAC of their group.</summary>
    public ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>> Groups { get; init; } =
        ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>>.Empty;

    /// <summary>Keep links without an endpoint in the plan: a daemon that has just started has not asked Docker yet.</summary>
    public bool KeepUnknownLinks { get; init; }

    /// <summary>Keep entries of endpoints that the plan lacks: a daemon that has just started has not heard from other hosts yet.</summary>
    public bool KeepUnknownEntries { get; init; }
}

/// <summary>A container behind another host's VTEP, as the neighbour table and the FDB get it.</summary>
/// <param name="Mac">Its MAC.</param>
/// <param name="Vtep">The underlay address of its host.</param>
/// <param name="Addresses">Its addresses: IPv4, IPv6 or one of each.</param>
public sealed record RemotePort(MacAddress Mac, IPAddress Vtep, params ImmutableArray<IPAddress> Addresses)
{
    public override string ToString() => $"{string.Join(", ", Addresses)} ({Mac}) on {Vtep}";
}

/// <summary>The veth that joins a container of this host to an overlay.</summary>
public sealed record EndpointVeth
{
    /// <summary>Of the end in the overlay's namespace.</summary>
    public required string LinkName { get; init; }

    /// <summary>The MAC of the container's end.</summary>
    public required MacAddress Mac { get; init; }

    /// <summary>IPv4, IPv6 or one of each.</summary>
    public ImmutableArray<SubnetAddress> Addresses { get; init; } = [];

    /// <summary>What else is on the link, beside the subnets of its addresses.</summary>
    public ImmutableArray<IPNetwork> OtherSubnets { get; init; } = [];

    /// <summary>What the container lets in besides answers; null: everything.</summary>
    public ImmutableArray<AllowEntry>? AllowEntries { get; init; }
}

/// <summary>An address and the length of its subnet's prefix.</summary>
public sealed record SubnetAddress(IPAddress Address, int PrefixLength)
{
    /// <summary>The subnet alone.</summary>
    public IPNetwork Subnet => Address.AddressFamily == AddressFamily.InterNetworkV6
        ? Ipv6Subnet.Containing(Ipv6Subnet.ToUnit(Address), (byte)PrefixLength).ToNetwork()
        : Block.Containing(Ipv4.ToUnit(Address), (byte)PrefixLength).ToNetwork();

    /// <summary>Reads "10.0.0.2/24" or "fd00::2/64".</summary>
    public static SubnetAddress Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        int slash = text.IndexOf('/');
        if (slash > 0 && IPAddress.TryParse(text.AsSpan(0, slash), out IPAddress? address) && int.TryParse(text.AsSpan(slash + 1), out int length)
            && length >= 0 && length <= address.GetAddressBytes().Length * 8)
        {
            return new SubnetAddress(address, length);
        }

        throw new FormatException($"'{text}' is no address with a prefix length: write 10.0.0.2/24 or fd00::2/64.");
    }

    public override string ToString() => $"{Address}/{PrefixLength}";
}
