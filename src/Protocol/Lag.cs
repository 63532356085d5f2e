namespace MeshNet.Protocol;

/// <summary>
/// How far a node is behind: the longest time that a packet waited between its arrival and its handling, over the last one to two seconds. A node that is behind
/// waits longer for answers, which may be in its own queues, and leaves out work that can be done later.
/// </summary>
public sealed class Lag
{
    /// <summary>A round trip passes four queues. With this wait in each, a probe fails at the default timeouts.</summary>
    public static readonly TimeSpan Noticeable = TimeSpan.FromMilliseconds(150);

    /// <summary>The sender of a question that waited this long has asked again or given up.</summary>
    public static readonly TimeSpan Stale = TimeSpan.FromSeconds(1);

    private const int QueuesPerRoundTrip = 4;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    private TimeSpan _current;
    private TimeSpan _previous;
    private TimeSpan _windowEnd;

    /// <summary>Zero below <see cref="Noticeable"/>.</summary>
    public TimeSpan Value => _current > _previous ? _current : _previous;

    public bool IsBehind => Value > TimeSpan.Zero;

    /// <summary>What to add to a deadline for an answer, assuming that the peer is as far behind.</summary>
    public TimeSpan Grace => Value * QueuesPerRoundTrip;

    /// <summary>A packet is being handled. A small mesh has little load to shed and prefers to react fast, so only a stale packet counts there.</summary>
    public void Observe(TimeSpan now, TimeSpan waited, int members)
    {
        Advance(now);
        if (waited >= (members <= SmallMesh.MembersMax ? Stale : Noticeable) && waited > _current)
        {
            _current = waited;
        }
    }

    public void Advance(TimeSpan now)
    {
        if (now >= _windowEnd)
        {
            (_previous, _current, _windowEnd) = (_current, TimeSpan.Zero, now + Window);
        }
    }
}
