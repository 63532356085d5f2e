namespace MeshNet.Protocol.Membership;

/// <summary>
/// Membership as a state machine: SWIM (Das, Gupta, Motivala 2002) with Lifeguard (Dadgar, Phillips, Currey 2018). Every input takes the
/// monotonic time and returns the effects to carry out, in order. After each input the owner calls <see cref="Advance"/> at
/// <see cref="NextWakeUp"/>, or later, which does no harm.
/// </summary>
public sealed class Swim
{
    /// <summary>Several actors read each view whole, so the time between two views grows with the members.</summary>
    private static readonly TimeSpan ViewIntervalPerMember = TimeSpan.FromMilliseconds(8);
    private static readonly TimeSpan ViewIntervalMax = TimeSpan.FromSeconds(2);

    private readonly SwimContext _context;
    private readonly Broadcaster _broadcaster;
    private readonly Refutation _self;
    private readonly MembershipRules _rules;
    private readonly Heartbeats _heartbeats;
    private readonly Prober _prober;
    private readonly ProbeRelay _relay;
    private readonly LostMembers _lost;
    private readonly TableSync _sync;
    private readonly JoinAttempt _join;
    private readonly IdentityChallenges _challenges;
    private readonly RemovalNotices _removals;
    private readonly CloneCheck _cloneCheck;
    private RememberedPeer? _former;
    private bool _isAnnounced;
    private MembershipView _published;
    private TimeSpan _publishedAt;
    private bool _started;
    private TimeSpan? _leaveUntil;
    private TimeSpan? _leaveAgainAt;

    /// <param name="remembered">What the disk holds from earlier starts.</param>
    /// <param name="random">This node's own; equal seeds and inputs give equal effects.</param>
    public Swim(SwimOptions options, SwimIdentity identity, IEnumerable<RememberedPeer> remembered, IRandomSource random)
    {
        _context = new SwimContext(options, identity, random);
        _broadcaster = new Broadcaster(_context);
        _self = new Refutation(_context, _broadcaster);
        _rules = new MembershipRules(_context, _broadcaster, _self);
        _heartbeats = new Heartbeats(_context);
        _prober = new Prober(_context, _broadcaster, _rules, _heartbeats);
        _relay = new ProbeRelay(_context, _broadcaster);
        _lost = new LostMembers(_context, _broadcaster);
        _sync = new TableSync(_context, _rules);
        _join = new JoinAttempt(_context);
        _challenges = new IdentityChallenges(_context, _rules, _self);
        _removals = new RemovalNotices(_context);
        _cloneCheck = new CloneCheck(_context, _self);
        LoadRemembered(remembered);
        _published = View;
    }

    public MembershipView View => _context.Table.View;

    public TimeSpan NextWakeUp { get; private set; }

    public SwimStatus Status => new(
        _context.Health.Score,
        _context.Table.Reachable.Count,
        _context.Table.Lost.Count,
        _broadcaster.Waiting,
        _broadcaster.Overflowed,
        _prober.Sent,
        _prober.Failed,
        _rules.Suspicions,
        _rules.Refutations);

    public RoundTrips RoundTrips => new(_prober.RoundTrips.All);

    /// <summary>The first input: starts probing and contacts remembered members; at a new address, only after a <see cref="CloneCheck"/>.</summary>
    public IReadOnlyList<SwimEffect> Start(TimeSpan now) => Run(now, () =>
    {
        _cloneCheck.Start(_former?.Address);
        _self.FormerNonce = _former?.StartNonce;
        _published = View;
        _context.ViewChanged();
    });

    /// <summary>No message: does what is due.</summary>
    public IReadOnlyList<SwimEffect> Advance(TimeSpan now) => Run(now, () => { });

    /// <summary>Joins through the member at this address. A JoinSucceeded or JoinFailed event follows.</summary>
    public IReadOnlyList<SwimEffect> Join(TimeSpan now, IPEndPoint contact) => Run(now, () => _join.Begin(contact));

