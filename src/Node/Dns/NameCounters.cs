using MeshNet.Actors.Dns;
using MeshNet.Node.Metrics;

namespace MeshNet.Node.Dns;

/// <summary>The counts of all servers, raised from any thread.</summary>
internal sealed class NameCounters
{
    private long _queries;
    private long _answered;
    private long _forwarded;
    private long _failed;
    private long _refused;

    public NameCounts Counts => new(
        Interlocked.Read(ref _queries),
        Interlocked.Read(ref _answered),
        Interlocked.Read(ref _forwarded),
        Interlocked.Read(ref _failed),
        Interlocked.Read(ref _refused));

    public void Query() => Interlocked.Increment(ref _queries);

    /// <param name="since">When the query came, by the stopwatch; so for the others.</param>
    public void Answered(long since) => Count(ref _answered, "answered", since);

    public void Forwarded(long since) => Count(ref _forwarded, "forwarded", since);

    public void Failed(long since) => Count(ref _failed, "failed", since);

    /// <summary>An answer could not be sent, or no connection be taken.</summary>
    public void Failed() => Interlocked.Increment(ref _failed);

    public void Refused(long since) => Count(ref _refused, "refused", since);

    /// <summary>A connection, before any query of it was read.</summary>
    public void Refused() => Interlocked.Increment(ref _refused);

    private static void Count(ref long count, string result, long since)
    {
        Interlocked.Increment(ref count);
        Instruments.Queried(result, since);
    }
}

/// <summary>What a heartbeat found in the sandbox.</summary>
internal enum BeatOutcome
{
    InPlace,

    /// <summary>Somebody removed our rules.</summary>
    Missing,

    /// <summary>The heartbeat could not be sent.</summary>
    Unsent,
}

/// <summary>What to do with a query that came in.</summary>
internal enum QueryOutcome
{
    /// <summary>The reply is written: send it.</summary>
    Reply,

    /// <summary>Nothing is sent.</summary>
    Silence,

    /// <summary>Somebody else is asked, or a container is waited for: <see cref="SandboxResolver.ForwardAsync"/>.</summary>
    Forward,
}
