namespace MeshNet.Protocol.Paths;

/// <summary>
/// The choice of paths to tunnelled peers, as a state machine (ADR 93): direct if that answers, else through a relay. It judges by pings inside the tunnel, which the far
/// kernel answers, so a daemon that is killed moves no traffic (I3). The owner calls <see cref="Tick"/> every <see cref="Interval"/> while <see cref="IsNeeded"/>.
/// </summary>
public sealed class TunnelPaths
{
    /// <summary>The pings also keep the NAT mappings, and tell the far end of a new one.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Peers per tick that are pinged in turn, and as many again whose path is in doubt. With more, a failure takes longer to notice.</summary>
    private const int PingedMax = 32;
    private const int PendingMax = 2048;

    /// <summary>How long a host that declines to relay goes on forwarding, so that the others can move without a loss.</summary>
    private static readonly TimeSpan RelayGrace = TimeSpan.FromSeconds(5);

    private readonly SortedDictionary<NodeId, TunnelPath> _paths = [];
    private readonly SortedDictionary<uint, (TunnelCheck Check, TimeSpan SentAt)> _pending = [];
    private TunnelCandidates? _candidates;
    private WireGuardKey? _ownKey;
    private TimeSpan _relaysUntil;
    private uint _lastPing;

    /// <summary>Some pair of hosts is tunnelled, if not with this one.</summary>
    public bool IsNeeded { get; private set; }

    /// <summary>This host forwards for others.</summary>
    public bool IsRelay { get; private set; }

    /// <summary>The relay of each peer whose packets take one.</summary>
    public ImmutableSortedDictionary<NodeId, NodeId> Relays =>
        _paths.Values.Where(path => path.Relay is not null).ToImmutableSortedDictionary(path => path.Peer, path => path.Relay!.Value);

    /// <param name="device">Reads the device's peers; called only if a peer is new.</param>
    public void Follow(TimeSpan now, MeshView view, Func<ImmutableArray<DevicePeer>> device)
    {
        if (_candidates is not null && HostPaths.AreSame(_candidates.View, view))
        {
            return;
        }

        TunnelCandidates candidates = new(view);
        IsNeeded = view.Nodes.ContainsKey(view.Self) && candidates.Paths.NeedsTunnel;
        if (!Equals(_ownKey, candidates.KeyOf(view.Self)))
        {
            _ownKey = candidates.KeyOf(view.Self);
            _paths.Clear();
        }

        SortedSet<NodeId> ended = [.. _paths.Keys];
        ImmutableArray<DevicePeer>? present = null;
        foreach (NodeId peer in IsNeeded && _ownKey is not null ? view.Nodes.Keys.Where(host => host != view.Self) : [])
        {
            if (candidates.KeyOf(peer) is not { } key || candidates.Paths.To(peer) is not HostPath.Tunnelled tunnelled)
            {
                continue;
            }

            ended.Remove(peer);
            if (!key.Equals(_paths.GetValueOrDefault(peer)?.Key))
            {
                WireGuardKey? holder = (present ??= device()).FirstOrDefault(entry => entry.Allowed.Contains(tunnelled.Vtep))?.Key;
                NodeId[] relay = [.. view.Tunnels.Keys.Where(host => host != peer && holder is not null && holder.Equals(candidates.KeyOf(host)))];
                _paths[peer] = new(peer, key, relay is [var only] ? only : null, now);
            }
        }

        foreach (NodeId peer in ended)
        {
            _paths.Remove(peer);
        }

        _candidates = candidates;
        FollowRelaying(now);
    }