    /// <inheritdoc cref="TryAddress"/>
    public IReadOnlyList<SwimEffect> Try(TimeSpan now, IPEndPoint address) => Run(now, () =>
    {
        if (_cloneCheck.State == IdentityState.Announced)
        {
            _lost.Call(address);
        }
    });

    /// <inheritdoc cref="JoinAttempt.Reached"/>
    public IReadOnlyList<SwimEffect> Reached(TimeSpan now, IPEndPoint contact) => Run(now, () => _join.Reached(contact));

    /// <summary>The source rejected a packet that it could not decrypt.</summary>
    public IReadOnlyList<SwimEffect> Rejected(TimeSpan now, IPEndPoint source) => Run(now, () => _join.Rejected(source));

    /// <summary>Announces that this node is leaving. A LeaveAnnounced event follows after enough repeats.</summary>
    public IReadOnlyList<SwimEffect> Leave(TimeSpan now) => Run(now, () =>
    {
        if (!_context.IsLeaving)
        {
            Member self = _context.Table.Self;
            AnnounceLeave(self with { Incarnation = self.Incarnation.Refute(), Status = MemberStatus.Left });
            _leaveUntil = now + _context.Options.LeaveTime;
            _leaveAgainAt = now + (_context.Options.LeaveTime / 3);
        }

        // An interrupted command may be repeated after the announcement has ended.
        _leaveUntil ??= now;
    });

    /// <summary>Removes a member permanently, as an epoch decided: nothing under its id is accepted again.</summary>
    public IReadOnlyList<SwimEffect> Forget(TimeSpan now, NodeId id) => Run(now, () =>
    {
        if (id == _context.Identity.Id || _context.Table.IsRemoved(id))
        {
            return;
        }

        Member? member = _context.Table.Find(id);
        _context.Table.Remove(id, now);
        _rules.Forget(id);
        _prober.RoundTrips.Forget(id);
        _context.Remember(new RememberedPeer(
            id,
            member?.Name ?? "",
            member?.Address ?? _context.Table.Self.Address,
            member?.Incarnation.Epoch ?? 0,
            member?.StartNonce ?? 0,
            RememberedPeer.Standing.Removed));
        _context.Raise(new MembershipEvent.Forgotten(id));
    });

    /// <inheritdoc cref="DismissMember"/>
    public IReadOnlyList<SwimEffect> Dismiss(TimeSpan now, NodeId id) => Run(now, () => _rules.DeclareLeft(id));

    /// <inheritdoc cref="Messages.AnnounceQuarantine"/>
    public IReadOnlyList<SwimEffect> AnnounceQuarantine(TimeSpan now) =>
        Run(now, _cloneCheck.State == IdentityState.Announced ? _self.AnnounceQuarantine : _cloneCheck.NoteOld);

    /// <summary>A probe for the caller to send, outside of failure detection: no ack is expected here.</summary>
    public Probe NewProbe(NodeId target) => new(_context.NextSequence(), target, _context.Table.Hash, Introduces: false, []);

    /// <summary>This node's own underlay address has changed.</summary>
    public IReadOnlyList<SwimEffect> Readdress(TimeSpan now, IPEndPoint address) => Run(now, () =>
    {
        Member self = _context.Table.Self;
        if (!self.Address.Equals(address))
        {
            _self.Announce(self with { Incarnation = self.Incarnation.Refute(), Address = address });
            RememberSelf();
        }
    });

    /// <summary>Announces that this node is behind NAT, or no longer, or has other relays.</summary>
    public IReadOnlyList<SwimEffect> ChangeReach(TimeSpan now, Reach reach) => Run(now, () =>
    {
        Member self = _context.Table.Self;
        if (!reach.Equals(self.Reach))
        {
            _self.Announce(self with { Incarnation = self.Incarnation.Refute(), Reach = reach });
            RememberSelf();
            _join.Repeat();
        }
    });

