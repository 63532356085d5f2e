using MeshNet.Protocol;

namespace MeshNet.Actors;

/// <summary>
/// An actor that reconciles many objects, each by asynchronous steps of its own: containers, networks, sandboxes. This
/// class holds their <see cref="WorkQueue"/>, and wakes the actor when a back-off ends. A part of the kernel that is
/// reconciled as a whole uses <see cref="Reconciler{TDesired}"/> (docs/internals/design/runtime.md).
/// </summary>
public abstract class WorkQueueActor : TaskActor, IWithTimers
{
    private TimeSpan? _wakesAt;

    protected WorkQueueActor(WorkQueue queue)
    {
        Queue = queue;
        Receive<RetryDue>(_ =>
        {
            _wakesAt = null;
            StartSteps();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected WorkQueue Queue { get; }

    protected static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    /// <summary>Starts the steps that are due.</summary>
    protected abstract void StartSteps();

    /// <summary>When <see cref="StartSteps"/> is to be called next; null for never.</summary>
    protected virtual TimeSpan? NextRetry(TimeSpan now) => Queue.NextRetry(now);

    protected override bool AroundReceive(Receive receive, object message)
    {
        // Read before the handler: a back-off that ends while it runs may not have been seen by it, and still needs a wake-up.
        TimeSpan began = Now;
        bool isHandled = base.AroundReceive(receive, message);
        if (NextRetry(began) is { } next && !(_wakesAt <= next))
        {
            _wakesAt = next;
            Timers.StartSingleTimer(nameof(RetryDue), new RetryDue(), TimeSpan.FromTicks(Math.Max(0, (next - Now).Ticks)));
        }

        return isHandled;
    }

    private sealed record RetryDue;
}
