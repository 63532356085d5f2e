namespace MeshNet.Messages;

/// <summary>The desired state of a host's WireGuard device.</summary>
/// <param name="Own">The host's address inside the tunnel, to which other hosts' overlays send.</param>
/// <param name="Port">The UDP port of its device.</param>
/// <param name="Mtu">The tunnel's MTU, in bytes.</param>
public sealed record TunnelPlan(IPAddress Own, ushort Port, int Mtu, ValueArray<WireGuardPeer> Peers)
{
    /// <summary>Peers that are not in the plan stay: until the replica is synced, they may be members.</summary>
    public bool KeepsUnknown { get; init; }

    /// <summary>Its further addresses; null while no pair of hosts is tunnelled.</summary>
    public TunnelAddresses? Addresses { get; init; }

    /// <summary>It forwards between its peers.</summary>
    public bool Relays { get; init; }

    /// <summary>The destinations whose path has a smaller MTU than the device.</summary>
    public ValueArray<(IPAddress Destination, int Mtu)> Narrow { get; init; } = [];

    /// <summary>Null while no packets of this host can take a relay.</summary>
    public InnerTunnelPlan? Inner { get; init; }

    /// <summary>The device gets a new key pair.</summary>
    public bool RotatesKey { get; init; }
}

/// <summary>
/// The desired state of the inner tunnel: a second WireGuard device whose packets travel inside the first, so that a
/// relay forwards only ciphertext (docs/internals/design/paths.md).
/// </summary>
/// <param name="Port">This host's number among the <see cref="Ports"/>.</param>
/// <param name="Mtu">The device's.</param>
public sealed record InnerTunnelPlan(ushort Port, int Mtu, ValueArray<WireGuardPeer> Peers)
{
    /// <summary>WireGuard's header and tag, in UDP and IPv4.</summary>
    public const int Overhead = 60;

    /// <summary>A relay rewrites the source address, so the destination port says which host has sent a packet.</summary>
    public static readonly (ushort First, ushort Last) Ports = (16_384, 49_151);

    /// <summary>Each peer's number among the <see cref="Ports"/>, and its destination address.</summary>
    public ValueArray<(ushort Port, IPAddress Destination)> Senders { get; init; } = [];

    /// <summary>The destinations whose containers' packets take a relay, and therefore the inner tunnel.</summary>
    public ValueArray<(IPAddress Destination, int Mtu)> Relayed { get; init; } = [];

    /// <summary>The MTU inside a tunnel with this one. WireGuard pads packets to 16 bytes.</summary>
    public static int MtuInside(int outer) => (outer - Overhead) / 16 * 16;

    /// <summary>Derives each host's port from its id. Of two hosts with the same port, the later takes the next, which all hosts work out alike.</summary>
    /// <param name="hosts">In order.</param>
    public static SortedDictionary<NodeId, ushort> AssignPorts(IEnumerable<NodeId> hosts) =>
        TunnelAddresses.Number(hosts, (uint)(Ports.Last - Ports.First + 1), number => (ushort)(Ports.First + number));
}
