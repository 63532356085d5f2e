namespace MeshNet.Protocol.Paths;

/// <summary>
/// The part of <see cref="PathProber"/> that finds the paths of gossip: whether this host is behind NAT, which relays
/// and links it has, and the next hop to each peer (docs/internals/design/paths.md). In a mesh of open hosts with one
/// address each, it sends nothing after the join.
/// </summary>
public sealed class GossipPaths
{
    private static readonly TimeSpan HintInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Routers forget an unused UDP mapping after that long at the earliest.</summary>
    private static readonly TimeSpan MappingLife = TimeSpan.FromSeconds(30);

    private readonly Dictionary<NodeId, (IPEndPoint Advertised, IPEndPoint Seen, TimeSpan At)> _remapped = [];
    private readonly LinkContext _context;
    private readonly InboundCheck _inbound;
    private readonly LinkProbes _links;
    private readonly GossipRouter _router;
    private Inbound _followed;
    private bool _hasMembers;
    private bool _hasRecords;
    private bool _isAllOpen = true;
    private TimeSpan _nextHint;

    /// <param name="relay">Sends a message to a peer in an envelope, by this hop.</param>
    internal GossipPaths(LinkContext context, int peersMax, Action<GossipPeer, IPEndPoint, IWireMessage> relay)
    {
        _context = context;
        _inbound = new(_context);
        _links = new(_context, _inbound, (member, probe) =>
        {
            if (_router!.RelayTo(member) is { } hop)
            {
                relay(new(member.Id, member.Address), hop, probe);
            }
        });
        _router = new(_context, _links, peersMax);
    }

    public GossipPeer Self => _context.Self;

    /// <summary>What this host's claim should say.</summary>
    public Reach Reach => _context.IsOpen ? Reach.Open : new(_context.Inbound, _links.Relays);

    /// <summary>Null until the links of the former start are known.</summary>
    internal LinkView? View => !_hasRecords || !_hasMembers ? null : new(
        _context.Inbound,
        _inbound.PublicAddress,
        _context.Underlay,
        _links.Links,
        _isAllOpen ? [] : [.. _context.Members.Values.Where(member => member.Status != MemberStatus.Alive).Select(member => member.Id)]);

    /// <summary>Null while there is nothing to do.</summary>
    internal TimeSpan? NextWakeUp => (_inbound.NextDue, _links.NextDue) is var (one, other) && (other is null || one < other) ? one : other;

    /// <summary>The first join request may go out, since it is known whether this host is open.</summary>
    public bool IsJoinDecided => _inbound.IsDecided;

    /// <summary>The contact of a join has answered a probe, so it is known whether this host is open.</summary>
    public bool HasContactAnswered => _inbound.HasContactAnswered;

    internal bool IsMember(NodeId peer) => _context.Members.ContainsKey(peer);

    internal void Advance()
    {
        _inbound.Advance();
        FollowInbound();
        _links.Advance();
    }

    public void Follow(TimeSpan now, MembershipView view)
    {
        _context.Now = now;
        if (view.Members.GetValueOrDefault(view.Self) is { } self)
        {
            if (!self.Address.Equals(Self.Address))
            {
                _context.Self = Self with { Address = self.Address };
                _context.ForgetProbes();
                _inbound.ForgetSightings();
                _links.Moved();
            }

            _context.Inbound = !_hasMembers && self.IsOutboundOnly ? self.Reach.Inbound : _context.Inbound;
        }

        foreach (NodeId removed in view.Members.Count < _context.Members.Count ? _context.Members.Keys.Where(id => !view.Members.ContainsKey(id)) : [])
        {
            _links.Forget(removed);
            _remapped.Remove(removed);
        }

        (_context.Members, _hasMembers) = (view.Members, true);
        _isAllOpen = !view.Members.Values.Any(member => member.IsOutboundOnly);
        _inbound.FollowMembers();
        Follow();
    }

    /// <returns>False if the view changes nothing here.</returns>
    internal bool Follow(TimeSpan now, MeshView view)
    {
        _context.Privacy = new HostPaths(view).Privacy;
        if (_hasRecords && ReferenceEquals(view.Paths, _context.Records))
        {
            return false;
        }

        (_context.Now, _context.Records) = (now, view.Paths);
        if (!_hasRecords && view.Paths.GetValueOrDefault(Self.Id) is { } own)
        {
            _context.Inbound = _context.IsOpen ? own.Inbound : _context.Inbound;
            _links.Adopt(own.Links);
        }

        _hasRecords = true;
        Follow();
        return true;
    }

    /// <returns>False if nothing has changed.</returns>
    public bool Follow(TimeSpan now, LocalUnderlay underlay)
    {
        if (underlay.Equals(_context.Underlay))
        {
            return false;
        }

        (_context.Now, _context.Underlay) = (now, underlay);
        Follow();
        return true;
    }

    /// <summary>Until then, heartbeats and their answers carry this hash of the member table.</summary>
    public void Vouch(ulong tableHash, TimeSpan until) => _context.Vouched = (tableHash, until);

    /// <summary>From now on, heartbeats carry this root hash; 0 for none.</summary>
    public void Share(ulong rootHash) => _context.RootHash = rootHash;

    /// <inheritdoc cref="InboundCheck.MayJoin"/>
    public bool MayJoin(TimeSpan now, IPEndPoint contact)
    {
        _context.Now = now;
        return _inbound.MayJoin(contact);
    }