    /// <summary>Announces that this node's admin system restarted or changed partition.</summary>
    public IReadOnlyList<SwimEffect> MoveAdmin(TimeSpan now, AdminPosition place) => Run(now, () =>
    {
        Member self = _context.Table.Self;
        if (self.Admin != place)
        {
            _self.Announce(self with { Incarnation = self.Incarnation.Refute(), Admin = place });
        }
    });

    /// <param name="startNonce">From the packet's authenticated header, like <paramref name="from"/>.</param>
    /// <param name="waited">How long ago the packet arrived.</param>
    public IReadOnlyList<SwimEffect> Receive(TimeSpan now, NodeId from, ulong startNonce, IPEndPoint source, IWireMessage message, TimeSpan waited = default)
    {
        _context.Lag.Observe(now, _context.IgnoresOverload ? TimeSpan.Zero : waited, _context.Table.Count);
        return Run(now, () => Handle(from, startNonce, source, waited >= Lag.Stale && !_context.IgnoresOverload ? WithoutStale(message) : message));
    }

    /// <summary>An old request for an indirect probe has been given up, and an old suspicion has been refuted or is about to be followed by a death.</summary>
    private IWireMessage WithoutStale(IWireMessage message) => message switch
    {
        Probe probe => probe with { Claims = WithoutSuspicions(probe.Claims) },
        ProbeAck ack => ack with { Claims = WithoutSuspicions(ack.Claims) },
        ProbeRequest request => new MemberNews(WithoutSuspicions(request.Claims)),
        MemberNews news => new MemberNews(WithoutSuspicions(news.Claims)),
        _ => message,
    };

    private List<MemberClaim> WithoutSuspicions(IReadOnlyList<MemberClaim> claims) =>
        [.. claims.Where(claim => claim.Member.Status != MemberStatus.Suspect || claim.Member.Id == _context.Identity.Id)];

    private void Handle(NodeId from, ulong startNonce, IPEndPoint source, IWireMessage message)
    {
        if (_cloneCheck.State != IdentityState.Announced)
        {
            _cloneCheck.Receive(from, source, message);
            return;
        }

        if (_context.Table.IsRemoved(from))
        {
            if (message is JoinAccept accept && _join.IsWaiting)
            {
                // The contact's removal reached us before its answer. It does not know of it yet, but its member list is valid.
                Enter(accept, from);
            }

            _removals.Answer(from, source);
            return;
        }

        _challenges.Notice(from, startNonce, source);
        Dispatch(from, startNonce, source, message);
    }

    private void Dispatch(NodeId from, ulong startNonce, IPEndPoint source, IWireMessage message)
    {
        switch (message)
        {
            case Probe probe:
                Answer(probe, from, startNonce, source);
                break;
            case ProbeAck ack:
                ApplyClaims(ack.Claims, from);
                _prober.Answered(from, ack.Sequence);
                _relay.Answered(from, ack.Sequence);
                _challenges.Answered(from, startNonce, source, ack.Sequence);
                break;
            case IHeartbeat when _context.Table.Find(from) is { } held && held.StartNonce != startNonce:
                // Two machines with one id and one private address share one way back: that of the last heartbeat.
                _context.Send(from, source, new MemberNews([.. _broadcaster.BuddyClaim(from, startNonce)]));
                break;
            case IHeartbeat heartbeat:
                _heartbeats.Hear(from);
                _sync.Compare(from, source, heartbeat.TableHash);
                break;
            case ProbeNack nack:
                _prober.Nacked(from, nack.Sequence);
                break;
            case ProbeRequest request:
                ApplyClaims(request.Claims, from);
                _relay.Ask(from, source, request);
                break;
            case MemberNews news:
                ApplyClaims(news.Claims, from);
                break;
            case MemberSync sync:
                _sync.Receive(from, source, sync);
                break;
            case JoinRequest request when request.Joiner.Member.Id == from:
                _context.Send(from, source, Admit(request.Joiner));
                break;
            case JoinRefusal refusal:
                _join.Refused(refusal);
                break;
            case JoinAccept accept:
                Enter(accept, from);
                break;
            case IdentityConflict proof:
                _challenges.Receive(proof);
                _self.Hear(proof);
                break;
            case RemovalNotice notice when notice.Removed == _context.Identity.Id:
                _join.Removed(from);
                _context.Raise(new MembershipEvent.RemovedByOthers(from));
                break;
            default:
                break;
        }
    }

