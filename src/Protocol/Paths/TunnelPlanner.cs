namespace MeshNet.Protocol.Paths;

/// <summary>
/// Plans the WireGuard device from a view and the prober's choices. Plain pairs use their underlay addresses inside
/// the tunnel too, so an overlay's tables are the same with or without encryption. While some pair is tunnelled, every
/// host also has its <see cref="TunnelAddresses"/>.
/// </summary>
public sealed class TunnelPlanner(MeshView view, TunnelChoices choices)
{
    /// <summary>
    /// The inner tunnel passes no NAT, so its keepalives only renew the session. That lasts 180 s, and a packet from
    /// either end renews it once it is 165 s old. The third keepalive comes between the two.
    /// </summary>
    private static readonly TimeSpan s_innerKeepalive = TimeSpan.FromSeconds(56);

    /// <summary>A keepalive restarts its receiver's timer, so the end with this interval sends none.</summary>
    private static readonly TimeSpan s_laterKeepalive = s_innerKeepalive + TimeSpan.FromSeconds(5);

    private readonly HostPaths _paths = new(view);

    private MeshMtus Mtus => field ??= new(view);

    private IPAddress Vtep => view.Nodes[view.Self].Vtep;

    private int Mtu => Mtus.Own - OverlayPlan.TunnelOverhead;

    /// <returns>Null while no network is encrypted and no pair is tunnelled, or this host has no record.</returns>
    public TunnelPlan? Plan(ushort port)
    {
        bool isTunnelled = _paths.NeedsTunnel;
        bool isNeeded = isTunnelled || view.Networks.Values.Any(network => network.IsEncrypted);
        if (!isNeeded || !view.Nodes.ContainsKey(view.Self) || view.Secret is null)
        {
            return null;
        }

        NodeId[] hosts =
            [.. view.Nodes.Keys.Where(host => host != view.Self && !_paths.IsTooOld(host) && KeyOf(host) is not null)];
        SortedSet<NodeId> addressed = isTunnelled ? [.. hosts] : [];
        ILookup<NodeId, IPAddress> allowed = TunnelAddressesByPeer(addressed);
        IEnumerable<WireGuardPeer> peers = hosts.Select(host => PeerOf(host, allowed[host]));
        return new(Vtep, port, Mtu, [.. peers.Where(peer => !peer.Allowed.IsEmpty)])
        {
            KeepsUnknown = view.KeepsUnknown,
            Addresses = isTunnelled ? _paths.AddressesOf(view.Self) : null,
            Relays = isTunnelled && choices.IsRelay,
            Inner = InnerOf(addressed),
            Narrow = [.. NarrowPaths(addressed)],
        };
    }

    private static IPNetwork Whole(IPAddress address) => new(address, 8 * address.GetAddressBytes().Length);

    private WireGuardKey? KeyOf(NodeId host) => view.Tunnels.GetValueOrDefault(host)?.Key;

    private ClusterSecret SecretOf(NodeId host) => view.TunnelSecrets.GetValueOrDefault(host) ?? view.Secret!;

    private PathChoice ChoiceOf(NodeId host) => choices.Paths.GetValueOrDefault(host);

    private int MtuTo(NodeId host) => Mtus.To(host, isTunnelled: true, isEncrypted: false).Vxlan;

    /// <summary>A host keeps its source address. Its destination address goes to its relay, if it has one.</summary>
    private ILookup<NodeId, IPAddress> TunnelAddressesByPeer(SortedSet<NodeId> addressed)
    {
        return addressed.Select(host => (Peer: host, Address: _paths.AddressesOf(host).Source))
            .Concat(addressed.Select(host => (Peer: NextHop(host), Address: _paths.AddressesOf(host).Destination)))
            .ToLookup(route => route.Peer, route => route.Address);

        NodeId NextHop(NodeId host) => ChoiceOf(host).Relay is { } relay && addressed.Contains(relay) ? relay : host;
    }

