namespace MeshNet.Messages;

/// <summary>To the paths actor. Reply: <see cref="PathsStatus"/>.</summary>
public sealed record GetPaths;

/// <summary>This host's paths to the others.</summary>
/// <param name="PublicAddress">Where members see this host's packets come from; null unless it is behind NAT.</param>
/// <param name="Peers">Every other host of the replica.</param>
public sealed record PathsStatus(Inbound Inbound, NatKind Nat, IPAddress? PublicAddress, ImmutableSortedDictionary<NodeId, PeerStatus> Peers)
{
    /// <summary>The plain paths that drop probes. Only the answer to <see cref="GetPaths"/> has them.</summary>
    public ValueArray<BlockedPath> Blocked { get; init; }
}

/// <param name="IsInbound">The peer's packets do not arrive here.</param>
/// <param name="IsOutbound">This host's packets do not arrive there.</param>
public sealed record BlockedPath(NodeId Peer, ProbePath Path, bool IsInbound, bool IsOutbound);

/// <summary>The path of containers' packets to one host, as far as this host decides it.</summary>
/// <param name="IsTunnelled">Inside WireGuard on every network.</param>
public sealed record PeerStatus(PathKind Kind, bool IsTunnelled)
{
    /// <summary>Null unless it is <see cref="PathKind.Relayed"/>.</summary>
    public NodeId? Relay { get; init; }

    /// <summary>Where the packets are sent; null if they are relayed, or there is no path.</summary>
    public IPAddress? Address { get; init; }

    /// <summary>Of the pings inside the tunnel. Null for a plain path, whose round trip is in <see cref="RoundTrips"/>.</summary>
    public TimeSpan? RoundTrip { get; init; }

    /// <summary>Why there is none, with the remedy; empty unless it is <see cref="PathKind.None"/>.</summary>
    public string Error { get; init; } = "";
}

public enum PathKind
{
    None,

    /// <summary>To an address in one of this host's subnets.</summary>
    Lan,

    /// <summary>To an address that accepts packets unasked, or from one.</summary>
    Direct,

    /// <summary>Through both hosts' NATs or firewalls, which both have opened from the inside.</summary>
    Punched,

    Relayed,
}

/// <summary>How a NAT chooses the public port of this host's WireGuard device (RFC 4787, section 4.1).</summary>
public enum NatKind
{
    /// <summary>There is no NAT.</summary>
    None,

    /// <summary>No open host has seen the port yet.</summary>
    Unknown,

    /// <summary>The only host that sees the port sees another than this host's. Most such NATs are symmetric.</summary>
    Remapping,

    /// <summary>The same for every destination, so hole punching works with another of its kind.</summary>
    Cone,

    /// <summary>Another for each destination, so hole punching fails.</summary>
    Symmetric,
}

/// <summary>To the membership actor. Reply: <see cref="RoundTrips"/>.</summary>
public sealed record GetRoundTrips;

/// <summary>The round trips of gossip probes, for the members that have answered one.</summary>
public sealed record RoundTrips(ImmutableSortedDictionary<NodeId, TimeSpan> Members);
