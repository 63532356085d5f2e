using MeshNet.Linux.Direct;
using MeshNet.Linux.WireGuard;

namespace MeshNet.Linux.Overlay;

/// <summary>The desired kernel state of one overlay on this host. Anything not in the plan is removed, unless the plan says to keep it.</summary>
public sealed record OverlayPlan
{
    /// <summary>24-bit network identifier, unique per host and UDP port.</summary>
    public required uint Vni { get; init; }

    /// <summary>The UDP port of VXLAN. 4789 and 8472 are used by others.</summary>
    public ushort UdpPort { get; init; } = 7948;

    /// <summary>The underlay address of this host.</summary>
    public required IPAddress LocalVtep { get; init; }

    /// <summary>Packets reach other hosts only through the <see cref="TunnelEnd"/>, and <see cref="LocalVtep"/> is the tunnel's address.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>The MTU of the overlay: the underlay's less 50 (IPv4) or 70 (IPv6).</summary>
    public required int Mtu { get; init; }

    /// <summary>
    /// The VXLAN device's MTU, larger than the containers'. The kernel then answers packets that exceed the underlay's with ICMP "too big" from the
    /// destination, whereas a bridge would drop them silently.
    /// </summary>
    public int VxlanMtu => Mtu + Overhead;

    private int Overhead => LocalVtep.AddressFamily == AddressFamily.InterNetworkV6 ? 70 : 50;

    /// <summary>Null if the network's gateway address is not served.</summary>
    public OverlayGateway? Gateway { get; init; }

    /// <summary>The host itself is the gateway, so it can reach its containers and route traffic to them.</summary>
    public bool IsRouted { get; init; }

    public ImmutableArray<EndpointVeth> Veths { get; init; } = [];

    /// <summary>The containers of this host that are known, with or without their veth.</summary>
    public ImmutableArray<EndpointVeth> EndpointPorts { get; init; } = [];

    /// <summary>A container may send from MAC and IP addresses that are not its own.</summary>
    public bool AllowsSpoofing { get; init; }

    /// <summary>A dry run: packets that a policy denies are counted but accepted.</summary>
    public bool CountsOnly { get; init; }

    /// <summary>Use the eBPF fast path for traffic that does not need the bridge, if the kernel supports it.</summary>
    public bool HasFastPath { get; init; }

    public ImmutableArray<RemotePort> Remotes { get; init; } = [];

    /// <summary>The hosts that get a copy of broadcast and unknown traffic (head-end replication); empty unless the network enables it.</summary>
    public ImmutableArray<IPAddress> FloodVteps { get; init; } = [];

    /// <summary>Hosts on this one's segment get packets without VXLAN; null: none does, and the containers' MTU leaves room for VXLAN.</summary>
    public DirectPlan? Direct { get; init; }

    /// <summary>IGMP and MLD snooping: multicast reaches only its group's listeners.</summary>
    public bool Snoops { get; init; }

    /// <summary>The hosts with listeners, by the MAC of their group.</summary>
    public ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>> Groups { get; init; } =
        ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>>.Empty;

    /// <summary>Keep links without an endpoint in the plan: a daemon that has just started has not asked Docker yet.</summary>
    public bool KeepUnknownLinks { get; init; }

    /// <summary>Keep entries of endpoints that the plan lacks: a daemon that has just started has not synced with other hosts yet.</summary>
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
    /// <summary>The name of the end in the overlay's namespace.</summary>
    public required string LinkName { get; init; }

    /// <summary>The MAC of the container's end.</summary>
    public required MacAddress Mac { get; init; }

    /// <summary>IPv4, IPv6 or one of each.</summary>
    public ImmutableArray<SubnetAddress> Addresses { get; init; } = [];

    /// <summary>On-link subnets besides those of its addresses.</summary>
    public ImmutableArray<IPNetwork> OtherSubnets { get; init; } = [];

    /// <summary>The traffic that the container's policy allows besides replies; null: everything.</summary>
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

        throw new FormatException($"'{text}' is not an address with a prefix length: write 10.0.0.2/24 or fd00::2/64.");
    }

    public override string ToString() => $"{Address}/{PrefixLength}";
}