    /// <summary>Afterwards, <see cref="Relays"/> must be applied before the effects.</summary>
    public List<TunnelEffect> Tick(TimeSpan now, ImmutableArray<DevicePeer> device)
    {
        List<TunnelEffect> effects = [];
        if (_candidates is not { } candidates || !IsNeeded)
        {
            return effects;
        }

        FollowRelaying(now);
        Dictionary<WireGuardKey, DevicePeer> present = device.ToDictionary(peer => peer.Key);
        TunnelPath[] paths = [.. _paths.Values.Where(path => present.ContainsKey(path.Key)).OrderBy(path => path.PingedAt)];
        Array.ForEach(paths, path => path.Observe(now, present[path.Key].Endpoint));
        foreach (TunnelPath path in paths)
        {
            path.Choose(now, candidates, () => RelaysTo(path.Peer));
            path.Dial(now, candidates, effects);
        }

        SortedSet<NodeId> relays = [.. paths.Select(path => path.Relay).OfType<NodeId>()];
        foreach (TunnelPath path in paths.Where(path => relays.Contains(path.Peer) || path.InUse.IsInDoubt).Take(PingedMax).Union(paths.Take(PingedMax)))
        {
            Ping(now, path, effects);
        }

        return effects;
    }

    public void Answered(TimeSpan now, uint number)
    {
        if (_pending.Remove(number, out (TunnelCheck Check, TimeSpan SentAt) ping))
        {
            ping.Check.Answered(now - ping.SentAt);
        }
    }

    /// <summary>What this host should publish. A tunnel stays listed until it has failed, so a restart takes no relay from the others.</summary>
    /// <param name="mtus">Null keeps those that were published last.</param>
    public PathsRecord RecordOf(LinkView links, MeasuredMtus? mtus)
    {
        PathsRecord? former = _candidates?.Paths.RecordOf(_candidates.View.Self);
        return new(links.Inbound)
        {
            Relays = links.Underlay.Relays,
            Punches = links.Underlay.Punches,
            Addresses = links.Underlay.Published,
            Links = links.Links,
            TunnelMtus = mtus ?? former?.TunnelMtus ?? MeasuredMtus.Unlimited,
            Tunnels = _paths.Values
                .Select(path => (path.Peer, Seen: path.Direct.IsUp ? path.Endpoint : path.Direct.HasFailed ? null : former?.Tunnels.GetValueOrDefault(path.Peer)))
                .Where(tunnel => tunnel.Seen is not null && (links.Inbound == Inbound.Open || ShowsOtherPort(tunnel.Peer, tunnel.Seen)))
                .ToImmutableSortedDictionary(tunnel => tunnel.Peer, tunnel => tunnel.Seen!),
        };
    }

    public PathsStatus Status(LinkView? links) => _candidates is { View: var view } candidates && view.Nodes.ContainsKey(view.Self)
        ? new(
            links?.Inbound ?? candidates.Paths.RecordOf(view.Self).Inbound,
            candidates.NatOf(view.Self),
            links?.PublicAddress,
            view.Nodes.Keys.Where(host => host != view.Self).ToImmutableSortedDictionary(host => host, host => PathTo(host, candidates, links?.Underlay)))
        : new(links?.Inbound ?? Inbound.Open, NatKind.None, links?.PublicAddress, ImmutableSortedDictionary<NodeId, PeerPath>.Empty);

    /// <summary>Tells a peer that its NAT is symmetric, which one open host alone cannot.</summary>
    private bool ShowsOtherPort(NodeId peer, IPEndPoint endpoint) =>
        _candidates!.SeenAt(peer).Where(seen => seen.Address.Equals(endpoint.Address)).ToList() is [_, ..] known && !known.Contains(endpoint);

    private PeerPath PathTo(NodeId peer, TunnelCandidates candidates, LocalUnderlay? underlay)
    {
        TunnelPath? path = _paths.GetValueOrDefault(peer);
        return candidates.Paths.To(peer) switch
        {
            HostPath.Plain plain => new(underlay?.IsOnLink(plain.Vtep) == true ? PathKind.Lan : PathKind.Direct, IsTunnelled: false) { Address = plain.Vtep },
            HostPath.None none => new(PathKind.None, IsTunnelled: false) { Error = none.Reason },
            _ when path is not { InUse.IsUp: true } => new(PathKind.None, IsTunnelled: true) { Error = ErrorOf(peer, candidates) },
            _ when path.Relay is not null => new(PathKind.Relayed, IsTunnelled: true) { Relay = path.Relay, RoundTrip = path.Relayed.RoundTrip },
            _ => new(IsPunched(path, candidates) ? PathKind.Punched : PathKind.Direct, IsTunnelled: true) { Address = path.Endpoint?.Address, RoundTrip = path.Direct.RoundTrip },
        };
    }

