namespace MeshNet.Protocol.Paths;

/// <summary>To the transport, for <see cref="PathProber"/>: what the actors that execute its effects have read or done.</summary>
public closed record ProbeInput;

/// <summary>What there is to probe beside the links and the tunnels.</summary>
/// <param name="Plain">The plain paths to live hosts that share a network with this one.</param>
/// <param name="HasOverlays">Without one, no path MTU matters.</param>
/// <param name="LinkMtu">Null if the MTU is configured, which turns path MTU discovery off.</param>
/// <param name="PlainMtus">What was known of the plain paths before this start.</param>
public sealed record ProbeScope(ImmutableArray<ProbeTarget> Plain, bool HasOverlays, int? LinkMtu, MeasuredMtus PlainMtus) : ProbeInput;

/// <summary>The tunnels that the replica asks for, and those that exist.</summary>
/// <param name="Peers">The WireGuard device's peers; null if it cannot be read, or is not needed.</param>
public sealed record TunnelReading(MeshView View, ImmutableArray<WireGuardPeer>? Peers) : ProbeInput
{
    /// <summary>The reading begins a tick. Any other reading only brings a new view, and is always answered.</summary>
    public bool IsTick { get; init; }

    /// <summary>The tunnel addresses that containers' packets have recently come from or gone to; null if those are not known.</summary>
    public IReadOnlySet<IPAddress>? Traffic { get; init; }
}

/// <param name="Id">The lower 32 bits of the probe's id.</param>
/// <param name="At">When the answer arrived, by the scheduler's monotonic clock.</param>
public sealed record ProbeAnswered(uint Id, TimeSpan At) : ProbeInput;

/// <param name="HasArrived">Null if there is no such listener.</param>
/// <param name="Sources">Empty unless they were asked for.</param>
public sealed record Captured(PathEffect.ReadListener Read, bool? HasArrived, IReadOnlyList<IPAddress> Sources) : ProbeInput;

/// <param name="Answered">The size of each ping that was answered.</param>
/// <param name="Error">Why none could be sent; null if they could.</param>
public sealed record PingsEnded(ulong Request, ImmutableArray<int> Answered, string? Error) : ProbeInput;

/// <summary>To the paths actor: what to do, and what <see cref="PathProber"/> knows.</summary>
/// <param name="State">Null if it has not changed. Its choices must be applied after each <see cref="PathEffect.OpenMapping"/>, and before the other effects.</param>
public sealed record ProbeOutput(ImmutableArray<PathEffect> Effects, PathState? State)
{
    /// <summary>The output answers a <see cref="TunnelReading"/> that was no tick.</summary>
    public bool IsAnswer { get; init; }

    /// <summary>
    /// The paths actor must begin the next tick, one interval after it has executed this output. So a slow kernel call
    /// delays the next probes, and fails none.
    /// </summary>
    public bool AwaitsTick { get; init; }

    /// <summary>The next tick needs <see cref="TunnelReading.Traffic"/>.</summary>
    public bool NeedsTraffic { get; init; }
}

/// <summary>A summary of all peers' states.</summary>
/// <param name="View">The one that the tunnels follow; null before the first.</param>
/// <param name="Choices">What the WireGuard device needs to follow the choice of paths.</param>
/// <param name="Record">What this host should publish; null while that is not known.</param>
/// <param name="Tunnels">Null unless some pair of hosts is tunnelled.</param>
/// <param name="Silent">As in <see cref="LinkView"/>.</param>
/// <param name="PlainMtus">The MTUs of the plain paths, not capped at the link MTU; null while they are not measured.</param>
public sealed record PathState(
    MeshView? View,
    TunnelChoices Choices,
    PathsRecord? Record,
    PathsStatus? Tunnels,
    ImmutableSortedSet<NodeId> Silent,
    ImmutableArray<BlockedPath> Blocked,
    MeasuredMtus? PlainMtus);
