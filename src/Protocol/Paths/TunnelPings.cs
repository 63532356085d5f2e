namespace MeshNet.Protocol.Paths;

/// <summary>Chooses the tunnels that are pinged in a tick, and pings them.</summary>
internal sealed class TunnelPings(ProbeContext context, TunnelCandidates candidates)
{
    /// <summary>
    /// Peers per tick that are pinged in turn, and as many again whose path is in doubt. With more, a failure takes
    /// longer to notice.
    /// </summary>
    private const int PingedMax = 32;

    public ProbeTarget TargetOf(NodeId peer, ProbePath path)
    {
        TunnelAddresses own = candidates.Paths.AddressesOf(candidates.View.Self);
        TunnelAddresses far = candidates.Paths.AddressesOf(peer);
        IPAddress to = path == ProbePath.Tunnel ? far.Source : far.Destination;
        return new(peer, path, to) { Source = path == ProbePath.Inner ? own.Destination : own.Source };
    }

    /// <param name="tunnels">The one that was pinged longest ago comes first.</param>
    /// <param name="hasTraffic">Some tunnel of this host carries traffic.</param>
    public void SendDue(TunnelPath[] tunnels, bool hasTraffic)
    {
        // Behind NAT, traffic may have to move to any open host at any moment, so those must know this host's mapping.
        bool needsRelays = hasTraffic && !candidates.Paths.IsOpen(candidates.View.Self);
        (TunnelPath Tunnel, ProbePath[] Paths)[] due =
        [
            .. from tunnel in tunnels
               let isSpareRelay = needsRelays && candidates.Paths.IsOpen(tunnel.Peer)
               let isBusy = context.Peers[tunnel.Peer].HasTraffic || isSpareRelay
               let paths = tunnel.DuePaths(context.Now, isBusy, candidates).ToArray()
               where paths.Length > 0
               select (tunnel, paths),
        ];
        SortedSet<NodeId> relays = [.. tunnels.Select(tunnel => tunnel.Relay).OfType<NodeId>()];
        IEnumerable<(TunnelPath, ProbePath[])> urgent =
            due.Where(one => relays.Contains(one.Tunnel.Peer) || one.Tunnel.IsInDoubt).Take(PingedMax);
        foreach ((TunnelPath tunnel, ProbePath[] paths) in urgent.Union(due.Take(PingedMax)))
        {
            tunnel.PingedAt = context.Now;
            tunnel.IsProbeDue = false;
            Array.ForEach(paths, path => Send(tunnel, path));
        }
    }

    private void Send(TunnelPath tunnel, ProbePath path)
    {
        ProbeSeries[] all = tunnel.SeriesOf(path);
        TimeSpan sentAt = context.Now;
        Array.ForEach(all, series => series.Probed(sentAt));
        context.Send(TargetOf(tunnel.Peer, path), ProbePurpose.Liveness, bytes: 0, Answered);

        void Answered(TimeSpan at) => Array.ForEach(all, series => series.Answered(at, at - sentAt));
    }
}
