namespace MeshNet.Protocol.Paths;

/// <summary>All that this host's probes have found out about the paths to one peer.</summary>
internal sealed class PeerState(NodeId id)
{
    public NodeId Id => id;

    /// <summary>The link that gossip takes to the peer; null unless there is a choice of addresses or relays.</summary>
    public LinkChoice? Link { get; set; }

    /// <summary>A link stored before this start, or one on which the peer has sent unasked. It needs no tunnel if this host turns out to be behind NAT.</summary>
    public PeerLink? KnownLink { get; set; }

    /// <summary>Null unless the pair is tunnelled and both hosts have a key.</summary>
    public TunnelPath? Tunnel { get; set; }

    /// <summary>The plain paths that shared networks use.</summary>
    public SortedDictionary<ProbePath, PlainPath> Plain { get; } = [];

    public MtuState PlainMtu { get; } = new();

    public MtuState TunnelMtu { get; } = new();

    /// <summary>Containers' packets have recently passed the tunnel to or from this peer, or through it as a relay.</summary>
    public bool HasTraffic { get; set; }

    public bool IsUnused => this is { Link: null, KnownLink: null, Tunnel: null, Plain.Count: 0 };
}

/// <summary>One plain path to a peer. Each direction has its own probes, so a one-way drop is told apart.</summary>
internal sealed class PlainPath(ProbeTarget target)
{
    public ProbeTarget Target { get; set; } = target;

    public ProbeSeries In { get; } = new();

    public ProbeSeries Out { get; } = new();

    /// <summary>This host's last probe; its id is null once it has a result.</summary>
    public (ulong? Id, TimeSpan At) Offered { get; set; } = (null, TimeSpan.MinValue / 2);

    /// <summary>The peer's probe that this host listens for.</summary>
    public (ulong Id, TimeSpan OfferedAt, TimeSpan? SentAt)? Expected { get; set; }
}

/// <summary>What is known of one path's MTU.</summary>
internal sealed class MtuState
{
    /// <summary>Null while it is not known.</summary>
    public int? Bytes { get; set; }

    /// <summary>When the last search ended; null if there was none.</summary>
    public TimeSpan? SearchedAt { get; set; }

    /// <summary>The link MTU up to which the last search gave a result; null if it gave none, or the path has changed since.</summary>
    public int? ConfirmedFor { get; set; }

    public void Forget() => (Bytes, SearchedAt, ConfirmedFor) = (null, null, null);
}
