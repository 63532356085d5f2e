namespace MeshNet.Protocol.Paths;

/// <summary>Sums up the peers' states: for the other hosts in this host's record, and for <c>node ls</c>, doctor, trace and the metrics in its status.</summary>
internal sealed class PathSummaries(ProbeContext context, TunnelProbes tunnels)
{
    /// <summary>What this host should publish. A tunnel stays listed until it has failed, so a restart takes no relay from the others.</summary>
    /// <param name="mtus">Null keeps those that were published last.</param>
    public PathsRecord Record(LinkView links, MeasuredMtus? mtus)
    {
        PathsRecord? former = tunnels.Candidates?.Paths.RecordOf(tunnels.Candidates.View.Self);
        return new(links.Inbound)
        {
            Relays = links.Underlay.Relays,
            Punches = links.Underlay.Punches,
            ClearText = links.Underlay.ClearText,
            Addresses = links.Underlay.Published,
            Links = links.Links,
            TunnelMtus = mtus ?? former?.TunnelMtus ?? MeasuredMtus.Unlimited,
            Tunnels = tunnels.Tunnels
                .Select(path => (path.Peer, Seen: path.Direct.IsUp ? path.Endpoint : path.Direct.HasFailed ? null : former?.Tunnels.GetValueOrDefault(path.Peer)))
                .Where(tunnel => tunnel.Seen is not null && (links.Inbound == Inbound.Open || IsTested(tunnel.Peer) || ShowsOtherPort(tunnel.Peer, tunnel.Seen)))
                .ToImmutableSortedDictionary(tunnel => tunnel.Peer, tunnel => tunnel.Seen!),
        };
    }

    public PathsStatus Status(LinkView? links) => tunnels.Candidates is { View: var view } candidates && view.Nodes.ContainsKey(view.Self)
        ? new(
            links?.Inbound ?? candidates.Paths.RecordOf(view.Self).Inbound,
            candidates.NatOf(view.Self),
            links?.PublicAddress,
            view.Nodes.Keys.Where(host => host != view.Self).ToImmutableSortedDictionary(host => host, host => PathTo(host, candidates, links?.Underlay)))
        : new(links?.Inbound ?? Inbound.Open, NatKind.None, links?.PublicAddress, ImmutableSortedDictionary<NodeId, PeerStatus>.Empty);

    private bool IsTested(NodeId peer)
    {
        (PathPrivacy privacy, NodeId self) = (tunnels.Candidates!.Paths.Privacy, tunnels.Candidates.View.Self);
        return privacy.AwaitsTunnel(self, peer) || privacy.IsTested(self, peer);
    }

    /// <summary>Tells a peer that its NAT is symmetric, which one open host alone cannot.</summary>
    private bool ShowsOtherPort(NodeId peer, IPEndPoint endpoint) =>
        tunnels.Candidates!.SeenAt(peer).Where(seen => seen.Address.Equals(endpoint.Address)).ToList() is [_, ..] known && !known.Contains(endpoint);

    private PeerStatus PathTo(NodeId peer, TunnelCandidates candidates, LocalUnderlay? underlay)
    {
        TunnelPath? path = context.Peers.GetValueOrDefault(peer)?.Tunnel;
        return candidates.Paths.To(peer) switch
        {
            VxlanRoute.Plain plain => new(underlay?.IsOnLink(plain.Vtep) == true ? PathKind.Lan : PathKind.Direct, IsTunnelled: false) { Address = plain.Vtep },
            VxlanRoute.None none => new(PathKind.None, IsTunnelled: false) { Error = none.Reason },
            _ when path is not { InUse.IsUp: true } => new(PathKind.None, IsTunnelled: true) { Error = ErrorOf(peer, candidates) + candidates.Paths.ClearTextAdvice(peer) },
            _ when path is { Relay: not null, Inner.HasFailed: true } => new(PathKind.None, IsTunnelled: true)
            {
                Error = $"a relay reaches {candidates.View.Nodes[peer].Name}, but the inner tunnel through it does not answer: see 'meshnet status' there, and look on both "
                    + "hosts and the relay for rules that are not MeshNet's, with 'nsenter --net=/run/meshnet/netns/mnwg0 nft list ruleset'",
            },
            _ when path.Relay is not null => new(PathKind.Relayed, IsTunnelled: true) { Relay = path.Relay, RoundTrip = path.Relayed.RoundTrip.Smoothed },
            _ => new(KindOf(path, candidates, underlay), IsTunnelled: true)
            {
                Address = path.Endpoint?.Address,
                RoundTrip = path.Direct.RoundTrip.Smoothed,
            },
        };
    }

    private static PathKind KindOf(TunnelPath path, TunnelCandidates candidates, LocalUnderlay? underlay)
    {
        if (!candidates.Paths.IsDirect(candidates.View.Self, path.Peer))
        {
            return IsPunched(path, candidates) ? PathKind.Punched : PathKind.Direct;
        }

        bool isLan = path.Endpoint?.Address is { } at && LocalUnderlay.IsPrivate(at) && underlay?.IsOnLink(at) == true;
        return isLan ? PathKind.Lan : PathKind.Direct;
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
        NodeId declining = candidates.Declining;
        return tunnel is { Error.Length: > 0 } ? $"{name} has no WireGuard, and says: {tunnel.Error}"
            : tunnel?.Key is null || candidates.KeyOf(view.Self) is null ? $"the tunnel to {name} is not set up yet"
            : candidates.Paths.IsDirect(view.Self, peer)
                ? $"the tunnel to {name} does not answer: allow UDP port {tunnel.Port} in to {name}, and {view.Tunnels[view.Self].Port} in to {view.Nodes[view.Self].Name}"
            : candidates.Paths.IsOpen(open) ? $"the tunnel to {name} does not answer: allow UDP port {view.Tunnels[open].Port} in to {view.Nodes[open].Name}"
            : tunnels.RelaysTo(peer).Count > 0 ? $"the tunnel to {name} does not answer, not even through a relay: see 'meshnet status' on the relays"
            : declining != default ? $"no host relays to {name}: set meshnet.nat.relay = on on {view.Nodes[declining].Name}, or forward the port that doctor names"
            : $"no host relays to {name}: both need a tunnel to one open host, which 'meshnet node ls' shows on each";
    }
}
