using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace MeshNet.Hosting.Service;

/// <summary>The durations that are recorded as they occur, once there is a listener.</summary>
public static class Latencies
{
    public const string MeterName = "MeshNet";

    private const string Seconds = "s";

    private static readonly Meter s_meter = new(MeterName);

    private static readonly Histogram<double> s_convergence = Time(
        "meshnet.convergence", "Time until all live hosts acknowledged a local change, sampled at most every 10 s.");

    private static readonly Histogram<double> s_pluginCalls = Time(
        "meshnet.plugin.call.duration", "Latency of Docker plugin calls: done, refused, or failed because of a bug.");

    private static readonly Histogram<double> s_queries = Time(
        "meshnet.dns.query.duration", "Latency of containers' DNS queries: answered, forwarded, failed, or refused because of overload.");

    private static readonly Histogram<double> s_commits = Time(
        "meshnet.store.commit.duration", "Latency of writes to the state database: synced, written without a sync, or refused.");

    public static void Converged(TimeSpan after) => s_convergence.Record(after.TotalSeconds);

    /// <param name="since">The start time from <see cref="Stopwatch.GetTimestamp"/>, as in the methods below.</param>
    public static void PluginCalled(string method, string result, long since) =>
        s_pluginCalls.Record(Since(since), new("method", method), new("result", result));

    public static void Queried(string result, long since) => s_queries.Record(Since(since), new KeyValuePair<string, object?>("result", result));

    public static void Committed(string result, long since) => s_commits.Record(Since(since), new KeyValuePair<string, object?>("result", result));

    private static double Since(long timestamp) => Stopwatch.GetElapsedTime(timestamp).TotalSeconds;

    private static Histogram<double> Time(string name, string help) => s_meter.CreateHistogram(
        name, Seconds, help, tags: null, new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.0001, 0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1, 3, 10] });
}