    private void Answer(Probe probe, NodeId from, ulong startNonce, IPEndPoint source)
    {
        if (probe.Target == default && _join.IsOutside)
        {
            _join.Called(source);
            return;
        }

        ApplyClaims(probe.Claims, from);
        MemberClaim[] own = [new MemberClaim(_context.Table.Self)];
        if (probe.Target != _context.Identity.Id)
        {
            // The probe is for this address's former holder: announce who is here now, but do not ack.
            _context.Send(from, source, new MemberNews(own));
            return;
        }

        IEnumerable<MemberClaim> first = _broadcaster.BuddyClaim(from, startNonce);
        List<MemberClaim> claims = _broadcaster.Piggyback(probe.Introduces ? own.Concat(first) : first);
        _context.Send(from, source, new ProbeAck(probe.Sequence, claims));
        _sync.Compare(from, source, probe.TableHash);
    }

    private IWireMessage Admit(MemberClaim joiner)
    {
        if (_join.IsOutside)
        {
            return new JoinRefusal("is not in the mesh, but trying to join it too: join through a host whose 'meshnet status' says ready");
        }

        _rules.Apply(joiner, ClaimChannel.Made, joiner.Member.Id);
        return _context.Table.TryGet(joiner.Member.Id, out _)
            ? new JoinAccept(_sync.AllClaims())
            : new JoinRefusal($"knows {_context.Options.MembersMax} hosts, which is the limit: remove those that are gone with 'meshnet node rm', then join again");
    }

    private void AnnounceLeave(Member self)
    {
        _self.Announce(self);
        if (_join.Asked is { } contact && !_context.Table.KnowsOthers)
        {
            _context.Send(peer: null, contact, new MemberNews([new MemberClaim(self)]));
        }
    }

    /// <summary>Stores our address, nonce and reach, by which the next start detects a move or a copy.</summary>
    private void RememberSelf()
    {
        RememberedPeer self = RememberedPeer.Of(_context.Table.Self);
        if (_isAnnounced && self != _former)
        {
            _context.Remember(_former = self);
        }
    }

    private void ApplyClaims(IReadOnlyList<MemberClaim> claims, NodeId from) => _rules.Apply(claims, ClaimChannel.News, from);

    private void Enter(JoinAccept accept, NodeId from)
    {
        _rules.Apply(accept.Members, ClaimChannel.Welcome, from);
        _join.Answered();
    }

    /// <summary>Runs every input, and applies it before checking any timeout.</summary>
    private IReadOnlyList<SwimEffect> Run(TimeSpan now, Action input)
    {
        _context.Now = now;
        _context.Lag.Advance(now);
        if (_started && _context.Options.ForgivesOwnStalls && now - NextWakeUp >= _context.Options.ProbeInterval)
        {
            RecoverFromStall(now - NextWakeUp);
        }

        _started = true;
        input();
        _cloneCheck.Advance();
        if (_cloneCheck.State != IdentityState.Announced)
        {
            AdvanceLeave();
            PublishView();
            NextWakeUp = _cloneCheck.NextDue;
            return _context.TakeEffects();
        }

        if (!_isAnnounced)
        {
            _isAnnounced = true;
            RememberSelf();
            _prober.Start();
            _lost.Start();
        }

        _context.Problems.Advance();
        _rules.Advance();
        _prober.Advance();
        _relay.Advance();
        _lost.Advance();
        _join.Advance();
        _challenges.NoticeDouble();
        _challenges.NoticeAddresses();
        _challenges.Advance();
        AdvanceLeave();
        _prober.ProbeFreshSuspects();
        _prober.FollowHeartbeats();
        PublishView();
        _broadcaster.Flush();
        NextWakeUp = Earliest();
        return _context.TakeEffects();
    }

