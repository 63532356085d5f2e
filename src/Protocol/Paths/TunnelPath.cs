namespace MeshNet.Protocol.Paths;

/// <summary>
/// The path to one tunnelled peer: dials its endpoints in turn while the direct path is down, and takes a relay
/// meanwhile.
/// </summary>
/// <param name="relay">The one that the device has now, so that a restart moves no traffic (I3).</param>
internal sealed class TunnelPath(NodeId peer, WireGuardKey key, NodeId? relay, TimeSpan created)
{
    /// <summary>Answers on the direct path before it replaces a relay that works.</summary>
    private const int AnswersMin = 3;

    /// <summary>With 2 % loss in each direction, a path that works misses so many in a row once in two days.</summary>
    private const int MissesMax = 4;

    /// <summary>The TTL of the first packet that opens this host's NAT. It passes one router, and cannot reach the far one.</summary>
    private const int NearHops = 2;

    /// <summary>Of the later ones, which also pass a second and a third NAT. A peer that is so near has opened its own by then.</summary>
    private const int FarHops = 4;

    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(1.4);

    /// <summary>Between the pings of a path without traffic. It keeps NAT mappings, and lets <c>no-path</c> show within 30 s (I10).</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(10);

    /// <summary>WireGuard repeats a handshake only after five seconds, so the first should not arrive before this host's key does.</summary>
    private static readonly TimeSpan KeySpread = TimeSpan.FromSeconds(0.9);

    /// <summary>The time that an endpoint gets: one handshake, whenever WireGuard sends it.</summary>
    private static readonly TimeSpan DialTime = TimeSpan.FromSeconds(6);

    /// <summary>
    /// Between the two steps that open this host's NAT, and from the second to dialling. The far NAT may give its host another port if a packet arrives before that
    /// host has opened it.
    /// </summary>
    private static readonly TimeSpan OpeningTime = TimeSpan.FromSeconds(0.9);

    /// <summary>Two handshakes that cross may both fail, so one end lets the other try first.</summary>
    private static readonly TimeSpan SecondTurnDelay = TimeSpan.FromSeconds(2);

