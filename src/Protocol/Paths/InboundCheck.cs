namespace MeshNet.Protocol.Paths;

/// <summary>
/// Decides whether other hosts can send to this one unasked. <see cref="AddressSightings"/> show NAT, and a
/// <see cref="JoinCheck"/> shows a firewall. The host is open again once no member sees a foreign address and one has
/// connected back. All open hosts advertise one address family, so that they can reach each other: a host of the other
/// family counts as behind a firewall.
/// </summary>
internal sealed class InboundCheck(LinkContext context)
{
    private static readonly TimeSpan s_dialBackInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_probeInterval = TimeSpan.FromMilliseconds(500);

    private readonly AddressSightings _sightings = new(context);
    private JoinCheck? _join;
    private TimeSpan _nextDialBack;
    private TimeSpan _nextProbe;

    public IPAddress? PublicAddress => context.IsOpen ? null : _sightings.LatestForeign;

    public TimeSpan? NextDue
    {
        get
        {
            if (_join?.AnswerDeadline < _nextProbe)
            {
                return _join.AnswerDeadline;
            }

            return _join is { NeedsProbes: true } || _sightings.Unconfirmed.Any() ? _nextProbe : null;
        }
    }

    public bool IsDecided => _join is { IsDecided: true };

    public bool HasContactAnswered => _join is { Peer: not null };

    /// <summary>This host wants to join through an address.</summary>
    /// <returns>False while its request must wait, because its claim would say that it is open.</returns>
    public bool MayJoin(IPEndPoint contact)
    {
        if (_join is null || !_join.IsCurrent(contact))
        {
            _join = new(context, contact);
            _nextProbe = context.Now;
        }

        _join.Requested();
        return _join.IsDecided;
    }

    /// <summary>The host that has answered at the address of a join; null for any other address.</summary>
    public GossipPeer? ContactAt(IPEndPoint address) => _join?.Contact.Equals(address) == true ? _join.Peer : null;

    /// <summary>The address at which the contact of a join has answered; null for any other host.</summary>
    public IPEndPoint? AddressOfContact(NodeId peer) => _join?.Peer?.Id == peer ? _join.Contact : null;

    public void Hinted(NodeId from, IPEndPoint source, LinkAck hint)
    {
        if (context.IsOpen && !context.IsOwn(hint.Seen.Address))
        {
            context.Probe(from, source);
        }
    }

    public void Answered(NodeId from, IPEndPoint at, LinkAck ack)
    {
        if (ack.Inbound == Inbound.Open && _sightings.Note(from, at, ack.Seen.Address))
        {
            context.Inbound = Inbound.Translated;
        }

        if (_join is null || !_join.Contact.Equals(at))
        {
            return;
        }

        if (_join.Peer is not null)
        {
            _join.AnsweredAgain();
            return;
        }

        _join.AnsweredFirst(from, ack);
        if (_join.WantsDialBack)
        {
            _nextProbe = context.Now;
        }
    }

    public void DialledBack()
    {
        _join?.DialledBack();
        if (MayBeOpen())
        {
            context.Inbound = Inbound.Open;
        }
    }

    /// <summary>Whether the probe that is about to go to a relay should ask it to connect back.</summary>
    public bool TakeDialBack()
    {
        if (context.Now < _nextDialBack || !MayBeOpen())
        {
            return false;
        }

        _nextDialBack = context.Now + s_dialBackInterval;
        return true;
    }

    public void ForgetSightings() => _sightings.Clear();

    public void Advance()
    {
        _join?.Advance();
        if (context.Now < _nextProbe)
        {
            return;
        }

        _nextProbe = context.Now + s_probeInterval;
        if (_join is { NeedsProbes: true })
        {
            context.Probe(peer: default, _join.Contact, keepsOpen: !context.IsOpen, _join.WantsDialBack);
        }

        foreach (AddressSightings.Sighting sighting in _sightings.Unconfirmed)
        {
            context.Probe(sighting.By, sighting.At);
        }
    }

    /// <summary>Forgets what hosts saw that are no longer open members.</summary>
    public void FollowMembers() => _sightings.KeepOnly(id => id == _join?.Peer?.Id || IsOpenMember(id));

    private bool IsOpenMember(NodeId id) =>
        context.Members.GetValueOrDefault(id) is { IsOutboundOnly: false, Status: not MemberStatus.Left };

    private bool MayBeOpen()
    {
        IEnumerable<Member> open = context.Peers.Where(peer => !peer.IsOutboundOnly);
        if (_sightings.LatestForeign is not null || !open.All(peer => context.IsOwnFamily(peer.Address)))
        {
            return false;
        }

        // The one member that sees a foreign address may be down, so all must have answered since this start.
        return context.Inbound == Inbound.Filtered || open.All(peer => _sightings.Has(peer.Id));
    }
}
