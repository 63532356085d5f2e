namespace MeshNet.Protocol.Paths;

/// <summary>What <see cref="PathProber"/> asks the actors to do, in order.</summary>
public closed record PathEffect
{
    /// <summary>Sent to the peer after the effect, unless that failed.</summary>
    public (NodeId Peer, IWireMessage Message)? Then { get; init; }

    /// <summary>Makes a mapping for this endpoint in this host's NAT, without reaching the far one.</summary>
    public sealed record OpenMapping(IPEndPoint Endpoint, int Hops) : PathEffect;

    /// <summary>Starts capturing the packets of a peer's probe.</summary>
    public sealed record Listen(ProbeTarget From, ulong ProbeId) : PathEffect
    {
        public ListenerId Listener => new(From.Peer, From.Path, ProbeId);
    }

    /// <summary>Answered by <see cref="Captured"/>.</summary>
    /// <param name="IsLast">What has not arrived by now is lost.</param>
    public sealed record ReadListener(ListenerId Listener, bool IsLast) : PathEffect
    {
        /// <summary>Removes the packets, and names their senders.</summary>
        public bool WantsSources { get; init; }
    }

    public sealed record StopListening(ListenerId Listener) : PathEffect;

    /// <summary>Sends pings to one target at once. <see cref="PingsEnded"/> follows when all are answered, or after the timeout.</summary>
    public sealed record Ping(ulong Request, ImmutableArray<PathProbe> Probes, TimeSpan Timeout) : PathEffect;

    /// <summary>Ends a <see cref="PathTest"/>.</summary>
    public sealed record Reply(ulong Request, object Result) : PathEffect;

    /// <summary>Only sends <see cref="Then"/>.</summary>
    public sealed record Notify : PathEffect;
}

public readonly record struct ListenerId(NodeId Peer, ProbePath Path, ulong ProbeId);

/// <summary>One probe: its path, its size and its purpose.</summary>
/// <param name="Id">Its answer carries the lower 32 bits.</param>
/// <param name="Bytes">The size of the IP packet on its path; 0 for the smallest.</param>
public sealed record PathProbe(ulong Id, ProbeTarget Target, ProbePurpose Purpose, int Bytes) : PathEffect;

public enum ProbePurpose
{
    /// <summary>Whether the path carries packets. It also keeps NAT mappings, and tells the far end of a new one.</summary>
    Liveness,

    /// <summary>Whether a packet of this size fits. A miss does not count against the path.</summary>
    Mtu,
}

/// <summary>A path to a peer, with the addresses for its probes.</summary>
public sealed record ProbeTarget(NodeId Peer, ProbePath Path, IPAddress To)
{
    /// <summary>The address to send from; null for a probe over gossip.</summary>
    public IPAddress? Source { get; init; }

    /// <summary>The peer's gossip port; 0 unless the path is <see cref="ProbePath.Link"/>.</summary>
    public int Port { get; init; }

    /// <summary>Null unless the path is <see cref="ProbePath.Direct"/>.</summary>
    public DirectHop? Direct { get; init; }

    public IPEndPoint Endpoint => new(To, Port);
}

/// <summary>How to address a frame like a container's on the direct path.</summary>
/// <param name="Source">An IPv4 address in the network's subnet that no container has, like <paramref name="Destination"/>.</param>
public sealed record DirectHop(string LinkName, MacAddress OwnMac, MacAddress PeerMac, uint Source, uint Destination);
