namespace MeshNet.Protocol.Paths;

/// <summary>
/// The state machine that schedules every probe of a path between two hosts, and keeps the results in one <see cref="PeerState"/> for each peer. The hops of gossip, the
/// choice between a direct tunnel and a relay, the path MTUs, the problems and the status are all read from that state. It never waits for the kernel: after each input,
/// its owner passes on <see cref="TakeOutput"/> and <see cref="TakeTestEffects"/>, and calls <see cref="Advance"/> at <see cref="NextWakeUp"/>.
/// </summary>
public sealed class PathProber
{
    /// <summary>Between the probes of a path that carries traffic or is in doubt, and between the rounds of an MTU search.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly ProbeContext _context;
    private readonly TunnelProbes _tunnels;
    private readonly PlainProbes _plain;
    private readonly PathMtuProbes _mtus;
    private readonly PortProbes _ports;
    private readonly PingProbes _pings;
    private LinkView? _links;
    private PathState? _reported;

    /// <summary>The prober ticks by itself only while its ticks need nothing of the paths actor.</summary>
    private TimeSpan? _nextTick;
    private bool _isWaiting;
    private bool _hasTickEffects;
    private bool _owesAnswer;
    private bool _isFullSecond;
    private bool _hasNews;

    /// <param name="firstProbeId">Random, so that no two hosts' probes have the same id.</param>
    /// <param name="send">Sends a link probe or its answer to an address, without an envelope.</param>
    /// <param name="relay">Sends a link probe to a peer in an envelope, by this hop.</param>
    public PathProber(
        GossipPeer self, LocalUnderlay underlay, ulong firstProbeId, int peersMax, Action<IPEndPoint, IWireMessage> send, Action<GossipPeer, IPEndPoint, IWireMessage> relay)
    {
        _context = new(firstProbeId);
        LinkContext links = new(_context, self, underlay, send);
        Gossip = new(links, peersMax, relay);
        (_tunnels, _plain, _ports, _pings) = (new(_context), new(_context), new(_context, links), new(_context, peersMax));
        _mtus = new(_context, links, _tunnels);
    }

    /// <summary>The part that the transport asks for every packet.</summary>
    public GossipPaths Gossip { get; }

    public PathsStatus Status => new PathSummaries(_context, _tunnels).Status(_links);

    public IEnumerable<BlockedPath> Blocked => _plain.Blocked;

    /// <summary>Null while there is nothing to do.</summary>
    public TimeSpan? NextWakeUp => new[] { Gossip.NextWakeUp, _ports.NextDue, _nextTick }.Min();

    public void Advance(TimeSpan now)
    {
        _context.Now = now;
        Gossip.Advance();
        _ports.Advance();
        if (now >= _nextTick)
        {
            Tick(reading: null);
        }
    }

    /// <returns>False if the view changes nothing here. The tunnels follow it only with the next <see cref="TunnelReading"/>.</returns>
    public bool Follow(TimeSpan now, MeshView view)
    {
        _ports.View = view;
        return Gossip.Follow(now, view);
    }

    public void Take(TimeSpan now, ProbeInput input)
    {
        _context.Now = now;
        switch (input)
        {
            case ProbeScope scope:
                (_mtus.Scope, _hasNews) = (scope, true);
                _plain.Follow(Gossip.Self.Id, scope.Plain);
                ForgetRemoved();
                break;
            case TunnelReading reading:
                Follow(reading);
                break;
            case ProbeAnswered answer:
                _context.Answered(answer.At, answer.Id);
                break;
            case Captured { Read.WantsSources: true } captured:
                _ports.Take(captured);
                break;
            case Captured captured:
                _plain.Take(captured);
                break;
            case PingsEnded ended:
                _pings.Take(ended);
                break;
        }
    }

    /// <summary>Takes a peer's part in a probe of a plain path, or in a port test. Both use <see cref="PathAsk"/>.</summary>
    /// <param name="timeOfDay">A port test compares the hosts' clocks.</param>
    public void Receive(TimeSpan now, DateTimeOffset timeOfDay, NodeId from, IPAddress source, IWireMessage message)
    {
        _context.Now = now;
        if (message is PathAsk { Stage: >= PathStage.Offer } ask)
        {
            _plain.Receive(from, ask);
        }
        else
        {
            _ports.Receive(timeOfDay, from, source, message);
        }
    }

    /// <summary>Begins a test for doctor or trace, which ends in a <see cref="PathEffect.Reply"/>.</summary>
    public void Begin(TimeSpan now, DateTimeOffset timeOfDay, ulong request, PathTest test)
    {
        _context.Now = now;
        switch (test)
        {
            case TestPorts ports:
                _ports.Begin(timeOfDay, request, ports);
                break;
            case PingPath ping:
                _pings.Begin(request, ping);
                break;
        }
    }

