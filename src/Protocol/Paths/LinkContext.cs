namespace MeshNet.Protocol.Paths;

/// <summary>What the parts of one <see cref="GossipPaths"/> share: what this host knows of itself and of the members.</summary>
internal sealed class LinkContext(ProbeContext probes, GossipPeer self, LocalUnderlay underlay, Action<IPEndPoint, IWireMessage> send)
{
    public ProbeContext Probes => probes;

    public GossipPeer Self { get; set; } = self;

    public LocalUnderlay Underlay { get; set; } = underlay;

    public Inbound Inbound { get; set; }

    public bool IsOpen => Inbound == Inbound.Open;

    public ImmutableSortedDictionary<NodeId, Member> Members { get; set; } = ImmutableSortedDictionary<NodeId, Member>.Empty;

    public ImmutableSortedDictionary<NodeId, PathsRecord> Records { get; set; } = ImmutableSortedDictionary<NodeId, PathsRecord>.Empty;

    /// <summary>Null before the first view.</summary>
    public PathPrivacy? Privacy { get; set; }

    /// <inheritdoc cref="ProbeContext.Now"/>
    public TimeSpan Now { get => probes.Now; set => probes.Now = value; }

    /// <summary>The hash of the member table, and until when membership vouches for it.</summary>
    public (ulong Hash, TimeSpan Until) Vouched { get; set; }

    /// <inheritdoc cref="IHeartbeat.TableHash"/>
    public ulong TableHash => Now < Vouched.Until ? Vouched.Hash : 0;

    /// <inheritdoc cref="LinkProbe.RootHash"/>
    public ulong RootHash { get; set; }

    /// <summary>The other members that answer link probes.</summary>
    public IEnumerable<Member> Peers => Members.Values.Where(member => member.Status != MemberStatus.Left && member.Id != Self.Id);

    public bool IsOwn(IPAddress address) => address.Equals(Self.Address.Address) || Underlay.Has(address);

    public bool IsOwnFamily(IPEndPoint address) => address.AddressFamily == Self.Address.AddressFamily;

    public ImmutableArray<IPAddress> OtherAddressesOf(NodeId peer) => Records.GetValueOrDefault(peer)?.Addresses ?? [];

    public void Send(IPEndPoint to, IWireMessage message) => send(to, message);

    /// <summary>Probes one address of a peer. The transport sends the datagram itself, so that no kernel call can hold it up.</summary>
    /// <param name="peer">Default for whichever host has the address.</param>
    public void Probe(
        NodeId peer, IPEndPoint at, bool keepsOpen = false, bool wantsDialBack = false, bool isHeartbeat = false) =>
        send(at, Begin(new(peer, ProbePath.Link, at.Address) { Port = at.Port }) with
        {
            KeepsOpen = keepsOpen,
            WantsDialBack = wantsDialBack,
            TableHash = isHeartbeat ? TableHash : 0,
            RootHash = isHeartbeat ? RootHash : 0,
        });

    /// <summary>Begins a <see cref="PathProbe"/> of a link.</summary>
    /// <returns>The datagram that carries it.</returns>
    public LinkProbe Begin(ProbeTarget link) => new((uint)probes.Begin(link, ProbePurpose.Liveness, bytes: 0, answered: null).Id, link.Peer, Self.Address);

    /// <returns>Null if no such probe was sent to that host.</returns>
    public SentProbe? Find(NodeId from, uint sequence) =>
        probes.FindPending(sequence)
            is { Probe.Target: { Path: ProbePath.Link or ProbePath.RelayedLink, Peer: var peer } } sent
        && (peer == from || peer == default) && from != Self.Id ? sent : null;

    /// <summary>After a change of address, what answers say of the former one is of no use.</summary>
    public void ForgetProbes() => probes.ForgetPending();
}
