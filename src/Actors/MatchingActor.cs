namespace MeshNet.Actors;

/// <summary>
/// Gives each message to the first handler that matches it, like Akka's <c>ReceiveActor</c>. That one compiles its handlers into an expression tree, which a native
/// program must interpret, calling each handler by reflection.
/// </summary>
public abstract class MatchingActor : UntypedActor
{
    private List<Func<object, bool>> _handlers = [];

    protected void Receive<T>(Action<T> handler, Predicate<T>? applies = null) => _handlers.Add(message =>
    {
        if (message is not T typed || applies?.Invoke(typed) == false)
        {
            return false;
        }

        handler(typed);
        return true;
    });

    protected void Receive<T>(Predicate<T> applies, Action<T> handler) => Receive(handler, applies);

    protected void ReceiveAny(Action<object> handler) => Receive(handler);

    /// <summary>Replaces the handlers by those that the action adds.</summary>
    protected void Become(Action addHandlers)
    {
        _handlers = [];
        addHandlers();
    }

    protected sealed override void OnReceive(object message)
    {
        foreach (Func<object, bool> handler in _handlers)
        {
            if (handler(message))
            {
                return;
            }
        }

        Unhandled(message);
    }
}
