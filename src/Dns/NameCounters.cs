using MeshNet.Actors.Dns;
using MeshNet.Hosting.Service;

namespace MeshNet.Dns;

/// <summary>Thread-safe counters shared by all DNS servers.</summary>
public sealed class NameCounters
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

    /// <param name="since">The Stopwatch timestamp of the query's arrival, here and in the methods below.</param>
    public void Answered(long since) => Count(ref _answered, "answered", since);

    public void Forwarded(long since) => Count(ref _forwarded, "forwarded", since);

    public void Failed(long since) => Count(ref _failed, "failed", since);

    /// <summary>A reply could not be sent, or a connection could not be accepted.</summary>
    public void Failed() => Interlocked.Increment(ref _failed);

    public void Refused(long since) => Count(ref _refused, "refused", since);

    /// <summary>A connection was refused before any query was read.</summary>
    public void Refused() => Interlocked.Increment(ref _refused);

    private static void Count(ref long count, string result, long since)
    {
        Interlocked.Increment(ref count);
        Latencies.Queried(result, since);
    }
}

/// <summary>What to do with a query that came in.</summary>
internal enum QueryOutcome
{
    /// <summary>The reply is written: send it.</summary>
    Reply,

    /// <summary>No reply is sent.</summary>
    Silence,

    /// <summary>The query must be forwarded, or wait for a container to start: <see cref="SandboxResolver.ForwardAsync"/>.</summary>
    Forward,
}
