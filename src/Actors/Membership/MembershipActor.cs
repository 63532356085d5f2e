using MeshNet.Actors.Gossip;
using MeshNet.Actors.Health;
using MeshNet.Actors.Transport;
using MeshNet.Protocol;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Random;

namespace MeshNet.Actors.Membership;

/// <summary>
/// Runs <see cref="Swim"/>: feeds it messages and the time, and executes its effects. Publishes each <see cref="MembershipView"/>, each <see cref="MembershipEvent"/> and
/// the peers to persist on the event stream, so it never blocks on the disk after its start.
/// </summary>
public sealed class MembershipActor : TransportReceiver, IWithTimers, IAnswersProbes
{
    private const string WakeUpKey = "wake-up";

    private readonly IActorRef _transport;
    private readonly PeerRows _peers = new();
    private readonly MtuProbes _mtuProbes = new();
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ProblemReporter _problems = new(Context.System);
    private readonly Swim _swim;
    private readonly List<IActorRef> _joining = [];
    private readonly List<IActorRef> _leaving = [];
    private TimeSpan? _armedFor;

    public MembershipActor(
        SwimOptions options, SwimIdentity identity, IDurableStore store, IActorRef transport, IRandomSource random)
    {
        _transport = transport;
        _swim = new Swim(
            options,
            identity with { CloneReason = QuarantineRows.CloneReason(store.Read) },
            PeerRows.Read(store, damage => _log.Warning("a stored peer cannot be read and is skipped: {0}", damage)),
            random);

        Receive<Received>(received =>
        {
            _mtuProbes.Receive(received.From, received.Message);
            Execute(_swim.Receive(Now, received.From, received.StartNonce, received.Source, received.Message, received.Waited(Now)));
        });
        Receive<ProbePathMtu>(wanted =>
        {
            Probe probe = _swim.NewProbe(wanted.Target.Id);
            _mtuProbes.Sent(probe.Sequence, wanted);
            _transport.Tell(new SendPadded(wanted.Target.Address, probe, wanted.PacketBytes));
        });
        Receive<WakeUp>(_ =>
        {
            _armedFor = null;
            Execute(_swim.Advance(Now));
        });
        Receive<RejectReceived>(reject => Execute(_swim.Rejected(Now, reject.Source)));
        Receive<ContactReached>(reached => Execute(_swim.Reached(Now, reached.Contact)));
        Receive<JoinCluster>(join =>
        {
            _joining.Add(Sender);
            Execute(_swim.Join(Now, join.Contact));
        });
        Receive<TryAddress>(wanted => Execute(_swim.Try(Now, wanted.Address)));
        Receive<LeaveCluster>(_ =>
        {
            _leaving.Add(Sender);
            Execute(_swim.Leave(Now));
        });
        Receive<ForgetMember>(forget => Execute(_swim.Forget(Now, forget.Id)));
        Receive<DismissMember>(dismiss => Execute(_swim.Dismiss(Now, dismiss.Id)));
        Receive<AnnounceQuarantine>(_ => Execute(_swim.AnnounceQuarantine(Now)));
        Receive<ChangeAddress>(change => Execute(_swim.Readdress(Now, change.Address)));
        Receive<ChangeReach>(change => Execute(_swim.ChangeReach(Now, change.Reach)));
        Receive<GetRoundTrips>(_ => Sender.Tell(_swim.RoundTrips));
        Receive<MoveAdmin>(move => Execute(_swim.MoveAdmin(Now, move.Place)));
        Receive<GetMembershipView>(_ => Sender.Tell(_swim.View));
        Receive<GetMembershipStatus>(_ => Sender.Tell(_swim.Status));
        Receive<RecallPeers>(_ => Sender.Tell(_peers.All));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart()
    {
        _transport.Tell(new Register(WireType.Probe, WireType.JoinRefusal, Self));
        Execute(_swim.Start(Now));
    }

    protected override void PostStop() => _problems.Clear();

    private void Execute(IReadOnlyList<SwimEffect> effects)
    {
        List<StoreWrite> rows = [];
        foreach (SwimEffect effect in effects)
        {
            switch (effect)
            {
                case SwimEffect.Send send:
                    _transport.Tell(new SendToAddress(send.To, send.Message) { Peer = send.Peer });
                    break;
                case SwimEffect.Remember remember:
                    _peers.Add(remember.Row);
                    rows.Add(remember.Row);
                    break;
                case SwimEffect.Vouch vouch:
                    _transport.Tell(vouch);
                    break;
                case SwimEffect.Raise raise:
                    Announce(raise.Event);
                    break;
                case SwimEffect.ViewChanged changed:
                    _problems.Report(changed.View.Problems
                        .Concat(MemberProblems.OfSilent(changed.View))
                        .Concat(MemberProblems.OfIndirect(changed.View))
                        .Concat(MemberProblems.OfQuarantined(changed.View)));
                    Context.System.EventStream.Publish(changed.View);
                    break;
                default:
                    throw new InvalidOperationException($"{effect} is not known to the membership actor");
            }
        }

        if (rows.Count > 0)
        {
            Context.System.EventStream.Publish(new RememberPeers(rows));
        }

        Arm();
    }

    private void Announce(MembershipEvent happened)
    {
        if (happened.IsWarning)
        {
            _log.Warning("{0}", happened);
        }
        else if (happened is MembershipEvent.Suspected)
        {
            // Most suspicions are refuted within a second.
            _log.Debug("{0}", happened);
        }
        else
        {
            _log.Info("{0}", happened);
        }

        Context.System.EventStream.Publish(happened);
        if (happened is MembershipEvent.JoinSucceeded or MembershipEvent.JoinFailed)
        {
            Answer(_joining, happened);
        }
        else if (happened is MembershipEvent.LeaveAnnounced)
        {
            Answer(_leaving, happened);
        }
    }

    private static void Answer(List<IActorRef> waiting, MembershipEvent happened)
    {
        foreach (IActorRef one in waiting)
        {
            one.Tell(happened);
        }

        waiting.Clear();
    }

    /// <summary>Also moves the timer later, or each probe's timeout would wake this actor after its ack.</summary>
    private void Arm()
    {
        TimeSpan due = _swim.NextWakeUp;
        if (_armedFor == due || _armedFor <= Now)
        {
            return;
        }

        _armedFor = due;
        TimeSpan delay = due - Now;
        if (delay > TimeSpan.Zero)
        {
            Timers.StartSingleTimer(WakeUpKey, new WakeUp(), delay);
        }
        else
        {
            // A timer would wait for the scheduler's next tick, and delay a due broadcast at every hop.
            Self.Tell(new WakeUp());
        }
    }

    private sealed record WakeUp;
}
