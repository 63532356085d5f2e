namespace MeshNet.Protocol.Paths;

/// <summary>Runs path MTU discovery on the plain paths and in the tunnels.</summary>
internal sealed class PathMtuProbes(ProbeContext context, LinkContext links, TunnelProbes tunnels)
{
    private MtuDiscovery? _plain;
    private MtuDiscovery? _tunnels;

    /// <summary>Null before the first.</summary>
    public ProbeScope? Scope { get; set; }

    public bool IsNeeded => Scope is { HasOverlays: true, LinkMtu: not null } && links.Members.Count > 1;

    /// <inheritdoc cref="PathState.PlainMtus"/>
    public MeasuredMtus? Plain => _plain?.Known;

    /// <summary>Null while they are not known.</summary>
    public MeasuredMtus? Tunnels => Scope is not null && (Scope.LinkMtu is null || !tunnels.IsNeeded) ? MeasuredMtus.Unlimited : _tunnels?.Known;

    public void Tick(bool mayBegin)
    {
        if (_tunnels is not null && (!tunnels.IsNeeded || Scope!.LinkMtu is null))
        {
            _tunnels = null;
            context.Peers.Values.ToList().ForEach(peer => peer.TunnelMtu.Forget());
        }

        if (!IsNeeded)
        {
            return;
        }

        Measure(_plain ??= new(context, overhead: 0, Scope!.PlainMtus), PlainTargets, () => Scope!.LinkMtu!.Value);
        if (tunnels is { IsNeeded: true, Candidates: { View: var view } candidates })
        {
            _tunnels ??= new(context, OverlayPlan.TunnelOverhead, candidates.Paths.RecordOf(view.Self).TunnelMtus);
            Measure(_tunnels, tunnels.MtuTargets, () => new MeshMtus(view).Own);
        }

        void Measure(MtuDiscovery discovery, Func<MtuTarget[]> peers, Func<int> link)
        {
            discovery.Continue(peers);
            if (mayBegin)
            {
                discovery.Begin(peers, link());
            }
        }
    }

    /// <summary>
    /// Measured over the gossip port, which is open where ICMP may be filtered. A host behind NAT measures only the paths to its relays, so that its uplink limits no
    /// other pair. Plain traffic is not observed, so a plain pair never counts as idle.
    /// </summary>
    private MtuTarget[] PlainTargets()
    {
        Member? self = links.Members.GetValueOrDefault(links.Self.Id);
        Reach? reach = self is { IsOutboundOnly: true } ? self.Reach : null;
        bool isIdle = reach is not null && !context.Peers.Values.Any(peer => peer.HasTraffic);
        return
        [
            .. from member in links.Members.Values
               where member.Id != links.Self.Id && member is { Status: not MemberStatus.Left, IsOutboundOnly: false } && reach?.Relays.Contains(member.Id) != false
                   && member.Address.AddressFamily == self?.Address.AddressFamily
               let peer = context.StateOf(member.Id)
               let target = new ProbeTarget(member.Id, ProbePath.Gossip, member.Address.Address)
               select new MtuTarget(target, peer.PlainMtu, member.Status == MemberStatus.Alive, isIdle && peer.Tunnel is not null),
        ];
    }
}
