namespace MeshNet.Actors;

/// <summary>
/// An actor that does one piece of work for all the messages in its mailbox that ask for it. Its load then falls when it is behind, and it adds no delay when it is not.
/// </summary>
public abstract class CoalescingActor : MatchingActor
{
    private readonly HashSet<object> _queued = [];

    /// <summary>Receives the message after those that are in the mailbox now, unless an equal one is queued already.</summary>
    protected void Coalesce(object message)
    {
        if (_queued.Add(message))
        {
            Self.Tell(new Queued(this, message));
        }
    }

    protected bool IsQueued(object message) => _queued.Contains(message);

    /// <summary>For a message that carries a whole state: of those that wait in the mailbox together, only the last is handled.</summary>
    protected void ReceiveNewest<T>(Action<T> handler)
        where T : class
    {
        T? newest = null;
        NewestDue due = new(typeof(T));
        Receive<T>(message =>
        {
            newest = message;
            Coalesce(due);
        });
        Receive<NewestDue>(one => one == due, _ => handler(newest!));
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is not Queued queued)
        {
            return base.AroundReceive(receive, message);
        }

        // A restarted actor keeps its mailbox, but not the state that the previous instance queued work for.
        return ReferenceEquals(queued.Instance, this) && _queued.Remove(queued.Message) && base.AroundReceive(receive, queued.Message);
    }

    private sealed record Queued(CoalescingActor Instance, object Message);

    private sealed record NewestDue(Type Type);
}
