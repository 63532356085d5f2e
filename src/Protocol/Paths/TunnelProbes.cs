namespace MeshNet.Protocol.Paths;

/// <summary>
/// Chooses the paths to tunnelled peers (docs/internals/design/paths.md): direct if that answers, else through a relay.
/// It judges by <see cref="TunnelPings"/>, which the far kernel answers, so a daemon that is killed moves no traffic
/// (I3).
/// </summary>
internal sealed class TunnelProbes(ProbeContext context)
{
    /// <summary>Relays whose round trips differ by less are about equally near.</summary>
    private static readonly TimeSpan RoundTripStep = TimeSpan.FromMilliseconds(20);

    /// <summary>How long a host that declines to relay goes on forwarding, so that the others can move without a loss.</summary>
    private static readonly TimeSpan RelayGrace = TimeSpan.FromSeconds(5);

    private TimeSpan _relaysUntil;
    private bool _isRelay;

    /// <summary>Null before the first view.</summary>
    public TunnelCandidates? Candidates { get; private set; }

    /// <summary>Some pair of hosts is tunnelled, if not with this one.</summary>
    public bool IsNeeded { get; private set; }

    public TunnelChoices Choices =>
        new(Tunnels.ToImmutableSortedDictionary(path => path.Peer, path => path.Choice), _isRelay);

    public IEnumerable<TunnelPath> Tunnels => context.Peers.Values.Select(peer => peer.Tunnel).OfType<TunnelPath>();

    private IEnumerable<PeerState> Tunnelled => context.Peers.Values.Where(peer => peer.Tunnel is not null);

    /// <param name="device">Null if it cannot be read. A view with a new peer is then not followed, because that peer's relay would be lost.</param>
    /// <returns>False if nothing has changed.</returns>
    public bool Follow(MeshView view, ImmutableArray<WireGuardPeer>? device)
    {
        if (Candidates is not null && HostPaths.AreSame(Candidates.View, view))
        {
            return false;
        }

        TunnelCandidates candidates = new(view);
        bool isNeeded = view.Nodes.ContainsKey(view.Self) && candidates.Paths.NeedsTunnel;
        SortedDictionary<NodeId, TunnelPath>? tunnels = isNeeded ? FindTunnels(candidates, device) : [];
        if (tunnels is null)
        {
            return false;
        }

        foreach (PeerState peer in Tunnelled.Union(tunnels.Keys.Select(context.StateOf).ToList()))
        {
            peer.Tunnel = tunnels.GetValueOrDefault(peer.Id);
            peer.HasTraffic &= peer.Tunnel is not null;
        }

        Candidates = candidates;
        IsNeeded = isNeeded;
        FollowRelaying();
        return true;
    }

    /// <param name="seen">While the traffic is not known, every pair counts as carrying some.</param>
    public void FollowTraffic(IReadOnlySet<IPAddress>? seen)
    {
        foreach (PeerState peer in Tunnelled)
        {
            TunnelAddresses addresses = Candidates!.Paths.AddressesOf(peer.Id);
            peer.HasTraffic = seen is null || seen.Contains(addresses.Source) || seen.Contains(addresses.Destination);
        }

        foreach (PeerState peer in Tunnelled.Where(peer => peer.HasTraffic))
        {
            if (peer.Tunnel!.Relay is { } id && context.Peers.GetValueOrDefault(id) is { Tunnel: not null } relay)
            {
                relay.HasTraffic = true;
            }
        }
    }

    public void Tick(ImmutableArray<WireGuardPeer> device)
    {
        TunnelCandidates candidates = Candidates!;
        FollowRelaying();
        Dictionary<WireGuardKey, WireGuardPeer> present = device.ToDictionary(peer => peer.Key);
        TunnelPath[] tunnels =
            [.. Tunnels.Where(tunnel => present.ContainsKey(tunnel.Key)).OrderBy(tunnel => tunnel.PingedAt)];
        foreach (TunnelPath tunnel in tunnels)
        {
            if (tunnel.Observe(context.Now, present[tunnel.Key].Endpoint))
            {
                context.Peers[tunnel.Peer].TunnelMtu.ConfirmedFor = null;
            }
        }

        foreach (TunnelPath tunnel in tunnels)
        {
            tunnel.Choose(context.Now, candidates, () => RelaysTo(tunnel.Peer));
            tunnel.Dial(context.Now, candidates, context.Add);
            tunnel.MoveNearer(context.Now, candidates);
        }

        new TunnelPings(context, candidates).SendDue(tunnels, hasTraffic: Tunnelled.Any(peer => peer.HasTraffic));
    }

