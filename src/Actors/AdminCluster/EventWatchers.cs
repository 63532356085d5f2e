namespace MeshNet.Actors.AdminCluster;

/// <summary>Those on this host who watch the events of all hosts. Outlives each admin system. Thread-safe.</summary>
public sealed class EventWatchers
{
    private readonly Lock _gate = new();
    private volatile ImmutableList<Watcher> _watchers = [];
    private IActorRef _actor = ActorRefs.Nobody;

    internal bool Any => !_watchers.IsEmpty;

    /// <param name="published">Called for each batch that arrives, until the result is disposed of. It must not block.</param>
    public IDisposable Add(Action<JournalBatch> published)
    {
        Watcher watcher = new(this, published);
        Change(() => _watchers = _watchers.Add(watcher));
        return watcher;
    }

    /// <summary>Names the running admin system's actor. It gets <see cref="WatchersChanged"/> at once, and after each change.</summary>
    internal void Attach(IActorRef actor) => Change(() => _actor = actor);

    internal void Deliver(JournalBatch batch) => _watchers.ForEach(watcher => watcher.Take(batch));

    private void Change(Action change)
    {
        lock (_gate)
        {
            change();
            _actor.Tell(new WatchersChanged(), ActorRefs.NoSender);
        }
    }

    private sealed class Watcher(EventWatchers all, Action<JournalBatch> published) : IDisposable
    {
        public void Take(JournalBatch batch) => published(batch);

        public void Dispose() => all.Change(() => all._watchers = all._watchers.Remove(this));
    }
}

internal sealed record WatchersChanged;