    private WireGuardPeer PeerOf(NodeId host, IEnumerable<IPAddress> allowed)
    {
        if (_paths.To(host, isEncrypted: true) is VxlanRoute.Plain { Vtep: { } vtep }
            && vtep.AddressFamily == Vtep.AddressFamily
            && !vtep.Equals(Vtep))
        {
            allowed = allowed.Prepend(vtep);
        }

        WireGuardPeer peer = new(KeyOf(host)!)
        {
            Shared = SecretOf(host).TunnelKey,
            Allowed = [.. allowed.Select(Whole)],
        };
        PeerDial? dial = ChoiceOf(host).Dial;
        if (_paths.To(host) is not VxlanRoute.Plain plain)
        {
            return peer with { Dial = dial, Keepalive = WireGuardPeer.NatKeepalive };
        }

        // The ends of a tested tunnel dial in turn, because handshakes that cross both fail.
        IPEndPoint endpoint = new(plain.Vtep, view.Tunnels[host].Port);
        return peer with { Endpoint = endpoint, Dial = endpoint.Equals(dial?.Endpoint) ? dial : null };
    }

    private IEnumerable<(IPAddress Destination, int Mtu)> NarrowPaths(SortedSet<NodeId> addressed)
    {
        int widest = Mtu;
        IEnumerable<(IPAddress Destination, int Mtu)> plain = Mtus.Narrow(isEncrypted: true)
            .Select(path => path with { Mtu = path.Mtu - OverlayPlan.TunnelOverhead });
        return addressed.Select(host => (_paths.AddressesOf(host).Destination, Mtu: MtuTo(host)))
            .Concat(plain)
            .Where(path => path.Mtu < widest);
    }

    private InnerTunnelPlan? InnerOf(SortedSet<NodeId> addressed)
    {
        NodeId[] hosts = [.. addressed.Where(host => _paths.To(host) is VxlanRoute.Tunnelled)];
        if (hosts.Length == 0 || addressed.Count < 2)
        {
            return null;
        }

        SortedDictionary<NodeId, ushort> ports = InnerTunnelPlan.AssignPorts(view.Nodes.Keys);
        ushort ownPort = ports[view.Self];
        return new(ownPort, InnerTunnelPlan.MtuInside(Mtu), [.. hosts.Select(host => InnerPeerOf(host, ownPort))])
        {
            Senders = [.. hosts.Select(host => (ports[host], _paths.AddressesOf(host).Destination))],
            Relayed =
            [
                .. from host in hosts
                   where ChoiceOf(host).Relay is not null
                   select (_paths.AddressesOf(host).Destination, InnerTunnelPlan.MtuInside(MtuTo(host))),
            ],
        };
    }

    private WireGuardPeer InnerPeerOf(NodeId host, ushort ownPort)
    {
        TunnelAddresses addresses = _paths.AddressesOf(host);
        WireGuardPeer peer = new(KeyOf(host)!)
        {
            Shared = SecretOf(host).InnerTunnelKey,
            Endpoint = new(addresses.Destination, ownPort),
            Allowed = [Whole(addresses.Source), Whole(addresses.Destination)],
        };

        // The session begins when a path comes up, and is kept alive, so that a move to a relay needs no handshake.
        TimeSpan keepalive = view.Self < host ? s_innerKeepalive : s_laterKeepalive;
        return ChoiceOf(host).ConnectedAt is { } at
            ? peer with { Dial = new(peer.Endpoint, at), Keepalive = keepalive }
            : peer;
    }
}

/// <summary>What the prober wants of the WireGuard device.</summary>
/// <param name="IsRelay">This host forwards for others.</param>
public sealed record TunnelChoices(ImmutableSortedDictionary<NodeId, PathChoice> Paths, bool IsRelay)
{
    public static readonly TunnelChoices None = new(ImmutableSortedDictionary<NodeId, PathChoice>.Empty, false);
}

/// <param name="Relay">Null if the packets are handed to the peer itself.</param>
/// <param name="Dial">The last attempt to reach the peer directly.</param>
/// <param name="ConnectedAt">When the path in use last came up.</param>
public readonly record struct PathChoice(NodeId? Relay, PeerDial? Dial, TimeSpan? ConnectedAt);
