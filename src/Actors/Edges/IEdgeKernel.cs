using MeshNet.Protocol.Edges;

namespace MeshNet.Actors.Edges;

/// <summary>This host's tunnels to edges. Methods without a <see cref="KernelResult"/> throw IOException.</summary>
public interface IEdgeKernel : IBlockingAdapter
{
    /// <summary>Loads or makes the key pair that the tunnels use.</summary>
    WireGuardKey LoadKey(NodeId self);

    KernelResult Reconcile(EdgePlan plan);

    KernelResult Remove();

    /// <summary>Calls back, from any thread, when a sysctl of a link has changed.</summary>
    IDisposable WatchSettings(Action changed);

    /// <returns>Null if the tunnel is not set up.</returns>
    WireGuardPeer? ReadPeer(EdgeRecord edge);

    /// <summary>Drops the tunnel's session, and starts a handshake.</summary>
    void Dial(EdgeRecord edge, IPEndPoint server);

    /// <summary>Whether a visitor's TCP connection to the port came through the tunnel in the last minutes.</summary>
    bool HasVisitor(EdgeTunnel tunnel, ushort port);

    /// <returns>The round-trip time; null if no reply came.</returns>
    Task<TimeSpan?> PingAsync(EdgeRecord edge, IPAddress target);

    EdgeArrivals TakeArrivals(EdgeRecord edge);

    /// <summary>Tests a TCP port of a server over the internet, without reaching its container.</summary>
    Task<EdgePortState> ProbeAsync(IPEndPoint port);

    /// <summary>See <see cref="PortAnnouncements"/>.</summary>
    void Announce(EdgeRecord edge, string protocol, IPEndPoint port);

    Task<IPAddress> ResolveAsync(string name);
}

/// <summary>To the edges' actor. Answer: <see cref="EdgesStatus"/>.</summary>
/// <param name="Port">The TCP port for <see cref="EdgeStatus.HasVisitor"/>.</param>
public sealed record GetEdgesStatus(ushort? Port = null);

/// <summary>To the edges' actor. Answer: <see cref="EdgesStatus"/>, once the kernel has followed this view.</summary>
public sealed record AwaitEdges(MeshView View);

/// <summary>To the edges' actor: begin to probe every port. Answer: <see cref="EdgesStatus"/>, at once.</summary>
public sealed record TestEdges;

/// <param name="Errors">What the kernel has refused.</param>
public sealed record EdgesStatus(ImmutableArray<EdgeStatus> Edges, ImmutableArray<string> Errors);

/// <summary>An edge as this host sees it.</summary>
public sealed record EdgeStatus(EdgeRecord Edge, EdgeState State, ImmutableArray<PortRange> Ports)
{
    /// <summary>Null until the server's name is resolved.</summary>
    public IPAddress? Server { get; init; }

    /// <summary>The state of each of <see cref="Ports"/>.</summary>
    public ImmutableArray<EdgePortState> PortStates { get; init; } = [];

    public bool IsTesting { get; init; }

    public TimeSpan? RoundTrip { get; init; }

    public WireGuardPeer? Peer { get; init; }

    /// <summary>Null unless it was asked for.</summary>
    public bool? HasVisitor { get; init; }

    public IEnumerable<PortRange> PortsThatAre(EdgePortState state) => Ports.Where((_, at) => PortStates[at] == state);
}
