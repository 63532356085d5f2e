using System.Collections.Concurrent;

namespace MeshNet.Linux.Netlink;

/// <summary>Monotonic counters of the requests on all netlink sockets since this process started.</summary>
public static class NetlinkCounters
{
    private static readonly ConcurrentDictionary<int, long> s_refused = new();
    private static long s_requests;

    /// <summary>Requests sent; each edit of a batch counts as one.</summary>
    public static long Requests => Interlocked.Read(ref s_requests);

    /// <summary>Failed requests by error symbol, such as "EEXIST". Some are expected: existence checks fail with ENOENT.</summary>
    public static ImmutableSortedDictionary<string, long> Refusals =>
        s_refused.ToImmutableSortedDictionary(refused => Errno.Name(refused.Key), refused => refused.Value, StringComparer.Ordinal);

    internal static void Asked(int requests) => Interlocked.Add(ref s_requests, requests);

    internal static void Refused(int errno) => s_refused.AddOrUpdate(errno, 1, (_, count) => count + 1);
}
