namespace MeshNet.Protocol.Paths;

/// <summary>
/// The state machine that schedules the probes of the containers' paths, and keeps their results in one <see cref="PeerState"/> for each peer. The choice between a
/// direct tunnel and a relay, the path MTUs, the problems and the status are all read from that state. The owner calls <see cref="Tick"/> every <see cref="Interval"/>
/// while <see cref="IsNeeded"/>.
/// </summary>
public sealed class PathProber
{
    /// <summary>Between the probes of a path that carries traffic or is in doubt, and between the rounds of an MTU search.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly ProbeContext _context;
    private readonly TunnelProbes _tunnels;
    private readonly PlainProbes _plain;
    private MtuDiscovery? _plainMtus;
    private MtuDiscovery? _tunnelMtus;
    private ProbeScope? _scope;
    private bool _isFullSecond;

    /// <param name="firstProbeId">Random, so that no two hosts' probes have the same id.</param>
    /// <param name="hasArrived">Whether the listener of a plain path has captured its probe.</param>
    public PathProber(ulong firstProbeId, Func<NodeId, ProbePath, bool> hasArrived)
    {
        _context = new(firstProbeId);
        _tunnels = new(_context);
        _plain = new(_context, hasArrived);
    }

    public bool IsNeeded => NeedsTunnel || _plain.IsNeeded || MeasuresMtus;

    /// <summary>Some pair of hosts is tunnelled, if not with this one.</summary>
    public bool NeedsTunnel => _tunnels.IsNeeded;

    /// <summary>What the WireGuard device needs to follow the choice of paths.</summary>
    public TunnelChoices Choices => _tunnels.Choices;

    /// <summary>What the transport has found out; null before its first word.</summary>
    public LinkView? Links { get; private set; }

    /// <inheritdoc cref="PlainProbes.Blocked"/>
    public IEnumerable<BlockedPath> Blocked => _plain.Blocked;

    /// <summary>The MTUs of the plain paths, not capped at the link MTU; null while they are not measured.</summary>
    public MeasuredMtus? PlainMtus => _plainMtus?.Known;

    public PathsStatus Status => new PathSummaries(_context, _tunnels).Status(Links);

    /// <summary>What this host should publish; null while that is not known.</summary>
    public PathsRecord? Record => Links is null || _tunnels.Candidates is null ? null
        : new PathSummaries(_context, _tunnels).Record(Links, _scope is not null && (_scope.LinkMtu is null || !NeedsTunnel) ? MeasuredMtus.Unlimited : _tunnelMtus?.Known);

    private bool MeasuresMtus => _scope is { HasOverlays: true, LinkMtu: not null, Members.Members.Count: > 1 };

    /// <param name="device">Reads the WireGuard device's peers; called only if a peer is new.</param>
    public void Follow(TimeSpan now, MeshView view, Func<ImmutableArray<DevicePeer>> device)
    {
        _context.Now = now;
        _tunnels.Follow(view, device);
        ForgetRemoved();
    }

    /// <summary>The link probes notice a new public address or a silent host within seconds, so idle tunnels need not wait for their turn.</summary>
    public void Follow(LinkView links)
    {
        bool hasMoved = !Equals(links.PublicAddress, Links?.PublicAddress);
        foreach (PeerState peer in _context.Peers.Values)
        {
            if (hasMoved || links.Silent.Contains(peer.Id) != Links?.Silent.Contains(peer.Id))
            {
                peer.Tunnel?.IsProbeDue = true;
            }

            if (hasMoved)
            {
                (peer.PlainMtu.ConfirmedFor, peer.TunnelMtu.ConfirmedFor) = (null, null);
            }
        }

        Links = links;
    }

    public List<PathEffect> Follow(ProbeScope scope)
    {
        _scope = scope;
        _plain.Follow(scope.Members.Self, scope.Plain);
        ForgetRemoved();
        return _context.TakeEffects();
    }

