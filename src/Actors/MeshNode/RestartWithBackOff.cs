using Akka.Actor.Internal;
using MeshNet.Protocol;

namespace MeshNet.Actors.MeshNode;

/// <summary>
/// Restarts a failed child, immediately the first time and then with exponential back-off. Meanwhile the child is suspended and keeps its mailbox, so requests are
/// delayed, not lost. It never gives up: a host that lacks an actor would look alive but do half its work.
/// </summary>
internal sealed class RestartWithBackOff() : OneForOneStrategy(_ => Directive.Restart)
{
    private static readonly BackOff Delays = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(10));

    /// <summary>The back-off resets after a child has run this long.</summary>
    private static readonly TimeSpan Recovered = TimeSpan.FromMinutes(1);

    /// <summary>By child: its consecutive failures, and when it was last restarted, or will be.</summary>
    private readonly SortedDictionary<string, (int Failures, TimeSpan BackAt)> _histories = new(StringComparer.Ordinal);

    public override void ProcessFailure(
        IActorContext context, bool restart, IActorRef child, Exception cause, ChildRestartStats stats, IReadOnlyCollection<ChildRestartStats> children)
    {
        TimeSpan delay = NextDelay(child.Path.Name, context.System.Scheduler.MonotonicClock);
        if (delay == TimeSpan.Zero)
        {
            RestartChild(child, cause, suspendFirst: false);
        }
        else
        {
            // A restart is a system message, which may be sent from anywhere, and which a child that was stopped meanwhile ignores.
            context.System.Scheduler.Advanced.ScheduleOnce(delay, () => RestartChild(child, cause, suspendFirst: false));
        }
    }

    private TimeSpan NextDelay(string child, TimeSpan now)
    {
        int earlier = _histories.TryGetValue(child, out (int Failures, TimeSpan BackAt) history) && now - history.BackAt < Recovered ? history.Failures : 0;
        TimeSpan delay = earlier == 0 ? TimeSpan.Zero : Delays.After(earlier);
        _histories[child] = (earlier + 1, now + delay);
        return delay;
    }
}

/// <summary>Supervises one actor in place of Akka's guardian, which restarts at once and for ever: restarts it with back-off.</summary>
internal sealed class BackOffSupervisor : MatchingActor
{
    private BackOffSupervisor(Props child) => ReceiveAny(Context.ActorOf(child, "supervised").Forward);

    public static Props Create<TActor>(Func<TActor> make)
        where TActor : ActorBase
    {
        Props child = PropsFactory.Create(make);
        return PropsFactory.Create(() => new BackOffSupervisor(child));
    }

    protected override SupervisorStrategy SupervisorStrategy() => new RestartWithBackOff();
}
