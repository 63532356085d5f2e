namespace MeshNet.Protocol.Paths;

/// <summary>
/// Chooses the paths to tunnelled peers (ADR 93): direct if that answers, else through a relay. It judges by pings inside the tunnel, which the far kernel answers, so
/// a daemon that is killed moves no traffic (I3).
/// </summary>
internal sealed class TunnelProbes(ProbeContext context)
{
    /// <summary>Peers per tick that are pinged in turn, and as many again whose path is in doubt. With more, a failure takes longer to notice.</summary>
    private const int PingedMax = 32;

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
        WireGuardKey? ownKey = candidates.KeyOf(view.Self);
        bool keepsOwnKey = Equals(ownKey, Candidates?.KeyOf(view.Self));
        SortedDictionary<NodeId, TunnelPath> tunnels = [];
        Lazy<ILookup<WireGuardKey?, NodeId>> hosts = new(() => view.Tunnels.Keys.ToLookup(candidates.KeyOf));
        Lazy<ILookup<IPAddress, WireGuardKey>>? holders = device is not { } entries ? null
            : new(() => entries
                .SelectMany(entry => entry.Allowed, (entry, address) => (entry.Key, Address: address.BaseAddress))
                .ToLookup(held => held.Address, held => held.Key));
        foreach (NodeId peer in isNeeded && ownKey is not null ? view.Nodes.Keys.Where(host => host != view.Self) : [])
        {
            if (candidates.KeyOf(peer) is not { } key || !(candidates.Paths.To(peer) is VxlanRoute.Tunnelled || candidates.Paths.Privacy.IsTested(view.Self, peer)))
            {
                continue;
            }

            if (keepsOwnKey && context.Peers.GetValueOrDefault(peer)?.Tunnel is { } known && known.Key.Equals(key))
            {
                tunnels[peer] = known;
            }
            else if (holders is not null)
            {
                tunnels[peer] = new(peer, key, RelayOnDevice(hosts.Value, peer, holders.Value[candidates.Paths.AddressesOf(peer).Destination].FirstOrDefault()), context.Now);
            }
            else
            {
                return false;
            }
        }

        // Nothing changes before this point, so that a device that cannot be read leaves the state whole.
        foreach (PeerState peer in Tunnelled.Union(tunnels.Keys.Select(context.StateOf).ToList()))
        {
            peer.Tunnel = tunnels.GetValueOrDefault(peer.Id);
            peer.HasTraffic &= peer.Tunnel is not null;
        }

        (Candidates, IsNeeded) = (candidates, isNeeded);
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

        foreach (PeerState peer in Tunnelled)
        {
            if (peer is { HasTraffic: true, Tunnel.Relay: { } relay } && context.Peers.GetValueOrDefault(relay) is { Tunnel: not null } carrier)
            {
                carrier.HasTraffic = true;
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

        // Behind NAT, traffic may have to move to any open host at any moment, so those must know this host's current mapping.
        bool needsRelays = !candidates.Paths.IsOpen(candidates.View.Self) && Tunnelled.Any(peer => peer.HasTraffic);
        SortedSet<NodeId> relays = [.. tunnels.Select(tunnel => tunnel.Relay).OfType<NodeId>()];
        (TunnelPath Tunnel, ProbePath[] Paths)[] due =
        [
            .. from tunnel in tunnels
               let isBusy = context.Peers[tunnel.Peer].HasTraffic || (needsRelays && candidates.Paths.IsOpen(tunnel.Peer))
               let paths = tunnel.DuePaths(context.Now, isBusy, candidates).ToArray()
               where paths.Length > 0
               select (tunnel, paths),
        ];
        IEnumerable<(TunnelPath, ProbePath[])> urgent =
            due.Where(one => relays.Contains(one.Tunnel.Peer) || one.Tunnel.IsInDoubt).Take(PingedMax);
        foreach ((TunnelPath tunnel, ProbePath[] paths) in urgent.Union(due.Take(PingedMax)))
        {
            (tunnel.PingedAt, tunnel.IsProbeDue) = (context.Now, false);
            Array.ForEach(paths, path => Ping(tunnel, path));
        }
    }

    /// <summary>
    /// Gossip between two sites takes a relay even where the tunnel does not, so these are measured inside WireGuard. A source address is never relayed, and has no route
    /// that would limit the probes to what was found before.
    /// </summary>
    public MtuTarget[] MtuTargets() =>
    [
        .. from peer in Candidates!.View.Nodes.Keys
           where peer != Candidates.View.Self && Candidates.Paths.To(peer) is VxlanRoute.Tunnelled
           let state = context.StateOf(peer)
           select new MtuTarget(TargetOf(peer, ProbePath.Tunnel), state.TunnelMtu, state.Tunnel is { Relay: null, Direct.IsUp: true }, IsIdle: !state.HasTraffic),
    ];

    /// <summary>The nearest first. One that this host has a plain path to is not pinged, and counts as near.</summary>
    public List<NodeId> RelaysTo(NodeId peer) =>
    [
        .. from relay in Candidates!.RelaysTo(peer)
           let tunnel = context.Peers.GetValueOrDefault(relay)?.Tunnel
           where tunnel is null ? Candidates.Paths.IsPlain(Candidates.View.Self, relay) : tunnel is { Relay: null, Direct.IsUp: true }
           orderby (int?)(tunnel?.Direct.RoundTrip.Smoothed / TimeSpan.FromMilliseconds(20)) ?? 0
           select relay,
    ];

    /// <param name="hosts">By key.</param>
    /// <param name="holder">The key of the device's peer that has the host's destination address.</param>
    private static NodeId? RelayOnDevice(ILookup<WireGuardKey?, NodeId> hosts, NodeId peer, WireGuardKey? holder) =>
        holder is not null && hosts[holder].Where(host => host != peer).ToArray() is [var only] ? only : null;

    private ProbeTarget TargetOf(NodeId peer, ProbePath path)
    {
        (TunnelAddresses own, TunnelAddresses far) = (Candidates!.Paths.AddressesOf(Candidates.View.Self), Candidates.Paths.AddressesOf(peer));
        return new(peer, path, path == ProbePath.Tunnel ? far.Source : far.Destination) { Source = path == ProbePath.Inner ? own.Destination : own.Source };
    }

    private void Ping(TunnelPath tunnel, ProbePath path)
    {
        (ProbeSeries[] all, TimeSpan sentAt) = (tunnel.SeriesOf(path), context.Now);
        Array.ForEach(all, series => series.Probed(sentAt));
        context.Send(TargetOf(tunnel.Peer, path), ProbePurpose.Liveness, bytes: 0, at => Array.ForEach(all, series => series.Answered(at, at - sentAt)));
    }

    private void FollowRelaying()
    {
        _relaysUntil = IsNeeded && Candidates!.Paths.RecordOf(Candidates.View.Self) is { Inbound: Inbound.Open, Relays: true } ? context.Now + RelayGrace : _relaysUntil;
        _isRelay = IsNeeded && context.Now < _relaysUntil;
    }
}