    /// <summary>Afterwards, <see cref="Choices"/> must be applied: after each <see cref="PathEffect.OpenMapping"/>, and before the probes.</summary>
    /// <param name="device">The WireGuard device's peers; null if it cannot be read, or is not needed.</param>
    /// <param name="traffic">Reads the tunnel addresses that containers' packets have recently come from or gone to; null if those are not known.</param>
    public List<PathEffect> Tick(TimeSpan now, ImmutableArray<DevicePeer>? device, Func<IReadOnlySet<IPAddress>?> traffic)
    {
        (_context.Now, _isFullSecond) = (now, !_isFullSecond);
        if (device is { } peers && NeedsTunnel)
        {
            if (_isFullSecond)
            {
                _tunnels.FollowTraffic(traffic);
            }

            _tunnels.Tick(peers);
        }

        if (_isFullSecond)
        {
            _plain.Tick();
        }

        MeasureMtus();
        return _context.TakeEffects();
    }

    /// <param name="id">The lower 32 bits of the probe's id.</param>
    public void Answered(TimeSpan at, uint id) => _context.Answered(at, id);

    /// <summary>Takes a peer's part in a probe of a plain path.</summary>
    public List<PathEffect> Receive(TimeSpan now, NodeId from, PathAsk message)
    {
        _context.Now = now;
        _plain.Receive(from, message);
        return _context.TakeEffects();
    }

    private void MeasureMtus()
    {
        if (_tunnelMtus is not null && (!NeedsTunnel || _scope!.LinkMtu is null))
        {
            _tunnelMtus = null;
            _context.Peers.Values.ToList().ForEach(peer => peer.TunnelMtu.Forget());
        }

        if (!MeasuresMtus)
        {
            return;
        }

        Measure(_plainMtus ??= new(_context, overhead: 0, _scope!.PlainMtus), PlainMtuTargets, () => _scope!.LinkMtu!.Value);
        if (NeedsTunnel && _tunnels.Candidates is { View: var view } candidates)
        {
            _tunnelMtus ??= new(_context, OverlayPlan.TunnelOverhead, candidates.Paths.RecordOf(view.Self).TunnelMtus);
            Measure(_tunnelMtus, _tunnels.MtuTargets, () => new MeshMtus(view).Own);
        }
    }

    private void Measure(MtuDiscovery discovery, Func<MtuTarget[]> peers, Func<int> link)
    {
        discovery.Continue(peers);
        if (_isFullSecond)
        {
            discovery.Begin(peers, link());
        }
    }

    /// <summary>
    /// Measured over the gossip port, which is open where ICMP may be filtered. A host behind NAT measures only the paths to its relays, so that its uplink limits no
    /// other pair. Plain traffic is not observed, so a plain pair never counts as idle.
    /// </summary>
    private MtuTarget[] PlainMtuTargets()
    {
        MembershipView members = _scope!.Members;
        Member? self = members.Members.GetValueOrDefault(members.Self);
        Reach? reach = self is { IsOutboundOnly: true } ? self.Reach : null;
        bool isIdle = reach is not null && !_context.Peers.Values.Any(peer => peer.HasTraffic);
        return
        [
            .. from member in members.Members.Values
               where member.Id != members.Self && member is { Status: not MemberStatus.Left, IsOutboundOnly: false } && reach?.Relays.Contains(member.Id) != false
                   && member.Address.AddressFamily == self?.Address.AddressFamily
               let peer = _context.StateOf(member.Id)
               let target = new ProbeTarget(member.Id, ProbePath.Gossip, member.Address.Address)
               select new MtuTarget(target, peer.PlainMtu, member.Status == MemberStatus.Alive, isIdle && peer.Tunnel is not null),
        ];
    }

    private void ForgetRemoved()
    {
        foreach (PeerState peer in _context.Peers.Values.Where(peer => peer is { Tunnel: null, Plain.Count: 0 } && _scope?.Members.Members.ContainsKey(peer.Id) != true).ToList())
        {
            _context.Peers.Remove(peer.Id);
        }
    }
}

/// <summary>What there is to probe beside the tunnels.</summary>
/// <param name="Plain">The plain paths to live hosts that share a network with this one.</param>
/// <param name="HasOverlays">Without one, no path MTU matters.</param>
/// <param name="LinkMtu">Null if the MTU is configured, which turns path MTU discovery off.</param>
/// <param name="PlainMtus">What was known of the plain paths before this start.</param>
public sealed record ProbeScope(MembershipView Members, ImmutableArray<ProbeTarget> Plain, bool HasOverlays, int? LinkMtu, MeasuredMtus PlainMtus);