    /// <summary>
    /// Gossip between two sites takes a relay even where the tunnel does not, so these are measured inside WireGuard. A
    /// source address is never relayed, and has no route that would limit the probes to what was found before.
    /// </summary>
    public MtuTarget[] MtuTargets()
    {
        TunnelCandidates candidates = Candidates!;
        TunnelPings pings = new(context, candidates);
        return
        [
            .. from peer in candidates.View.Nodes.Keys
               where peer != candidates.View.Self && candidates.Paths.To(peer) is VxlanRoute.Tunnelled
               let state = context.StateOf(peer)
               let target = pings.TargetOf(peer, ProbePath.Tunnel)
               select new MtuTarget(target, state.TunnelMtu, IsDirectAndUp(state.Tunnel), IsIdle: !state.HasTraffic),
        ];
    }

    /// <summary>The nearest first. One that this host has a plain path to is not pinged, and counts as near.</summary>
    public List<NodeId> RelaysTo(NodeId peer) =>
    [
        .. from relay in Candidates!.RelaysTo(peer)
           let tunnel = context.Peers.GetValueOrDefault(relay)?.Tunnel
           where tunnel is null ? Candidates.Paths.IsPlain(Candidates.View.Self, relay) : IsDirectAndUp(tunnel)
           orderby (int?)(tunnel?.Direct.RoundTrip.Smoothed / RoundTripStep) ?? 0
           select relay,
    ];

    private static bool IsDirectAndUp(TunnelPath? tunnel) => tunnel is { Relay: null, Direct.IsUp: true };

    private static bool NeedsTunnel(TunnelCandidates candidates, NodeId peer) =>
        candidates.Paths.To(peer) is VxlanRoute.Tunnelled
        || candidates.Paths.Privacy.IsTested(candidates.View.Self, peer);

    /// <summary>Keeps each tunnel whose two keys are unchanged, and changes no state.</summary>
    /// <returns>Null if there is a new tunnel, and no device to tell its relay.</returns>
    private SortedDictionary<NodeId, TunnelPath>? FindTunnels(
        TunnelCandidates candidates, ImmutableArray<WireGuardPeer>? device)
    {
        NodeId self = candidates.View.Self;
        SortedDictionary<NodeId, TunnelPath> tunnels = [];
        if (candidates.KeyOf(self) is not { } ownKey)
        {
            return tunnels;
        }

        bool keepsOwnKey = ownKey.Equals(Candidates?.KeyOf(self));
        DeviceRelays? relays = null;
        foreach (NodeId peer in candidates.View.Nodes.Keys.Where(host => host != self))
        {
            if (candidates.KeyOf(peer) is not { } key || !NeedsTunnel(candidates, peer))
            {
                continue;
            }

            if (keepsOwnKey && context.Peers.GetValueOrDefault(peer)?.Tunnel is { } known && known.Key.Equals(key))
            {
                tunnels[peer] = known;
                continue;
            }

            if (device is null)
            {
                return null;
            }

            relays ??= new(device.Value, candidates);
            tunnels[peer] = new(peer, key, relays.RelayOf(peer), context.Now);
        }

        return tunnels;
    }

    private void FollowRelaying()
    {
        PathsRecord? own = IsNeeded ? Candidates!.Paths.RecordOf(Candidates.View.Self) : null;
        if (own is { Inbound: Inbound.Open, Relays: true })
        {
            _relaysUntil = context.Now + RelayGrace;
        }

        _isRelay = IsNeeded && context.Now < _relaysUntil;
    }
}
