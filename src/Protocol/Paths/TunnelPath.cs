namespace MeshNet.Protocol.Paths;

/// <summary>The path to one tunnelled peer: dials its endpoints in turn while the direct path is down, and takes a relay meanwhile.</summary>
/// <param name="relay">The one that the device has now, so that a restart moves no traffic (I3).</param>
internal sealed class TunnelPath(NodeId peer, WireGuardKey key, NodeId? relay, TimeSpan created)
{
    /// <summary>Answers on the direct path before it replaces a relay that works.</summary>
    private const int AnswersMin = 3;

    /// <summary>WireGuard repeats a handshake only after five seconds, so the first should not arrive before this host's key does.</summary>
    private static readonly TimeSpan KeySpread = TimeSpan.FromSeconds(0.9);

    /// <summary>The time that an endpoint gets: one handshake, whenever WireGuard sends it.</summary>
    private static readonly TimeSpan DialTime = TimeSpan.FromSeconds(6);

    /// <summary>Between opening this host's NAT and dialling. The far NAT may give its host another port if a packet arrives before that host has opened it.</summary>
    private static readonly TimeSpan OpeningTime = TimeSpan.FromSeconds(0.9);

    /// <summary>Two handshakes that cross may both fail, so one end lets the other try first.</summary>
    private static readonly TimeSpan Courtesy = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan RelayPauseMax = TimeSpan.FromSeconds(16);

    private readonly TimeSpan _readyAt = created + KeySpread;
    private ImmutableArray<IPEndPoint> _endpoints = [];
    private int _dialled;
    private TimeSpan _nextDial;
    private TimeSpan _nextRelay;
    private TimeSpan _relayPause;

    public NodeId Peer => peer;

    public WireGuardKey Key => key;

    /// <summary>Null: the packets are handed to the peer itself.</summary>
    public NodeId? Relay { get; private set; } = relay;

    /// <summary>As the device has it.</summary>
    public IPEndPoint? Endpoint { get; private set; }

    public TunnelCheck Direct { get; } = new();

    /// <summary>Of the whole way through <see cref="Relay"/>.</summary>
    public TunnelCheck Relayed { get; private set; } = new();

    public TunnelCheck InUse => Relay is null ? Direct : Relayed;

    public TimeSpan PingedAt { get; set; }

    /// <summary>An endpoint that WireGuard has learned from the peer's packets gets its time like one that was dialled.</summary>
    public void Observe(TimeSpan now, IPEndPoint? endpoint)
    {
        if (endpoint is not null && !endpoint.Equals(Endpoint))
        {
            _nextDial = now + DialTime;
        }

        Endpoint = endpoint;
        Direct.Judge(now);
        Relayed.Judge(now);
    }

    /// <param name="relays">Those that this host reaches and that reach the peer, the best first.</param>
    public void Choose(TimeSpan now, TunnelCandidates candidates, Func<List<NodeId>> relays)
    {
        bool allowsDirect = candidates.AllowsDirect(peer);
        if (Relayed.IsUp)
        {
            _relayPause = TimeSpan.Zero;
        }

        if (Relay is not { } current)
        {
            if ((!allowsDirect || Endpoint is null || Direct.HasFailed) && relays() is [var best, ..])
            {
                (Relay, Relayed) = (best, new());
            }
        }
        else if (allowsDirect && Direct.Answers >= (Relayed.IsUp ? AnswersMin : 1))
        {
            Relay = null;
        }
        else if (!candidates.MayRelay(current))
        {
            (Relay, Relayed) = (relays() is [var other, ..] ? other : null, new());
        }
        else if (Relayed.HasFailed && now >= _nextRelay && relays() is var all && all.Exists(other => other != current))
        {
            // If the peer is down, every relay fails, so the pauses grow.
            (Relay, Relayed) = (all[(all.IndexOf(current) + 1) % all.Count], new());
            _nextRelay = now + _relayPause;
            _relayPause = _relayPause < RelayPauseMax ? (2 * _relayPause) + TimeSpan.FromSeconds(1) : _relayPause;
        }
    }

    public void Dial(TimeSpan now, TunnelCandidates candidates, List<TunnelEffect> effects)
    {
        if (now < _readyAt || (Endpoint is not null && !Direct.HasFailed) || !candidates.AllowsDirect(peer))
        {
            return;
        }

        ImmutableArray<IPEndPoint> endpoints = candidates.EndpointsOf(peer);
        bool isDue = now >= _nextDial;
        if (!endpoints.SequenceEqual(_endpoints))
        {
            (_endpoints, _dialled, _nextDial, isDue) = (endpoints, 0, now + Delay(candidates), true);
        }

        if (!isDue || endpoints.IsEmpty)
        {
            return;
        }

        effects.AddRange(IsPunching(candidates) ? endpoints.Select(endpoint => new TunnelEffect.Open(endpoint)) : []);
        if (now >= _nextDial)
        {
            (Endpoint, _nextDial) = (endpoints[_dialled], now + DialTime);
            _dialled = (_dialled + 1) % endpoints.Length;
            effects.Add(new TunnelEffect.Dial(key, Endpoint));
        }
    }

    private bool IsPunching(TunnelCandidates candidates) => !candidates.Paths.IsOpen(candidates.View.Self) && !candidates.Paths.IsOpen(peer);

    /// <summary>An open host dials a host behind NAT only for the sake of a forwarded port, and after that host has had its turn.</summary>
    private TimeSpan Delay(TunnelCandidates candidates)
    {
        NodeId self = candidates.View.Self;
        TimeSpan courtesy = self < peer ? TimeSpan.Zero : Courtesy;
        return (candidates.Paths.IsOpen(self), candidates.Paths.IsOpen(peer)) switch
        {
            (false, true) => TimeSpan.Zero,
            (true, false) => 2 * DialTime,
            (true, true) => courtesy,
            (false, false) => OpeningTime + courtesy,
        };
    }
}
