namespace MeshNet.Actors.Dns;

/// <summary>Publishes the lookups of an ambiguous name, for the status. Any thread may call it.</summary>
internal sealed class AmbiguousLookups(ActorSystem system)
{
    /// <summary>A client may repeat its query in a tight loop.</summary>
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly HashSet<AmbiguousNameAsked> _published = [];
    private TimeSpan _since;

    public void Note(NetworkId network, string name)
    {
        AmbiguousNameAsked asked = new(network, name);
        lock (_lock)
        {
            TimeSpan now = system.Scheduler.MonotonicClock;
            if (now - _since >= s_interval)
            {
                _published.Clear();
                _since = now;
            }

            if (!_published.Add(asked))
            {
                return;
            }
        }

        system.EventStream.Publish(asked);
    }
}

/// <summary>On the event stream: a client on this host has asked for a name that several services have.</summary>
public sealed record AmbiguousNameAsked(NetworkId Network, string Name);
