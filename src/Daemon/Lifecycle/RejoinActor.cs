using Akka.Event;
using MeshNet.Actors;
using MeshNet.Actors.Gossip;
using MeshNet.Protocol;

namespace MeshNet.Daemon.Lifecycle;

/// <summary>
/// Runs what needs no operator of a rejoin, until it succeeds: at the daemon's start, which resumes one that was
/// interrupted, and whenever the mesh state machine finds one due.
/// </summary>
internal sealed class RejoinActor : WorkQueueActor
{
    private const string Key = "rejoin";

    private readonly Func<Task> _rejoin;
    private readonly ILoggingAdapter _log = Context.GetLogger();

    /// <param name="rejoin">Does nothing if nothing is due.</param>
    public RejoinActor(Func<Task> rejoin)
        : base(new(new BackOff(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5))))
    {
        _rejoin = rejoin;
        Receive<RejoinDue>(_ => Want());
        Receive<Ended>(OnEnded);
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<RejoinDue>(Self);
        Want();
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void StartSteps()
    {
        if (!Queue.StartDue(Now).IsEmpty)
        {
            Await(Task.Run(_rejoin), () => new Ended(Error: null), failure => new Ended(failure.Message));
        }
    }

    private void Want()
    {
        Queue.Add(Key);
        StartSteps();
    }

    private void OnEnded(Ended attempt)
    {
        if (attempt.Error is null)
        {
            Queue.Succeeded(Key);
        }
        else
        {
            _log.Warning("the rejoin has not finished: {0}", attempt.Error);
            Queue.Failed(Key, Now);
        }

        StartSteps();
    }

    private sealed record Ended(string? Error);
}
