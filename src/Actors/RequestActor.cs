using MeshNet.Protocol.Containers;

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
            Receive<TimedOut>(_ => fail($"no answer from {whom} within {limit.TotalSeconds:0.#} s: see 'meshnet status' and the daemon's log"));
        });
    }

    /// <summary>Continues once every one of the <see cref="MeshActors.JoinHooks"/> has agreed.</summary>
    protected void AskJoinHooks(MeshActors mesh, Func<MeshView, ContainerJoining> question, Action then)
    {
        if (mesh.JoinHooks.IsEmpty)
        {
            then();
            return;
        }

        Ask<MeshView>(mesh.Mesh, GetMeshView.Instance, view => AskFrom(0, question(view)));

        void AskFrom(int hook, ContainerJoining joining)
        {
            Action next = hook + 1 < mesh.JoinHooks.Length ? () => AskFrom(hook + 1, joining) : then;
            Ask<Acknowledged>(mesh.JoinHooks[hook], joining, _ => next());
        }
    }

    protected void Finish() => Context.Stop(Self);

    protected override bool AroundReceive(Receive receive, object message) =>
        message is not Reply reply ? base.AroundReceive(receive, message)
        : reply.Request == _requests && base.AroundReceive(receive, reply.Message);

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
