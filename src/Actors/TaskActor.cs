namespace MeshNet.Actors;

/// <summary>
/// An actor that starts tasks and receives their results. A restarted actor keeps its address and mailbox, so results of a previous instance's tasks are dropped here;
/// that instance must release their resources in its PostStop. Do not use ReceiveAsync instead: when an actor is stopped during an await, Akka.NET 1.5 never resumes the
/// handler, so its finally blocks and using declarations do not run.
/// </summary>
public abstract class TaskActor : CoalescingActor
{
    /// <summary>Delivers the task's outcome as the message that <paramref name="success"/> or <paramref name="failure"/> returns.</summary>
    protected void Await<T>(Task<T> task, Func<T, object> success, Func<Exception, object> failure) => task.PipeTo(
        Self, success: result => new Outcome(this, success(result)), failure: cause => new Outcome(this, failure(cause)));

    protected void Await(Task task, Func<object> success, Func<Exception, object> failure) => task.PipeTo(
        Self, success: () => new Outcome(this, success()), failure: cause => new Outcome(this, failure(cause)));

    protected override bool AroundReceive(Receive receive, object message) =>
        message is not Outcome outcome ? base.AroundReceive(receive, message)
        : ReferenceEquals(outcome.Instance, this) && base.AroundReceive(receive, outcome.Message);

    private sealed record Outcome(TaskActor Instance, object Message);
}