    /// <summary>Only a forwarded port explains a path to an endpoint that no open host sees, or from behind a symmetric NAT.</summary>
    private static bool IsPunched(TunnelPath path, TunnelCandidates candidates) =>
        new[] { candidates.View.Self, path.Peer }.All(end => !candidates.Paths.IsOpen(end) && candidates.NatOf(end) != NatKind.Symmetric)
        && path.Endpoint is { } endpoint && (candidates.SeenAt(path.Peer).Contains(endpoint) || candidates.Paths.RecordOf(path.Peer).Addresses.Contains(endpoint.Address));

    private string ErrorOf(NodeId peer, TunnelCandidates candidates)
    {
        MeshView view = candidates.View;
        (string name, TunnelRecord? tunnel) = (view.Nodes[peer].Name, view.Tunnels.GetValueOrDefault(peer));
        NodeId open = candidates.Paths.IsOpen(peer) ? peer : view.Self;
        NodeId declining = view.Paths.Keys.FirstOrDefault(host => candidates.Paths.RecordOf(host) is { Inbound: Inbound.Open, Relays: false });
        return tunnel is { Error.Length: > 0 } ? $"{name} has no WireGuard, and says: {tunnel.Error}"
            : tunnel?.Key is null || _ownKey is null ? $"the tunnel to {name} is not set up yet"
            : candidates.Paths.IsOpen(open) ? $"the tunnel to {name} does not answer: allow UDP port {view.Tunnels[open].Port} in to {view.Nodes[open].Name}"
            : RelaysTo(peer).Count > 0 ? $"the tunnel to {name} does not answer, not even through a relay: see 'meshnet status' on the relays"
            : declining != default ? $"no host relays to {name}: set meshnet.nat.relay = on on {view.Nodes[declining].Name}, or forward the port that doctor names"
            : $"no host relays to {name}: both need a tunnel to one open host, which 'meshnet node ls' shows on each";
    }

    /// <summary>The nearest first. One that this host has a plain path to is not pinged, and counts as near.</summary>
    private List<NodeId> RelaysTo(NodeId peer) =>
    [
        .. _candidates!.RelaysTo(peer)
            .Where(relay => _paths.GetValueOrDefault(relay) is { } path ? path is { Relay: null, Direct.IsUp: true } : _candidates.Paths.IsPlain(_candidates.View.Self, relay))
            .OrderBy(relay => (int?)(_paths.GetValueOrDefault(relay)?.Direct.RoundTrip / TimeSpan.FromMilliseconds(20)) ?? 0),
    ];

    private void Ping(TimeSpan now, TunnelPath path, List<TunnelEffect> effects)
    {
        HostPaths hosts = _candidates!.Paths;
        path.PingedAt = now;

        // Without an endpoint, a ping would only use up WireGuard's next handshake.
        if (path.Endpoint is not null && (path.Relay is null || _candidates.AllowsDirect(path.Peer) || path.Direct.IsUp))
        {
            Send(path.Direct, hosts.AddressesOf(path.Peer).Source);
        }

        if (path.Relay is not null)
        {
            Send(path.Relayed, hosts.AddressesOf(path.Peer).Destination);
        }

        void Send(TunnelCheck check, IPAddress to)
        {
            check.Sent(now);
            _pending[++_lastPing] = (check, now);
            _pending.Remove(_lastPing - PendingMax);
            effects.Add(new TunnelEffect.Ping(hosts.AddressesOf(_candidates.View.Self).Source, to, _lastPing));
        }
    }

    private void FollowRelaying(TimeSpan now)
    {
        _relaysUntil = IsNeeded && _candidates!.Paths.RecordOf(_candidates.View.Self) is { Inbound: Inbound.Open, Relays: true } ? now + RelayGrace : _relaysUntil;
        IsRelay = IsNeeded && now < _relaysUntil;
    }
}
