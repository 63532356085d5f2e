namespace MeshNet.Actors;

/// <summary>
/// An actor for one operation: it sends a sequence of requests and stops after the last reply, or on a refusal, failure or timeout. Each request has its own reply
/// address, so a late reply is never mistaken for the next one.
/// </summary>
/// <param name="defaultTimeout">The timeout of each request.</param>
public abstract class RequestActor(TimeSpan defaultTimeout) : MatchingActor, IWithTimers
{
    private const string TimeoutTimer = "timeout";

    private int _requests;

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Where to send what the next <see cref="Await"/> waits for.</summary>
    protected IActorRef NextReply => new ReplyAddress((IInternalActorRef)Self, _requests + 1);

    /// <summary>The code of the last refusal; null if there was none.</summary>
    protected RefusalCode? Refusal { get; private set; }

    /// <summary>The last request got no answer in time.</summary>
    protected bool HasTimedOut { get; private set; }

    protected override void PreStart() => Begin();

    /// <summary>Treats a crash as a failure: the caller is notified, and no step is repeated.</summary>
    protected override void PreRestart(Exception reason, object? message)
    {
        Fail($"an internal error, see the log: {reason.Message}");
        base.PreRestart(reason, message);
    }

    protected override void PostRestart(Exception reason) => Finish();

    /// <summary>The first step.</summary>
    protected abstract void Begin();

    /// <summary>Called when the operation fails. An override reports the error and stops the actor.</summary>
    /// <param name="reason">A user-facing message.</param>
    protected abstract void Fail(string reason);

    /// <param name="otherwise">What to do about a refusal instead of failing.</param>
    protected void Ask<T>(IActorRef target, object question, Action<T> then, Action<string>? otherwise = null)
    {
        target.Tell(question, NextReply);
        Await(target.Path.Name, then, otherwise);
    }

    /// <summary>Waits for work already started, usually a task piped to <see cref="NextReply"/>.</summary>
    /// <param name="whom">Names the responder in the timeout message.</param>
    /// <param name="timeout">Overrides the default timeout.</param>
    protected void Await<T>(string whom, Action<T> then, Action<string>? otherwise = null, TimeSpan? timeout = null)
    {
        TimeSpan limit = timeout ?? defaultTimeout;
        Action<string> fail = otherwise ?? Fail;
        _requests++;
        HasTimedOut = false;
        Timers.StartSingleTimer(TimeoutTimer, new TimedOut(), limit);
        Become(() =>
        {
            Receive(then);
            Receive<Refused>(refused =>
            {
                Refusal = refused.Code;
                fail(refused.Reason);
            });
            Receive<Status.Failure>(failure => fail(failure.Cause.Message));
            Receive<TimedOut>(_ =>
            {
                HasTimedOut = true;
                fail($"no answer from {whom} within {limit.TotalSeconds:0.#} s: see 'meshnet status' and the daemon's log");
            });
        });
    }

    /// <summary>Executes steps that are written from top to bottom, and then stops the actor.</summary>
    protected void Run(IEnumerable<Step> steps) => Sequence(steps)(Finish);

    protected static Step Sequence(IEnumerable<Step> steps) => then =>
    {
        IEnumerator<Step> remaining = steps.GetEnumerator();
        Advance();

        void Advance()
        {
            Step next = remaining.MoveNext() ? remaining.Current : _ => then();
            next(Advance);
        }
    };

    /// <summary>A request whose refusal fails the operation.</summary>
    protected Step Ask<T>(IActorRef target, object question, out Answer<T> answer)
    {
        Answer<T> result = answer = new();
        return then => Ask(target, question, result.Succeeding(then));
    }

    /// <summary>A request whose refusal is an answer.</summary>
    protected Step TryAsk<T>(IActorRef target, object question, out Answer<T> answer)
    {
        Answer<T> result = answer = new();
        return then => Ask(target, question, result.Succeeding(then), result.Failing(then));
    }

    /// <summary>Waits for a task, whose failure is an answer.</summary>
    protected Step TryAwait<T>(string whom, Task<T> task, out Answer<T> answer, TimeSpan? timeout = null)
    {
        Answer<T> result = answer = new();
        return then =>
        {
            task.PipeTo(NextReply, success: value => new Completed<T>(value));
            Await<Completed<T>>(whom, done => result.Succeeding(then)(done.Value), result.Failing(then), timeout);
        };
    }

    /// <summary>Fails the operation, so that no further step follows.</summary>
    protected Step Abort(string reason) => _ => Fail(reason);

    protected void Finish() => Context.Stop(Self);

    protected override bool AroundReceive(Receive receive, object message) =>
        message is not Reply reply ? base.AroundReceive(receive, message)
        : reply.Request == _requests && base.AroundReceive(receive, reply.Message);

    /// <summary>One step of an operation. It calls its argument if the next step is to follow.</summary>
    protected delegate void Step(Action then);

    /// <summary>The outcome of a step, from the time that the next one runs.</summary>
    protected sealed class Answer<T>
    {
        public T Value { get; private set; } = default!;

        /// <summary>Null if the step has succeeded.</summary>
        public string? Error { get; private set; }

        public Action<T> Succeeding(Action then) => value =>
        {
            Value = value;
            then();
        };

        public Action<string> Failing(Action then) => reason =>
        {
            Error = reason;
            then();
        };
    }

    private sealed record Completed<T>(T Value);

    private sealed record TimedOut;

    private sealed record Reply(int Request, object Message);

    /// <summary>Forwards messages to the request actor, tagged with the request number.</summary>
    private sealed class ReplyAddress(IInternalActorRef requestActor, int request) : MinimalActorRef
    {
        public override ActorPath Path => requestActor.Path;

        public override IActorRefProvider Provider => requestActor.Provider;

        protected override void TellInternal(object message, IActorRef sender) => requestActor.Tell(new Reply(request, message), sender);
    }
}
