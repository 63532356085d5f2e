using MeshNet.Contracts;

namespace MeshNet.Docker.Api;

/// <summary>
/// The catalog of one mesh and its latest events, for any number of readers. Readers share one ring of events and each keeps its own position, so a slow one costs no
/// memory and delays nobody. Thread-safe.
/// </summary>
internal sealed class CatalogFeed(TimeProvider time)
{
    /// <limit of="Docker API" beyond="a reader that falls further behind is disconnected">Events kept for <c>since</c> and slow readers, from the daemon's first client on</limit>
    public const int EventsMax = 1024;

    private readonly Lock _gate = new();
    private readonly ContainerCatalog _catalog = new();
    private readonly DockerEvent[] _ring = new DockerEvent[EventsMax];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CatalogSnapshot? _snapshot;
    private long _next;

    /// <summary>No more views will come, usually because this host has left the mesh.</summary>
    public bool HasEnded { get; private set; }

    public DateTimeOffset Now => time.GetUtcNow();

    /// <summary>Call from one thread at a time.</summary>
    /// <param name="view">Null ends the feed.</param>
    public void Follow(MeshView? view)
    {
        List<DockerEvent> events = view is null ? [] : _catalog.Follow(view);
        lock (_gate)
        {
            bool isNews = events.Count > 0 || view is null || _snapshot is null;
            (_snapshot, HasEnded) = (_catalog.Current, view is null);
            foreach (DockerEvent happened in events)
            {
                _ring[_next++ % EventsMax] = happened with { Time = Now };
            }

            if (isNews)
            {
                _changed.SetResult();
                _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }
        }
    }

    /// <summary>Waits only for the first view.</summary>
    /// <exception cref="ControlException">The feed has ended.</exception>
    public async ValueTask<CatalogSnapshot> SnapshotAsync(CancellationToken cancellation)
    {
        while (true)
        {
            Task changed;
            lock (_gate)
            {
                if (HasEnded)
                {
                    throw new ControlException(503, "the mesh's state is unavailable on this host: 'meshnet status' says why");
                }

                if (_snapshot is { } snapshot)
                {
                    return snapshot;
                }

                changed = _changed.Task;
            }

            await changed.WaitAsync(cancellation);
        }
    }

    /// <param name="position">What the previous read returned; null for all events that are kept.</param>
    /// <returns>Null if the feed has ended, or events from that position on have been overwritten.</returns>
    public EventBatch? Read(long? position)
    {
        lock (_gate)
        {
            long oldest = Math.Max(0, _next - EventsMax);
            long first = position ?? oldest;
            return HasEnded || first < oldest
                ? null
                : new([.. Enumerable.Range(0, (int)(_next - first)).Select(offset => _ring[(first + offset) % EventsMax])], _next, _changed.Task);
        }
    }
}

/// <param name="Position">Where the next read begins.</param>
/// <param name="More">Completes when there is something to read there.</param>
internal sealed record EventBatch(ImmutableArray<DockerEvent> Events, long Position, Task More);
