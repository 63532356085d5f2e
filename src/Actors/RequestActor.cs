namespace MeshNet.Actors;

/// <summary>
/// An actor for one errand: it asks others one after the other, each answer leads to the next question, and after the last it stops.
/// A refusal, a failure or an answer that does not come in time ends the errand too. Each request has a reply address of its own, so a
/// reply that comes after its timeout is never taken for the next one.
/// </summary>
/// <param name="patience">For each single answer.</param>
public abstract class RequestActor(TimeSpan patience) : ReceiveActor, IWithTimers
{
    private const string TimeoutTimer = "patience";

    private int _requests;

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Where to send what the next <see cref="Await"/> waits for.</summary>
    protected IActorRef NextReply => new ReplyAddress((IInternalActorRef)Self, _requests + 1);

    protected override void PreStart() => Begin();

    /// <summary>A defect is a failure like any other: whoever waits is told, and nothing is begun a second time.</summary>
    protected override void PreRestart(Exception reason, object? message)
    {
        Fail($"an internal error, see the log: {reason.Message}");
        base.PreRestart(reason, message);
    }

    protected override void PostRestart(Exception reason) => Finish();

    /// <summary>The first step.</summary>
    protected abstract void Begin();

    /// <summary>The errand cannot be carried out. Whoever overrides this tells someone and stops the actor.</summary>
    /// <param name="reason">A sentence for people.</param>
    protected abstract void Fail(string reason);

    /// <param name="otherwise">What to do about a refusal instead of failing.</param>
    protected void Ask<T>(IActorRef target, object question, Action<T> then, Action<string>? otherwise = null)
    {
        target.Tell(question, NextReply);
        Await(target.Path.Name, then, otherwise);
    }

    /// <summary>Waits for what was begun already, usually a task that is piped to <see cref="NextReply"/>.</summary>
    /// <param name="whom">Who is to answer, for the sentence that says that nobody did.</param>
    /// <param name="timeout">In place of the errand's own.</param>
    protected void Await<T>(string whom, Action<T> then, Action<string>? otherwise = null, TimeSpan? timeout = null)
    {
        TimeSpan limit = timeout ?? patience;
        Action<string> fail = otherwise ?? Fail;
        _requests++;
        Timers.StartSingleTimer(TimeoutTimer, new TimedOut(), limit);
        Become(() =>
        {
            Receive(then);
            Receive<Refused>(refused => fail(refused.Reason));
            Receive<Status.Failure>(failure => fail(failure.Cause.Message));
            Receive<TimedOut>(_ => fail($"no answer from {whom} within {limit.TotalSeconds:0.#} s: see 'meshnet status' and the daemon's log"));
        });
    }

    protected void Finish() => Context.Stop(Self);

    protected override bool AroundReceive(Receive receive, object message) =>
        message is not Reply reply ? base.AroundReceive(receive, message)
        : reply.Request == _requests && base.AroundReceive(receive, reply.Message);

    private sealed record TimedOut;

    private sealed record Reply(int Request, object Message);

    /// <summary>Passes what it is told on to the errand, with the number of the request.</summary>
    private sealed class ReplyAddress(IInternalActorRef requestActor, int request) : MinimalActorRef
    {
        public override ActorPath Path => requestActor.Path;

        public override IActorRefProvider Provider => requestActor.Provider;

        protected override void TellInternal(object message, IActorRef sender) => requestActor.Tell(new Reply(request, message), sender);
    }
}
