namespace MeshNet.Protocol.Paths;

/// <summary>
/// Probes the addresses of the peers that have a choice of paths. For a host that is not open these are all: it looks for its LAN, and keeps a NAT mapping to two relays.
/// An open host probes only other open hosts, and only if there is more than one way to them.
/// </summary>
/// <param name="relay">Sends a probe through a relay.</param>
internal sealed class LinkProbes(LinkContext context, InboundCheck inbound, Action<Member, LinkProbe> relay)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Peers per interval whose link is in order. With more of them, each is probed less often.</summary>
    private const int RoutineMax = 8;

    /// <summary>Peers per interval that are new, due for a scan, or have missed a probe.</summary>
    private const int UrgentMax = 32;

    /// <summary>A link that has missed more is left to the scans.</summary>
    private const int RetriesMax = 8;

    /// <summary>The <see cref="PeerState.Link"/> of all peers that have one, by id.</summary>
    private LinkChoice[] _choices = [];
    private TimeSpan _nextAt;

    /// <summary>The members that forward this host's gossip.</summary>
    public ImmutableArray<NodeId> Relays { get; private set; } = [];

    public TimeSpan? NextDue => _choices.Length == 0 ? null : _nextAt;

    /// <inheritdoc cref="PathsRecord.Links"/>
    public ImmutableSortedDictionary<NodeId, PeerLink> Links =>
        _choices.Where(choice => choice.Current is { } link
                && (!link.Remote.Equals(choice.Member.Address) || (!context.IsOpen && (link.IsPlain || choice.Member.IsOutboundOnly))))
            .Select(choice => KeyValuePair.Create(choice.Member.Id, choice.Current!))
            .ToImmutableSortedDictionary();

    private SortedDictionary<NodeId, PeerState> Peers => context.Probes.Peers;

    /// <summary>The address at which a peer can be sent to without a relay; null if it has none that is being kept open.</summary>
    public IPEndPoint? HopTo(NodeId peer) => ChoiceOf(peer) is { IsUsable: true } choice && IsKept(choice) ? choice.Current!.Remote : null;

    /// <summary>Takes up the links of the former start, so that a restart moves no traffic (I3).</summary>
    public void Adopt(ImmutableSortedDictionary<NodeId, PeerLink> links)
    {
        foreach ((NodeId peer, PeerLink link) in links.Where(link => !link.Value.IsPlain || context.IsOwn(link.Value.Local)))
        {
            context.Probes.StateOf(peer).KnownLink ??= link;
            if (ChoiceOf(peer) is { } choice && (choice.Current is null || !choice.Current.Remote.Equals(link.Remote)))
            {
                choice.Adopt(link);
            }
        }
    }

    public void DialledBy(Member member)
    {
        if (KnownLinkOf(member.Id)?.Remote.Equals(member.Address) != true && context.IsOpen)
        {
            context.Probes.StateOf(member.Id).KnownLink = new(context.Self.Address.Address, member.Address, IsPlain: true);
        }
    }

    /// <summary>This host has another address, perhaps in another site.</summary>
    public void Moved()
    {
        foreach (PeerState peer in Peers.Values)
        {
            (peer.Link, peer.KnownLink) = (null, peer.KnownLink is { IsPlain: false } known ? known : null);
        }

        _choices = [];
    }

    /// <summary>Call it after every change of the members, the records, this host's addresses or its <see cref="Inbound"/>.</summary>
    public void Follow()
    {
        List<LinkChoice> choices = [];
        foreach (Member member in context.Peers.Where(peer => !context.IsOpen || (!peer.IsOutboundOnly && MayHaveChoice(peer))))
        {
            ImmutableArray<IPEndPoint> candidates = CandidatesOf(member);
            if (candidates.Length < (context.IsOpen ? 2 : 1))
            {
                continue;
            }

            LinkChoice choice = ChoiceOf(member.Id) ?? Add(member);
            choices.Add(choice);
            if (member.StartNonce != choice.Member.StartNonce || (member.Status, choice.Member.Status) is (MemberStatus.Alive, MemberStatus.Dead))
            {
                choice.Rescan();
            }

            choice.Member = member;
            choice.SetCandidates(candidates);
        }

        foreach (LinkChoice ended in _choices.Except(choices))
        {
            Peers[ended.Member.Id].Link = null;
        }

        _choices = [.. choices];
        ChooseRelays();
    }

    public void Forget(NodeId peer) => Peers.GetValueOrDefault(peer)?.KnownLink = null;

    public void Answered(NodeId from, SentProbe sent, LinkAck ack)
    {
        if (ChoiceOf(from) is not { } choice || !ack.Own.Equals(choice.Member.Address))
        {
            return;
        }

        ProbeTarget link = sent.Probe.Target;
        if (link.Path == ProbePath.RelayedLink)
        {
            choice.AnsweredThroughRelay();
            if (choice.Current is null)
            {
                Forget(from);
            }

            return;
        }

        choice.Answered(context.Now, new(ack.Seen.Address, link.Endpoint, IsPlain(choice.Member, link.To, ack)), context.Now - sent.SentAt);
        ChooseRelays();
    }

    public void Advance()
    {
        if (context.Now >= _nextAt)
        {
            _nextAt = context.Now + Interval;
            LinkChoice[] waiting = [.. _choices.OrderBy(choice => choice.ProbedAt)];
            LinkChoice[] due =
            [
                .. Relays.Select(id => ChoiceOf(id)!)
                    .Union(waiting.Where(IsUrgent).OrderBy(choice => choice.Member.IsOutboundOnly).Take(UrgentMax))
                    .Union(waiting.Where(choice => choice.IsUsable && IsKept(choice)).Take(RoutineMax)),
            ];
            Array.ForEach(due, Probe);
            ChooseRelays();
        }
    }

    private LinkChoice? ChoiceOf(NodeId peer) => _choices.Length == 0 ? null : Peers.GetValueOrDefault(peer)?.Link;

    private PeerLink? KnownLinkOf(NodeId peer) => Peers.GetValueOrDefault(peer)?.KnownLink;

    private LinkChoice Add(Member member)
    {
        LinkChoice choice = context.Probes.StateOf(member.Id).Link = new(member);
        if (KnownLinkOf(member.Id) is { } known && (context.Inbound != Inbound.Filtered || !known.IsPlain || context.Underlay.IsOnLink(known.Remote.Address)))
        {
            choice.Adopt(known);
        }
        else if (context.IsOpen)
        {
            choice.Adopt(new(context.Self.Address.Address, member.Address, IsPlain: true));
        }

        // Without a relay nobody reaches this host, so it does not wait for the next interval.
        _nextAt = Relays.IsEmpty && !context.IsOpen && !member.IsOutboundOnly ? context.Now : _nextAt;
        return choice;
    }

    /// <summary>A public address, seen from a private one, may be a forwarded port of this host's own router, which need not loop it back.</summary>
    private bool MayHaveChoice(Member peer) =>
        !context.Underlay.Published.IsEmpty || (LocalUnderlay.IsPrivate(context.Self.Address.Address) && !LocalUnderlay.IsPrivate(peer.Address.Address));

    private bool IsKept(LinkChoice choice) => context.IsOpen || choice.Current?.IsPlain == true || Relays.Contains(choice.Member.Id);

    private bool IsUrgent(LinkChoice choice) =>
        context.Now >= choice.NextScan || (choice is { Current: not null, Probes.Misses: > 0 and <= RetriesMax } && IsKept(choice))
        || (Relays.IsEmpty && !context.IsOpen && !choice.Member.IsOutboundOnly);

    private void Probe(LinkChoice choice)
    {
        NodeId id = choice.Member.Id;
        if (Relays.IsEmpty && !context.IsOpen && !choice.Member.IsOutboundOnly)
        {
            choice.Rescan();
        }

        // A neighbour on the LAN can connect back through no firewall but this host's own, so it is asked only if there are no others.
        bool wantsDialBack = Relays.Contains(id)
            && (choice.Current?.IsPlain == false || _choices.All(other => other.Member.IsOutboundOnly || other.Current?.IsPlain == true)) && inbound.TakeDialBack();
        foreach (IPEndPoint address in choice.TakeProbes(context.Now))
        {
            bool isCurrent = address.Equals(choice.Current?.Remote);
            bool keepsOpen = !context.IsOpen && (isCurrent ? IsKept(choice) : Relays.IsEmpty);
            context.Probe(id, address, keepsOpen, wantsDialBack && isCurrent, isCurrent && Relays.Contains(id));
        }

        if (!context.IsOpen && choice is { Current.IsPlain: true, IsUsable: false })
        {
            relay(choice.Member, context.Begin(new(id, ProbePath.RelayedLink, choice.Member.Address.Address)));
        }
    }

    /// <summary>Keeps the relays that work. One on this host's LAN is the last choice, because other sites may not reach it.</summary>
    private void ChooseRelays()
    {
        ImmutableArray<NodeId> former = Relays;
        Relays = context.IsOpen ? [] :
        [
            .. _choices
                .Where(choice => choice.IsUsable && !choice.Member.IsOutboundOnly && (former.Contains(choice.Member.Id) || context.Now - choice.Probes.AnsweredAt < 2 * Interval))
                .OrderBy(choice => (choice.Current!.IsPlain, !former.Contains(choice.Member.Id), choice.Probes.RoundTrip.Smoothed))
                .Take(Reach.RelaysMax).Select(choice => choice.Member.Id).Order(),
        ];
        foreach (LinkChoice choice in Relays.Length < former.Length ? _choices.Where(choice => !choice.Member.IsOutboundOnly) : [])
        {
            choice.Rescan();
        }
    }

    /// <summary>
    /// Those that may be in clear first, because a pair that has one may have no WireGuard. Then private before public,
    /// and the advertised one before its like. A host that is not open has no public address that is worth a try.
    /// </summary>
    private ImmutableArray<IPEndPoint> CandidatesOf(Member member)
    {
        IPAddress advertised = member.Address.Address;
        IEnumerable<IPEndPoint> own = context.OtherAddressesOf(member.Id)
            .Prepend(advertised)
            .Where(address => !member.IsOutboundOnly || LocalUnderlay.IsPrivate(address) || context.Underlay.IsOnLink(address))
            .OrderBy(address => context.Privacy?.Allows(member.Id, address, context.Self.Id) == false)
            .ThenBy(address => !LocalUnderlay.IsPrivate(address))
            .Select(address => new IPEndPoint(address, member.Address.Port));

        // Where it was joined, a member is reached before its other addresses are known, and behind 1:1 NAT even if it does not know its public address.
        IPEndPoint? joined = member.IsOutboundOnly ? null
            : context.IsOpen ? (context.Records.ContainsKey(member.Id) ? null : inbound.AddressOfContact(member.Id))
            : inbound.AddressOfContact(member.Id) ?? (KnownLinkOf(member.Id) is { IsPlain: false } known ? known.Remote : null);
        return
        [
            .. own.Concat(joined is null ? [] : [joined]).Distinct()
                .Where(address => HasUsableFamily(member, address) && !(address.Port == context.Self.Address.Port && context.IsOwn(address.Address))),
        ];
    }

    /// <summary>Two hosts that advertise different families use whichever both have.</summary>
    private bool HasUsableFamily(Member member, IPEndPoint address) =>
        context.IsOwnFamily(address)
        || (!context.IsOpen && !context.IsOwnFamily(member.Address) && context.Underlay.Published.Any(own => own.AddressFamily == address.AddressFamily));

    private bool IsPlain(Member member, IPAddress address, LinkAck ack)
    {
        if (!context.IsOwnFamily(member.Address))
        {
            // A VXLAN device has one family.
            return false;
        }

        bool isAdvertised = address.Equals(member.Address.Address);
        if (!context.IsOwn(ack.Seen.Address) || !(isAdvertised || context.OtherAddressesOf(member.Id).Contains(address)))
        {
            return context.IsOpen && isAdvertised;
        }

        bool isPrivate = LocalUnderlay.IsPrivate(address) && LocalUnderlay.IsPrivate(ack.Seen.Address);
        bool isKnown = KnownLinkOf(member.Id) is { IsPlain: true } known && known.Remote.Address.Equals(address);
        return context.IsOpen ? isAdvertised || isPrivate
            : context.Underlay.IsOnLink(address) || ((isPrivate || isKnown) && context.Inbound != Inbound.Filtered && ack.Inbound != Inbound.Filtered);
    }
}