    private void PublishView()
    {
        if (ViewDue() <= _context.Now)
        {
            (_published, _publishedAt) = (View, _context.Now);
            _context.ViewChanged();
        }
    }

    /// <summary>Changes of members may wait to share a view. The other fields stop allocations and traffic (R9, R22), and never wait.</summary>
    private TimeSpan? ViewDue()
    {
        if (_context.Table.IsCurrent(_published))
        {
            return null;
        }

        TimeSpan interval = (ViewIntervalPerMember * _published.Members.Count) + _context.Lag.Grace;
        MembershipView latest = _context.Table.Annotations;
        bool onlyMembersDiffer = ReferenceEquals(_published, latest) || _published with { Members = latest.Members } == latest;
        bool mayWait = _context.Table.Count > SmallMesh.MembersMax && !_context.IgnoresOverload && onlyMembersDiffer;
        return mayWait ? _publishedAt + (interval < ViewIntervalMax ? interval : ViewIntervalMax) : _context.Now;
    }

    private void AdvanceLeave()
    {
        if (_leaveAgainAt <= _context.Now)
        {
            AnnounceLeave(_context.Table.Self);
            _leaveAgainAt = null;
        }

        if (_leaveUntil <= _context.Now)
        {
            _leaveUntil = null;
            _context.Raise(new MembershipEvent.LeaveAnnounced());
        }
    }

    /// <summary>The process or machine was paused: missed acks must not count against any member.</summary>
    private void RecoverFromStall(TimeSpan late)
    {
        _prober.Abandon();
        _rules.Postpone(late);
        _context.Health.Worsen(1);
    }

    private TimeSpan Earliest()
    {
        TimeSpan due = _prober.NextDue < _lost.NextDue ? _prober.NextDue : _lost.NextDue;
        ReadOnlySpan<TimeSpan?> others =
        [
            _rules.NextDue, _relay.NextDue, _broadcaster.NextDue, _join.NextDue, _challenges.NextDue,
            _heartbeats.NextDue, _leaveAgainAt, _leaveUntil, ViewDue(),
        ];
        foreach (TimeSpan? other in others)
        {
            due = other < due ? other.Value : due;
        }

        return due;
    }

    private void LoadRemembered(IEnumerable<RememberedPeer> remembered)
    {
        foreach (RememberedPeer peer in remembered)
        {
            if (peer.State == RememberedPeer.Standing.Removed)
            {
                _context.Table.Remove(peer.Id, TimeSpan.Zero);
            }
            else if (peer.Id == _context.Identity.Id)
            {
                _former = peer;
                _context.Table.Put(_context.Table.Self with { Reach = new(peer.Inbound, []) }, remembered: false, TimeSpan.Zero);
            }
            else
            {
                _context.Table.Put(Interning.Of(peer.ToMember()), remembered: peer.State == RememberedPeer.Standing.Member, TimeSpan.Zero);
            }
        }
    }
}

/// <summary>Figures for <c>meshnet status</c> and the metrics. Counters only rise.</summary>
/// <param name="LocalHealth">0 is healthy; timeouts are stretched by 1 + this.</param>
/// <param name="Suspicions">How often a member came under suspicion, by any node.</param>
/// <param name="Refutations">How often a suspect turned out to be alive.</param>
public sealed record SwimStatus(
    int LocalHealth, int Reachable, int Lost, int NewsWaiting, long NewsOverflowed, long ProbesSent, long ProbesFailed, long Suspicions, long Refutations);
