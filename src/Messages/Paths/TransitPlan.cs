namespace MeshNet.Messages;

/// <summary>
/// The transit links: VXLAN between the hosts' own namespaces, inside WireGuard where the pair is tunnelled. They carry ingress connections with the client's address,
/// and the routes across a tunnelled pair. A host's address on them is its <see cref="TunnelAddresses.Source"/>.
/// </summary>
/// <param name="Address">This host's.</param>
/// <param name="Vtep">Its advertised address.</param>
public sealed record TransitPlan(IPAddress Address, IPAddress Vtep, ValueArray<TransitPeer> Peers)
{
    /// <summary>Both ends of a hop must agree on this number, also across versions.</summary>
    /// <limit of="Hosts" beyond="a hop in clear goes to the other host's own port, and hides the client's address">Hosts among which ingress keeps the client's address</limit>
    public const int PlainHostsMax = 128;

    public const int EdgeMtu = 1500;

    /// <summary>The kernel takes IPv6 from a link with a smaller MTU.</summary>
    private const int Ipv6MtuMin = 1280;

    /// <summary>Unique local, "meshn" in ASCII. A host's IPv6 address on the links ends in its IPv4 address there.</summary>
    public static readonly IPNetwork Ipv6Addresses = ReservedRange.TransitIpv6;

    /// <inheritdoc cref="HostPaths.OtherSource"/>
    public IPAddress? OtherSource { get; init; }

    /// <summary>This host forwards IPv6, so its links carry that too, if their MTU allows it.</summary>
    public bool HasIpv6 { get; init; }

    /// <summary>The namespaces of this host's tunnels to edges. Each is a peer on a veth of its own.</summary>
    public ValueArray<TransitPeer> Edges { get; init; }

    public ImmutableArray<TransitPeer> PeersAndEdges => [.. Peers, .. Edges];

    /// <param name="hasIngress">The mesh has an ingress port. Nothing else needs the link to plain peers.</param>
    /// <returns>Null if this host has no peer on them.</returns>
    public static TransitPlan? Of(MeshView view, bool hasIngress)
    {
        HostPaths paths = new(view);
        if (!view.Nodes.TryGetValue(view.Self, out NodeRecord? self))
        {
            return null;
        }

        MeshMtus mtus = new(view);
        ImmutableArray<TransitPeer> peers =
        [
            .. from host in view.Nodes.Keys
               let vtep = VtepOf(host, view, paths)
               where vtep is not null
               let isTunnelled = !paths.IsPlain(view.Self, host)
               where isTunnelled || hasIngress
               select new TransitPeer(paths.AddressesOf(host).Source, vtep, isTunnelled, mtus.To(host).Container),
        ];
        IEnumerable<TransitPeer> edges = view.Edges.Where(edge => edge.Find(view.Self) is not null)
            .Select(edge => new TransitPeer(edge.PeerAddress, edge.PeerAddress, IsTunnelled: false, EdgeMtu));
        ImmutableArray<TransitPeer> all = WithZones([.. peers, .. edges], hasEdges: !view.Edges.IsEmpty);
        return all.IsEmpty ? null : new(paths.AddressesOf(view.Self).Source, self.Vtep, all[..peers.Length])
        {
            OtherSource = paths.OtherSource,
            Edges = all[peers.Length..],
        };
    }

    /// <summary>Where the VXLAN packets to a host go; null if no transit link leads there.</summary>
    public static IPAddress? VtepOf(NodeId host, MeshView view, HostPaths paths)
    {
        if (host == view.Self
            || !view.Nodes.ContainsKey(host)
            || !view.Nodes.TryGetValue(view.Self, out NodeRecord? own))
        {
            return null;
        }

        return paths.To(host) switch
        {
            VxlanRoute.Tunnelled tunnelled => tunnelled.Vtep,
            VxlanRoute.Plain plain
                when view.Nodes.Count <= PlainHostsMax && plain.Vtep.AddressFamily == own.Vtep.AddressFamily
                => plain.Vtep,
            _ => null,
        };
    }

    /// <summary>A host's MAC on both links: locally administered, and ending in its address.</summary>
    public static MacAddress MacOf(IPAddress address) => new([0x02, 0x6d, .. address.GetAddressBytes()]);

    /// <summary>A host's IPv6 address on both links.</summary>
    public static IPAddress Ipv6Of(IPAddress address) => new([.. Ipv6Addresses.BaseAddress.GetAddressBytes()[..^sizeof(uint)], .. address.GetAddressBytes()]);

    /// <summary>
    /// One narrow peer must not take IPv6 from the link of all. VXLAN over IPv4 is fragmented where the path needs it.
    /// </summary>
    public int LinkMtu(bool isTunnel)
    {
        TransitPeer narrowest = Peers.Where(peer => peer.IsTunnelled == isTunnel).MinBy(peer => peer.Mtu)!;
        bool isFragmented = narrowest.Vtep.AddressFamily == TransitAddresses.V4.Family;
        return HasIpv6 && isFragmented ? Math.Max(narrowest.Mtu, Ipv6MtuMin) : narrowest.Mtu;
    }

    public bool CarriesIpv6(bool isTunnel) => HasIpv6 && LinkMtu(isTunnel) >= Ipv6MtuMin;

    /// <summary>A peer's zone follows from its address, so that it stays the same as other hosts come and go.</summary>
    private static ImmutableArray<TransitPeer> WithZones(ImmutableArray<TransitPeer> peers, bool hasEdges)
    {
        HashSet<uint> taken = [];
        ImmutableArray<TransitPeer> numbered = [.. peers.Select(peer => peer with { Zone = TakeZone(peer) })];
        return hasEdges ? [.. numbered.Select(peer => peer with { EdgeZone = TakeZone(peer) })] : numbered;

        ushort TakeZone(TransitPeer peer)
        {
            uint number = peer.Mark % ushort.MaxValue;
            while (!taken.Add(number))
            {
                number = (number + 1) % ushort.MaxValue;
            }

            return (ushort)(number + 1);
        }
    }
}

/// <summary>Another host on a transit link.</summary>
/// <param name="Mtu">The largest packet that the path to it carries inside VXLAN.</param>
public sealed record TransitPeer(IPAddress Address, IPAddress Vtep, bool IsTunnelled, int Mtu)
{
    /// <summary>The conntrack zone of the ingress connections that the peer forwards to this host.</summary>
    public ushort Zone { get; init; }

    /// <summary>The zone of the UDP flows that the peer forwards from an edge; null in a mesh without edges.</summary>
    public ushort? EdgeZone { get; init; }

    /// <summary>The conntrack mark of the connections that the peer routes to this host's containers.</summary>
    public uint Mark => Ipv4.ToUnit(Address);
}
