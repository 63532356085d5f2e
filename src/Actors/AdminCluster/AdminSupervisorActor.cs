using MeshNet.Actors.MeshNode;
using MeshNet.Protocol.AdminCluster;

namespace MeshNet.Actors.AdminCluster;

/// <summary>
/// Runs <see cref="AdminSupervisor"/>: feeds it the state of membership and Akka.Cluster, and executes its effects. It lives in the local actor system, because the admin
/// system may terminate at any time.
/// </summary>
public sealed class AdminSupervisorActor : CoalescingActor, IWithTimers
{
    private const string WakeUpKey = "wake-up";

    /// <summary>Delay after the admin system fails to start.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    /// <summary>Limit on requests queued while no admin system runs. The rest get no reply.</summary>
    private const int WaitingMax = 256;

    private readonly NodeId _self;
    private readonly AdminSupervisor _supervisor;
    private readonly IActorRef _membership;
    private readonly Func<Task<ActorSystem>> _make;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly List<IActorRef> _waiting = [];
    private Task<ActorSystem>? _making;
    private AdminSystemRun? _life;
    private MembershipView? _view;
    private string? _error;
    private int _restarts;
    private int _expulsions;

    private AdminSupervisorActor(NodeId self, IActorRef membership, Func<Task<ActorSystem>> make)
    {
        _self = self;
        _supervisor = new AdminSupervisor(new AdminSupervisorOptions(), self);
        _membership = membership;
        _make = make;

        ReceiveNewest<MembershipView>(view =>
        {
            _view = view;
            Execute(_supervisor.See(Now, view));
        });
        Receive<MembershipEvent.RemovedByOthers>(_ => Execute(_supervisor.Retire(Now)));
        Receive<AdminMade>(Begin);
        Receive<AdminFailed>(Fail);
        Receive<AdminMembersSeen>(seen => seen.System == _life?.System, seen =>
        {
            _life!.See(seen.Members);
            Execute(_supervisor.See(Now, seen.Members, seen.HasConverged));
        });
        Receive<AdminExpelled>(shut => shut.System == _life?.System, _ =>
        {
            _expulsions++;
            Execute(_supervisor.ShutOut(Now));
        });
        Receive<WakeUp>(_ => Execute(_supervisor.Advance(Now)));
        Receive<Retry>(_ => Make(Task.CompletedTask));
        Receive<RestartAdmin>(_ =>
        {
            Execute(_supervisor.ShutOut(Now));
            Sender.Tell(Akka.Done.Instance);
        });
        Receive<GetAdminSystem>(_ => Answer(Sender));
        Receive<GetAdminStatus>(_ => Sender.Tell(Status()));
        Receive<EndAdmin>(_ =>
        {
            Timers.CancelAll();
            EndAsync().PipeTo(Sender, success: () => Akka.Done.Instance);
        });
        Receive<AdminMembersSeen>(_ => { });
        Receive<AdminExpelled>(_ => { });
    }

    /// <param name="membership">Answers <see cref="GetMembershipView"/> and takes <see cref="MoveAdmin"/>.</param>
    /// <param name="make">Creates an admin system. That takes about 100 ms, so it must not run on an actor thread.</param>
    public static Props Props(NodeId self, IActorRef membership, Func<Task<ActorSystem>> make) => BackOffSupervisor.Create(() => new AdminSupervisorActor(self, membership, make));

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MembershipView>(Self);
        Context.System.EventStream.Subscribe<MembershipEvent.RemovedByOthers>(Self);
        _membership.Tell(new GetMembershipView());
        Make(Task.CompletedTask);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        EndUnwatched();
    }

    private void Execute(IReadOnlyList<AdminSupervisorEffect> effects)
    {
        foreach (AdminSupervisorEffect effect in effects)
        {
            _log.Debug("{0}", effect);
            Execute(effect);
        }

        _life?.See(_supervisor.Unreachable, _supervisor.Interval);
        if (_supervisor.NextWakeUp is { } due)
        {
            TimeSpan delay = due - Now;
            Timers.StartSingleTimer(WakeUpKey, new WakeUp(), delay > TimeSpan.Zero ? delay : TimeSpan.Zero);
        }
        else
        {
            Timers.Cancel(WakeUpKey);
        }
    }

    private void Execute(AdminSupervisorEffect effect)
    {
        switch (effect)
        {
            case AdminSupervisorEffect.Found:
                _life?.Join(_self);
                break;
            case AdminSupervisorEffect.Join join:
                _life?.Join(join.Host);
                break;
            case AdminSupervisorEffect.Down down:
                _life?.Down(down.Host);
                break;
            case AdminSupervisorEffect.Restart:
                _restarts++;
                Make(EndAsync());
                break;
            case AdminSupervisorEffect.End:
                EndUnwatched();
                break;
            case AdminSupervisorEffect.Announce announce:
                _membership.Tell(new MoveAdmin(announce.Place));
                break;
            default:
                throw new InvalidOperationException($"{effect} is not known to the admin supervisor");
        }
    }

    /// <param name="former">Termination of the previous admin system.</param>
    private void Make(Task former)
    {
        _making = MakeAsync(former);
        _making.PipeTo(Self, success: system => new AdminMade(system), failure: cause => new AdminFailed(cause));
    }

    private async Task<ActorSystem> MakeAsync(Task former)
    {
        await former;
        return await _make();
    }

    private void Begin(AdminMade made)
    {
        if (_making is not { IsCompletedSuccessfully: true } making || making.Result != made.System)
        {
            // It was stopped while starting.
            return;
        }

        _making = null;
        _error = null;
        _life = new AdminSystemRun(made.System, Self);
        _waiting.ForEach(asker => asker.Tell(made.System));
        _waiting.Clear();
        Execute(_supervisor.Started(Now, _life.Start));
    }

    private void Fail(AdminFailed failed)
    {
        _making = null;
        _error = failed.Cause.Message;
        _log.Error(failed.Cause, "the admin system failed to start, so mesh-wide commands do not work on this host; retrying");
        Timers.StartSingleTimer(nameof(Retry), new Retry(), RetryDelay);
    }

    private void Answer(IActorRef asker)
    {
        if (_life is not null)
        {
            asker.Tell(_life.System);
        }
        else if (_waiting.Count < WaitingMax)
        {
            _waiting.Add(asker);
        }
    }

    private AdminStatus Status() => new(
        _life?.Members ?? [],
        [.. (_view?.Members.Values ?? []).Where(member => member.Status == MemberStatus.Alive && member.Admin != AdminPosition.None).Select(member => member.Id)],
        _restarts,
        _expulsions,
        _error);

    private void EndUnwatched() => EndAsync().ContinueWith(
        failed => _log.Warning("the admin system did not shut down cleanly: {0}", failed.Exception!.InnerException!.Message),
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted,
        TaskScheduler.Default);

    /// <summary>Terminates the running admin system, or a starting one as soon as it is up.</summary>
    private async Task EndAsync()
    {
        AdminSystemRun? life = _life;
        Task<ActorSystem>? making = _making;
        _life = null;
        _making = null;
        if (making is not null)
        {
            ActorSystem made = await making;
            await made.Terminate();
        }
        else if (life is not null)
        {
            await life.EndAsync();
        }
    }

    private sealed record WakeUp;

    private sealed record Retry;
}