    /// <summary>The host that has answered at the address of a join, if messages to that address need an envelope.</summary>
    public GossipPeer? ContactAt(IPEndPoint address) => _context.IsOpen ? null : _inbound.ContactAt(address);

    /// <inheritdoc cref="GossipRouter.HopTo"/>
    public IPEndPoint? HopTo(TimeSpan now, GossipPeer to)
    {
        _context.Now = now;
        return _router.HopTo(to);
    }

    /// <summary>
    /// Where datagrams to an open peer go. If its ports are forwarded, a neighbour behind its router may hold the mapping of the gossip port for this host. Then only the port
    /// from which the peer's own datagrams come leads to it.
    /// </summary>
    public IPEndPoint DatagramAddressOf(TimeSpan now, GossipPeer to) =>
        _remapped.TryGetValue(to.Id, out (IPEndPoint Advertised, IPEndPoint Seen, TimeSpan At) known) && known.Advertised.Equals(to.Address) && now - known.At < MappingLife
            ? known.Seen
            : to.Address;

    /// <summary>One of this host's relays; null if it has none.</summary>
    public IPEndPoint? AnyRelay() => _router.RelayTo(member: null);

    public void HeardEnvelope(TimeSpan now, GossipPeer from, IPEndPoint source)
    {
        _context.Now = now;
        _router.HeardEnvelope(from, source);
    }

    /// <summary>Checks the source of a SWIM probe that came without an envelope.</summary>
    /// <returns>True if the links may have changed.</returns>
    public bool HeardProbe(TimeSpan now, NodeId from, IPEndPoint source, Probe probe)
    {
        _context.Now = now;
        if (probe.Target == default && IsBehindFirewallAt(from, source))
        {
            // A caller may name only relays that are gone, but its call has opened its firewall for the answer.
            _router.HeardHeartbeat(new(from, source), source);
        }

        if (probe.Target != Self.Id || from == Self.Id || _context.Members.GetValueOrDefault(from) is not { } member)
        {
            return false;
        }

        if (source.Address.Equals(member.Address.Address))
        {
            // A challenge goes to the source of a packet, so only a routine probe shows that the advertised address is reachable.
            if (!probe.Introduces && !member.IsOutboundOnly)
            {
                _links.DialledBy(member);
                _remapped.Remove(from);
                if (source.Port != member.Address.Port && !LocalUnderlay.IsPrivate(source.Address))
                {
                    _remapped[from] = (member.Address, source, now);
                }
            }

            return !_context.IsOpen;
        }

        if (_context.IsOpen && !member.IsOutboundOnly && now >= _nextHint && !_context.OtherAddressesOf(from).Contains(source.Address))
        {
            _nextHint = now + HintInterval;
            _context.Send(source, new LinkAck(LinkAck.Hint, Self.Address, source, _context.Inbound));
        }

        return false;
    }

    /// <param name="source">Null if it came in an envelope.</param>
    /// <returns>The answer for the way that it came; null if it is for another host.</returns>
    public LinkAck? Answer(TimeSpan now, NodeId from, IPEndPoint? source, LinkProbe probe)
    {
        _context.Now = now;
        if (probe.Target != default && probe.Target != Self.Id)
        {
            return null;
        }

        LinkAck ack = new(probe.Sequence, Self.Address, source ?? probe.Own, _context.Inbound)
        {
            LacksRelay = !_context.IsOpen && _links.Relays.All(relay => HasReplaced(new(from, probe.Own), relay)),
            TableHash = probe.TableHash == 0 ? 0 : _context.TableHash,
        };
        if (source is not null && probe.KeepsOpen)
        {
            _router.HeardHeartbeat(new(from, probe.Own), source);
        }

        return ack;
    }

    public void Receive(TimeSpan now, NodeId from, IPEndPoint source, LinkAck ack)
    {
        _context.Now = now;
        if (ack.Sequence == LinkAck.Hint)
        {
            _inbound.Hinted(from, source, ack);
        }
        else if (_context.Find(from, ack.Sequence) is { } sent)
        {
            Take(from, sent, ack);
        }
    }

    private bool IsBehindFirewallAt(NodeId peer, IPEndPoint address) =>
        _context.Members.GetValueOrDefault(peer) is { IsOutboundOnly: true } member && member.Address.Equals(address);

    /// <summary>Whether a host has a relay's address under another id, as that relay has after a restore.</summary>
    private bool HasReplaced(GossipPeer host, NodeId relay) =>
        host.Id != relay && host.Address.Equals(_context.Members.GetValueOrDefault(relay)?.Address);

    private void Take(NodeId from, SentProbe sent, LinkAck ack)
    {
        if (ack.IsDialBack)
        {
            _inbound.DialledBack();
        }
        else if (sent.Probe.Target is { Path: ProbePath.Link } link)
        {
            _inbound.Answered(from, link.Endpoint, ack);
        }

        FollowInbound();
        if (!ack.IsDialBack)
        {
            _links.Answered(from, sent, ack);
        }
    }

    private void FollowInbound()
    {
        if (_followed != _context.Inbound)
        {
            Follow();
        }
    }

    private void Follow()
    {
        _followed = _context.Inbound;
        _links.Follow();
    }
}
