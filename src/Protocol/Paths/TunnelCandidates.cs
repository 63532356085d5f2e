namespace MeshNet.Protocol.Paths;

/// <summary>What the replica says about reaching a tunnelled peer: the endpoints to dial, the relays, and the kinds of NAT.</summary>
internal sealed class TunnelCandidates(MeshView view)
{
    /// <summary>Of the endpoints at which open hosts see a peer. Behind a symmetric NAT they all differ, and none works.</summary>
    private const int SeenMax = 2;

    private NodeId? _declining;

    public MeshView View => view;

    public HostPaths Paths { get; } = new(view);

    /// <summary>The first open host that does not relay; the default id if all do.</summary>
    public NodeId Declining => _declining ??= view.Paths.Keys.FirstOrDefault(host => Paths.RecordOf(host) is { Inbound: Inbound.Open, Relays: false });

    /// <summary>By host: who sees it at which endpoint. This and the other indexes are kept because every tick asks about every peer, on the transport's thread.</summary>
    private ILookup<NodeId, (NodeId Observer, IPEndPoint At)> Sightings => field ??= view.Paths.Keys
        .SelectMany(observer => Paths.RecordOf(observer).Tunnels, (observer, tunnel) => (Host: tunnel.Key, Seen: (observer, tunnel.Value)))
        .ToLookup(sighting => sighting.Host, sighting => sighting.Seen);

    /// <summary>The public addresses at which some host is seen at its own WireGuard port.</summary>
    private ILookup<IPAddress, IPEndPoint> KeptPorts =>
        field ??= view.Tunnels.SelectMany(host => SeenAt(host.Key).Where(seen => seen.Port == host.Value.Port)).ToLookup(seen => seen.Address);

    private NodeId[] Relays => field ??= [.. view.Tunnels.Keys.Where(MayRelay)];

    public WireGuardKey? KeyOf(NodeId host) => view.Tunnels.GetValueOrDefault(host)?.Key;

    /// <summary>Two hosts that are not open have a direct path only by hole punching, which either may refuse.</summary>
    public bool AllowsDirect(NodeId peer) =>
        Paths.IsOpen(view.Self) || Paths.IsOpen(peer) || Paths.IsDirect(view.Self, peer) || (Paths.RecordOf(view.Self).Punches && Paths.RecordOf(peer).Punches);

    /// <summary>An address at which the peer has answered first, then its public ones, where open hosts see it, and a forwarded port.</summary>
    public ImmutableArray<IPEndPoint> EndpointsOf(NodeId peer)
    {
        ushort port = view.Tunnels[peer].Port;
        IPAddress[] own = [view.Nodes[view.Self].Vtep, .. Paths.RecordOf(view.Self).Addresses];
        IPAddress advertised = view.Nodes[peer].Vtep;
        IEnumerable<IPAddress> addresses = Paths.RecordOf(peer).Addresses.Prepend(advertised).Where(address => !LocalUnderlay.IsPrivate(address));
        IEnumerable<IPEndPoint> endpoints;
        if (Paths.IsOpen(peer) || Paths.IsDirect(view.Self, peer))
        {
            IPAddress first = Paths.LinkBetween(view.Self, peer)?.Remote.Address ?? advertised;
            endpoints = addresses.Prepend(first).Select(address => new IPEndPoint(address, port));
        }
        else
        {
            // Both ends learn the other's endpoint from the same record, so they begin to punch together.
            IPEndPoint[] seen =
            [
                .. Sightings[peer]
                    .Where(by => by.Observer != view.Self && Paths.IsOpen(by.Observer) && (Paths.IsOpen(view.Self) || Paths.RecordOf(by.Observer).Tunnels.ContainsKey(view.Self)))
                    .Select(by => by.At).Distinct().Take(SeenMax),
            ];
            endpoints = seen.Length == 0 ? []
                : addresses.Select(address => new IPEndPoint(address, port)).Concat(seen).Concat(seen.Select(endpoint => new IPEndPoint(endpoint.Address, port)));

            // From behind a second router, as in a virtual machine, a host reaches the LAN in front of it, but cannot be reached from there.
            endpoints = Paths.RecordOf(view.Self).Links.GetValueOrDefault(peer) is { } link ? endpoints.Prepend(new(link.Remote.Address, port)) : endpoints;
        }

        return [.. endpoints.Distinct().Where(endpoint => !own.Contains(endpoint.Address) && own.Any(address => address.AddressFamily == endpoint.AddressFamily))];
    }

    /// <summary>The peer's WireGuard port on a private network that both hosts share; null if there is none.</summary>
    public IPEndPoint? NearEndpointOf(NodeId peer) =>
        Paths.IsNear(view.Self, peer) ? new(Paths.AddressOf(peer, view.Self)!, view.Tunnels[peer].Port) : null;

    public bool MayRelay(NodeId host) => host != view.Self && view.Nodes.GetValueOrDefault(host) is { IsTooOld: false }
        && KeyOf(host) is not null && Paths.RecordOf(host) is { Inbound: Inbound.Open, Relays: true };

    /// <summary>The hosts that would forward to a peer.</summary>
    public IEnumerable<NodeId> RelaysTo(NodeId peer) =>
        Relays.Where(host => host != peer && (Paths.IsPlain(host, peer) || Paths.RecordOf(host).Tunnels.ContainsKey(peer)));

    /// <summary>Where open hosts see it.</summary>
    public IEnumerable<IPEndPoint> SeenAt(NodeId host) => Sightings[host].Where(by => Paths.IsOpen(by.Observer)).Select(by => by.At);

    /// <summary>With one observer, a NAT that keeps the port of any host behind it is taken for a cone.</summary>
    public NatKind NatOf(NodeId host)
    {
        IPEndPoint[] seen = [.. Sightings[host].Select(by => by.At).Where(endpoint => endpoint.AddressFamily == view.Nodes[host].Vtep.AddressFamily)];
        return Paths.RecordOf(host).Inbound != Inbound.Translated ? NatKind.None
            : seen.Length > 1 ? seen.DistinctBy(endpoint => endpoint.Port).Count() == 1 ? NatKind.Cone : NatKind.Symmetric
            : seen is not [var only] ? NatKind.Unknown
            : KeptPorts.Contains(only.Address) ? NatKind.Cone
            : NatKind.Remapping;
    }
}
