using MeshNet.Actors.Transport.Sealing;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Transport;

/// <summary>
/// Carries messages between hosts, encrypted: small ones by UDP, the rest by TCP, and both in envelopes where a host is behind NAT. It runs <see cref="PathProber"/>, and
/// tells membership and the paths actor what that finds. State that must survive an actor restart is in <see cref="TransportSession"/>.
/// </summary>
public sealed class TransportActor : TransportReceiver, IWithTimers, IAnswersProbes
{
    /// <summary>How often the streams that have ended are looked for.</summary>
    private static readonly TimeSpan ExpiryInterval = TimeSpan.FromSeconds(5);

    private readonly TransportSession _session;
    private readonly IPacketNetwork _network;
    private readonly PacketSender _sender;
    private readonly PacketReceiver _receiver;
    private readonly PathTestDispatcher _tests;
    private readonly ILoggingAdapter _log = Context.GetLogger();

    /// <summary>The join request that waits until it is known whether this host is open.</summary>
    private SendToAddress? _heldJoin;
    private Reach? _told;
    private TimeSpan? _armedFor;

    public TransportActor(TransportSession session, IPacketNetwork network)
    {
        (_session, _network) = (session, network);
        _sender = new(session, network, Context.System.Scheduler, _log);
        _receiver = new(session, network, _sender, Context.System.Scheduler, _log);
        _tests = new(_sender.Prober, session, Context.System.Scheduler);

        Receive<InboundPacket>(_receiver.Open);
        Receive<SendTo>(Send);
        Receive<SendToAddress>(send =>
        {
            Send(send);
            if (send.Message is JoinRequest && Paths.HasContactAnswered)
            {
                Sender.Tell(new ContactReached(send.To));
            }
        });
        Receive<SendPadded>(_sender.Send);
        Receive<WakeUp>(_ => OnWakeUp());
        Receive<UseKeys>(Use);
        Receive<Register>(OnRegister);
        Receive<MembershipView>(Follow);
        Receive<MeshView>(Follow);
        Receive<LocalUnderlay>(Follow);
        Receive<SwimEffect.Vouch>(vouch => Paths.Vouch(vouch.TableHash, vouch.Until));
        Receive<ShareRoot>(root =>
        {
            _session.RootHash = root.Hash;
            Paths.Share(root.Hash);
        });
        Receive<ProbeAnswered>(answer => _sender.Prober.Take(Now, answer));
        ReceiveForProber<ProbeInput>(input => _sender.Prober.Take(Now, input));
        ReceiveForProber<Received>(_tests.Receive);
        ReceiveForProber<PathTest>(test => _tests.Begin(test, Sender));
        ReceiveForProber<ExecuteProbes>(executor =>
        {
            _session.ProbeExecutor = executor.Actor;
            _sender.Prober.ResumeTicks();
        });
        ReceiveForProber<ExecuteTests>(executor =>
        {
            _session.Register(new(WireType.PathAsk, WireType.PathAnswer, Self));
            _tests.Attach(executor);
        });
        Receive<GetPaths>(_ => Sender.Tell(_sender.Prober.Status with { Blocked = [.. _sender.Prober.Blocked] }));
        Receive<GetTransportStatus>(_ => Sender.Tell(Status()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private GossipPaths Paths => _sender.Paths;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MembershipView>(Self);
        Context.System.EventStream.Subscribe<MeshView>(Self);
        _session.Start(_network, Self, Context.System.Scheduler);
        Paths.Share(_session.RootHash);
        if (_session.Addresses.View is { } members)
        {
            Follow(members);
        }

        if (_session.Mesh is { } mesh)
        {
            Follow(mesh);
        }
    }

    protected override void PreRestart(Exception reason, object message)
    {
        _session.ProbeExecutor?.Tell(new ProberStopped());
        _tests.Stop();
        base.PreRestart(reason, message);
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override bool AroundReceive(Receive receive, object message)
    {
        bool isHandled = base.AroundReceive(receive, message);
        if (_receiver.HasPathNews)
        {
            _receiver.HasPathNews = false;
            Announce();
            if (_sender.Prober.TakeOutput() is { } output)
            {
                _session.ProbeExecutor?.Tell(output);
            }

            _tests.Dispatch();
            Arm(_sender.Prober.NextWakeUp);
        }

        if (!_sender.Streams.IsEmpty)
        {
            Arm(Now + (_sender.Streams.IsBusy ? SegmentStreams.Interval : ExpiryInterval));
        }

        return isHandled;
    }

    private void ReceiveForProber<T>(Action<T> handler) => Receive<T>(message =>
    {
        handler(message);
        _receiver.HasPathNews = true;
    });

    private void Follow(MembershipView view)
    {
        _session.Addresses.Update(view);
        Paths.Follow(Now, view);
        _receiver.HasPathNews = true;
    }

    private void Follow(MeshView view)
    {
        _session.Mesh = view;
        _receiver.HasPathNews |= _sender.Prober.Follow(Now, view);
    }

    private void Follow(LocalUnderlay underlay) => _receiver.HasPathNews |= Paths.Follow(Now, _session.Underlay = underlay);

    /// <summary>A membership actor that has restarted does not know this host's relays.</summary>
    private void OnRegister(Register register)
    {
        _session.Register(register);
        if (register.First == WireType.Probe)
        {
            (_told, _receiver.HasPathNews) = (null, true);
        }
    }

    private void Send(SendTo send)
    {
        PacketSealer? sealer = send.Under is { } key ? _session.Keys.SealerOf(key) : _session.Keys.Sealer;
        if (!_session.Addresses.TryFind(send.To, out IPEndPoint address) || sealer is null)
        {
            _session.Counters.WithoutAddress++;
        }
        else if (send.Message is Withdrawal)
        {
            // It goes under a retired key, under which no envelope is accepted, and to a host that this one has reached without one.
            _sender.Send(address, send.Message, sealer);
        }
        else
        {
            GossipPeer peer = new(send.To, address);
            _sender.Send(peer, send.Message, sealer);
            OfferKeyToHop(send, peer, sealer);
        }
    }

    /// <summary>
    /// A hop that has retired a key answers an envelope under it with its own newest key, and does not open it. If this
    /// host's key is the higher one, only an announcement without an envelope reunites the two.
    /// </summary>
    private void OfferKeyToHop(SendTo send, GossipPeer peer, PacketSealer sealer)
    {
        bool isUnderRetiredKey = send is { Message: KeyNews, Under: { } key } && _session.Keys.IsRetired(key);
        if (isUnderRetiredKey && Paths.HopTo(Now, peer) is { } hop)
        {
            _sender.Send(hop, send.Message, sealer);
        }
    }

    private void Send(SendToAddress send)
    {
        if (send is { Message: Probe, Peer: null })
        {
            _receiver.Called = send.To;
        }

        if (send.Message is JoinRequest && !Paths.MayJoin(Now, send.To))
        {
            (_heldJoin, _receiver.HasPathNews) = (send, true);
        }
        else if (send.Message is JoinRequest request && !Paths.HasContactAnswered)
        {
            _sender.Send(send.To, request with { IsUnchecked = true }, _session.Keys.Sealer);
        }
        else if (send.Peer is { } peer)
        {
            _sender.Send(new GossipPeer(peer, send.To), send.Message, _session.Keys.Sealer);
        }
        else if (send.Message is not Probe && Paths.ContactAt(send.To) is { } contact)
        {
            // A probe calls whichever host has the address now, which may have replaced the contact.
            _sender.Send(contact, send.To, send.Message, _session.Keys.Sealer);
        }
        else
        {
            _sender.Send(send.To, send.Message, _session.Keys.Sealer);
        }
    }

    private void Use(UseKeys keys)
    {
        _session.Keys.Use(keys.Keys);
        (_session.KeyNews, _session.LockedOut) = (keys.News, keys.LockedOut);
    }

    private void OnWakeUp()
    {
        (_armedFor, _receiver.HasPathNews) = (null, true);
        _sender.Prober.Advance(Now);
        _sender.Streams.Advance(Now);
    }

    private void Announce()
    {
        Reach reach = Paths.Reach;
        if (_heldJoin is { Message: JoinRequest request } held && Paths.IsJoinDecided)
        {
            // With another reach, membership sends a new request at once.
            _heldJoin = null;
            if (reach.Equals(request.Joiner.Member.Reach))
            {
                Send(held);
            }
        }

        if (_session.Addresses.View is { } members && _session.Inbox(WireType.Probe) is { } membership && !reach.Equals(_told))
        {
            Reach? claimed = _told ?? members.Members.GetValueOrDefault(members.Self)?.Reach;
            _told = reach;
            if (claimed is not null && !reach.Equals(claimed))
            {
                Log(claimed, reach, members);
                membership.Receiver.Tell(new ChangeReach(reach));
            }
        }
    }

    private void Log(Reach former, Reach reach, MembershipView members)
    {
        if (former.Inbound != reach.Inbound)
        {
            _log.Info("this host {0}", reach.Inbound switch
            {
                Inbound.Open => "can be reached at its own address",
                Inbound.Translated => "is behind NAT",
                _ => "accepts no inbound connections",
            });
        }

        if (!reach.Relays.IsEmpty)
        {
            _log.Info("gossip reaches this host through {0}", string.Join(" and ", reach.Relays.Select(id => members.Members.GetValueOrDefault(id)?.Name)));
        }
    }

    /// <summary>Only moves the timer earlier: an early wake-up is harmless.</summary>
    private void Arm(TimeSpan? due)
    {
        if (due is not { } at || _armedFor <= at)
        {
            return;
        }

        _armedFor = at;
        TimeSpan delay = at - Now;
        if (delay > TimeSpan.Zero)
        {
            Timers.StartSingleTimer(nameof(WakeUp), new WakeUp(), delay);
        }
        else
        {
            Self.Tell(new WakeUp());
        }
    }

    private TransportStatus Status()
    {
        PacketNetworkStatus sockets = _network.Status;
        return _session.Counters.Snapshot(
            _session.Intake.Dropped,
            sockets with { StreamsFailed = sockets.StreamsFailed + _sender.Streams.Failed, StreamsOverflowed = sockets.StreamsOverflowed + _sender.Streams.Overflowed });
    }

    private sealed record WakeUp;
}

/// <summary>To the transport: send each <see cref="ProbeOutput"/> to this actor, which has just started.</summary>
public sealed record ExecuteProbes(IActorRef Actor);