    private static readonly BackOff s_relayPauses = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(32));

    private readonly TimeSpan _readyAt = created + KeySpread;
    private readonly TunnelMove _move = new();
    private ImmutableArray<IPEndPoint> _endpoints = [];

    /// <summary>Shifts every other round of the later end, so that two ends do not keep dialling at once.</summary>
    private TimeSpan _shift = TimeSpan.FromSeconds(0.5);
    private int _nextEndpoint;
    private TimeSpan _nextDial;
    private TimeSpan _nextRelay;
    private TimeSpan? _farOpeningAt;
    private int _relayChanges;
    private bool _wasUp;

    public NodeId Peer => peer;

    public WireGuardKey Key => key;

    /// <summary>Null: the packets are handed to the peer itself.</summary>
    public NodeId? Relay { get; private set; } = relay;

    /// <summary>As the device has it.</summary>
    public IPEndPoint? Endpoint { get; private set; }

    public ProbeSeries Direct { get; } = new();

    /// <summary>Of the whole way through <see cref="Relay"/>.</summary>
    public ProbeSeries Relayed { get; private set; } = new();

    /// <summary>Of the inner tunnel on the path in use. It replaces no relay, because its answers take the peer's relay, which may be the one that has failed.</summary>
    public ProbeSeries Inner { get; private set; } = new();

    public ProbeSeries InUse => Relay is null ? Direct : Relayed;

    /// <summary>The last two pings of the path in use have no answer yet, or it has never answered.</summary>
    public bool IsInDoubt => !InUse.HasFailed && (InUse.Misses > 1 || !InUse.IsUp);

    /// <summary>Null until this host has dialled the peer.</summary>
    public PeerDial? Dialled { get; private set; }

    /// <summary>When the path in use last came up; null if none has.</summary>
    public TimeSpan? ConnectedAt { get; private set; }

    public PathChoice Choice => new(Relay, Dialled, ConnectedAt);

    public TimeSpan PingedAt { get; set; }

    /// <summary>Something has happened that may have changed the paths, so idle ones are pinged too.</summary>
    public bool IsProbeDue { get; set; }

    /// <summary>While both answer, one ping through the inner tunnel tests the relay too.</summary>
    private bool IsInnerSettled => Inner is { IsUp: true, Misses: 0 } && Relayed is { IsUp: true, Misses: 0 };

    /// <summary>The series that a ping on this path counts for.</summary>
    public ProbeSeries[] SeriesOf(ProbePath path) => path == ProbePath.Tunnel ? [Direct] : path == ProbePath.Relay ? [Relayed] : IsInnerSettled ? [Inner, Relayed] : [Inner];

    /// <summary>The paths to ping at this tick: all while there is traffic, else those that are unsettled or whose turn it is.</summary>
    public IEnumerable<ProbePath> DuePaths(TimeSpan now, bool isBusy, TunnelCandidates candidates)
    {
        // Without an endpoint, a ping would only use up WireGuard's next handshake. On a failed path it asks for a handshake, which WireGuard sends once in five seconds.
        if (Endpoint is not null && (Relay is null || candidates.AllowsDirect(peer) || Direct.IsUp) && (Direct.HasFailed || IsDue(Direct)))
        {
            yield return ProbePath.Tunnel;
        }

        bool hasInner = Relay is not null && Relayed.IsUp && candidates.Paths.HasInnerTunnel(peer);
        if (Relay is not null && IsDue(Relayed))
        {
            yield return hasInner && IsInnerSettled ? ProbePath.Inner : ProbePath.Relay;
        }

        if ((hasInner && !IsInnerSettled) || (Direct.IsUp && AwaitsInner(candidates) && IsDue(Inner)))
        {
            yield return ProbePath.Inner;
        }

        bool IsDue(ProbeSeries path) => isBusy || IsProbeDue || now - path.ProbedAt >= IdleInterval || (!path.HasFailed && (path.Misses > 0 || path.Answers < AnswersMin));
    }

    /// <summary>An endpoint that WireGuard has learned from the peer's packets gets its time like one that was dialled.</summary>
    /// <returns>True if the direct path has a new endpoint or has failed, so that its MTU may change.</returns>
    public bool Observe(TimeSpan now, IPEndPoint? endpoint)
    {
        bool isNew = endpoint is not null && !endpoint.Equals(Endpoint);
        if (isNew)
        {
            _nextDial = now + DialTime;
        }

        Endpoint = endpoint;
        Direct.FailAfter(now, MissesMax, SilenceMax);
        Relayed.FailAfter(now, MissesMax, SilenceMax);
        Inner.FailAfter(now, MissesMax, SilenceMax);
        (ConnectedAt, _wasUp) = (InUse.IsUp && !_wasUp ? now : ConnectedAt, InUse.IsUp);
        return isNew || Direct.HasFailed;
    }

    /// <param name="relays">Those that this host reaches and that reach the peer, the best first.</param>
    public void Choose(TimeSpan now, TunnelCandidates candidates, Func<List<NodeId>> relays)
    {
        bool allowsDirect = candidates.AllowsDirect(peer);
        if (Relayed.IsUp)
        {
            _relayChanges = 0;
        }

        if (Relay is not { } current)
        {
            if (((!allowsDirect && !AwaitsInner(candidates)) || Endpoint is null || Direct.HasFailed) && relays() is [var best, ..])
            {
                Take(best);
            }
        }
        else if (allowsDirect && Direct.Answers >= (Relayed.IsUp ? AnswersMin : 1))
        {
            Take(null);
        }
        else if (!candidates.MayRelay(current))
        {
            Take(relays() is [var other, ..] ? other : null);
        }
        else if (Relayed.HasFailed && now >= _nextRelay && relays() is var all && all.Exists(other => other != current))
        {
            // If the peer is down, every relay fails, so the pauses grow.
            Take(all[(all.IndexOf(current) + 1) % all.Count]);
            // The first relay that takes over may be replaced at once.
            _nextRelay = now + s_relayPauses.After(++_relayChanges) - s_relayPauses.First;
        }
    }

    public void Dial(TimeSpan now, TunnelCandidates candidates, Action<PathEffect> add)
    {
        if (now < _readyAt || (Endpoint is not null && !Direct.HasFailed) || !candidates.AllowsDirect(peer))
        {
            return;
        }

        ImmutableArray<IPEndPoint> endpoints = candidates.EndpointsOf(peer);
        bool isNew = !endpoints.SequenceEqual(_endpoints);
        if (isNew)
        {
            (_endpoints, _nextEndpoint, _nextDial, _farOpeningAt) = (endpoints, 0, now + Delay(candidates), now + OpeningTime);
        }

        if (!(isNew || now >= _farOpeningAt || now >= _nextDial) || endpoints.IsEmpty)
        {
            return;
        }

        _farOpeningAt = isNew ? _farOpeningAt : null;
        foreach (IPEndPoint endpoint in IsPunching(candidates) ? endpoints : [])
        {
            add(new PathEffect.OpenMapping(endpoint, isNew ? NearHops : FarHops));
        }

        if (now >= _nextDial)
        {
            (Endpoint, _nextDial) = (endpoints[_nextEndpoint], now + DialTime);
            _nextEndpoint = (_nextEndpoint + 1) % endpoints.Length;
            Dialled = new(Endpoint, now);
            if (_nextEndpoint == 0 && candidates.View.Self > peer)
            {
                _nextDial += _shift;
                _shift = -_shift;
            }
        }
    }

    /// <summary>Only one end moves a working tunnel. The other follows, as WireGuard roams.</summary>
    public void MoveNearer(TimeSpan now, TunnelCandidates candidates)
    {
        if (candidates.View.Self < peer && _move.Next(now, candidates.NearEndpointOf(peer), Endpoint, Direct) is { } to)
        {
            Dialled = new(to, now);
            IsProbeDue = true;
        }
    }

    private void Take(NodeId? next) => (Relay, Relayed, Inner) = (next, new(), new());

    /// <summary>A direct path that a setting forbids is kept until the inner tunnel answers over it: a failed handshake is repeated only after five seconds.</summary>
    private bool AwaitsInner(TunnelCandidates candidates) => Relay is null && !Inner.IsUp && !candidates.AllowsDirect(peer) && candidates.Paths.HasInnerTunnel(peer);

    private bool IsPunching(TunnelCandidates candidates) => !candidates.Paths.IsOpen(candidates.View.Self) && !candidates.Paths.IsOpen(peer);

    /// <summary>An open host dials a host behind NAT only for the sake of a forwarded port, and after that host has had its turn.</summary>
    private TimeSpan Delay(TunnelCandidates candidates)
    {
        NodeId self = candidates.View.Self;
        TimeSpan turn = self < peer ? TimeSpan.Zero : SecondTurnDelay;
        return (candidates.Paths.IsOpen(self), candidates.Paths.IsOpen(peer)) switch
        {
            (false, true) => TimeSpan.Zero,
            (true, false) => 2 * DialTime,
            (true, true) => turn,
            (false, false) => (2 * OpeningTime) + turn,
        };
    }
}