    /// <summary>The paths actor has started, and will not answer what it was asked before.</summary>
    public void ResumeTicks() => (_isWaiting, _hasNews) = (false, true);

    /// <summary>The actor that executes the tests has started, and has none of their sockets.</summary>
    public void AbortTests(Refused refusal)
    {
        _ports.Abort(refusal);
        _pings.Abort(refusal);
    }

    /// <summary>The effects of the tests for doctor and trace. None of them blocks.</summary>
    public List<PathEffect> TakeTestEffects() => _context.TakeTestEffects();

    /// <returns>Null if there is nothing to do or to tell.</returns>
    public ProbeOutput? TakeOutput()
    {
        FollowLinks();
        bool awaitsTick = ScheduleTick();
        PathState? state = TakeState();
        if (state is null && !awaitsTick && !_context.HasEffects)
        {
            return null;
        }

        ProbeOutput output = new([.. _context.TakeEffects()], state)
        {
            IsAnswer = _owesAnswer,
            AwaitsTick = awaitsTick,
            NeedsTraffic = !_isFullSecond && _tunnels.Tunnels.Any(),
        };
        _owesAnswer = false;
        return output;
    }

    /// <returns>True if the paths actor must be asked to begin the next tick.</returns>
    private bool ScheduleTick()
    {
        if (_isWaiting)
        {
            return false;
        }

        _isWaiting = _tunnels.IsNeeded || _hasTickEffects;
        if (!_isWaiting && (_plain.IsNeeded || _mtus.IsNeeded))
        {
            _nextTick ??= _context.Now + Interval;
        }
        else
        {
            _nextTick = null;
        }

        return _isWaiting;
    }

    /// <returns>Null if the paths actor has the current state.</returns>
    private PathState? TakeState()
    {
        bool hasPlainNews = _reported is { } last
            && (last.PlainMtus != _mtus.Plain || !last.Blocked.SequenceEqual(_plain.Blocked));
        if (!_hasNews && !hasPlainNews && !_owesAnswer)
        {
            return null;
        }

        _hasNews = false;
        _reported = Summarize();
        return _reported;
    }

    private PathState Summarize() => new(
        _tunnels.Candidates?.View,
        _tunnels.Choices,
        _links is null || _tunnels.Candidates is null ? null : new PathSummaries(_context, _tunnels).Record(_links, _mtus.Tunnels),
        _tunnels.IsNeeded ? Status : null,
        _links?.Silent ?? [],
        [.. _plain.Blocked],
        _mtus.Plain);

    /// <summary>The link probes notice a new public address or a silent host within seconds, so idle tunnels need not wait for their turn.</summary>
    private void FollowLinks()
    {
        if (Gossip.View is not { } links || links.Equals(_links))
        {
            return;
        }

        bool hasMoved = !Equals(links.PublicAddress, _links?.PublicAddress);
        foreach (PeerState peer in _context.Peers.Values)
        {
            if (hasMoved || links.Silent.Contains(peer.Id) != _links?.Silent.Contains(peer.Id))
            {
                peer.Tunnel?.IsProbeDue = true;
            }

            if (hasMoved)
            {
                (peer.PlainMtu.ConfirmedFor, peer.TunnelMtu.ConfirmedFor) = (null, null);
            }
        }

        (_links, _hasNews) = (links, true);
    }

    private void Follow(TunnelReading reading)
    {
        if (_tunnels.Follow(reading.View, reading.Peers))
        {
            _hasNews = true;
            ForgetRemoved();
        }

        if (reading.IsTick)
        {
            _isWaiting = false;
            Tick(reading);
        }
        else
        {
            _owesAnswer = true;
        }
    }

    private void Tick(TunnelReading? reading)
    {
        (_nextTick, _isFullSecond) = (null, !_isFullSecond);
        if (reading?.Peers is { } peers && _tunnels.IsNeeded)
        {
            if (_isFullSecond)
            {
                _tunnels.FollowTraffic(reading.Traffic);
            }

            _tunnels.Tick(peers);
        }

        if (_isFullSecond)
        {
            _plain.Tick();
        }

        _mtus.Tick(mayBegin: _isFullSecond);
        _hasTickEffects = _context.HasEffects;
        _hasNews |= _tunnels.IsNeeded;
    }

    private void ForgetRemoved()
    {
        foreach (PeerState peer in _context.Peers.Values.Where(peer => peer.IsUnused && !Gossip.IsMember(peer.Id)).ToList())
        {
            _context.Peers.Remove(peer.Id);
        }
    }
}
