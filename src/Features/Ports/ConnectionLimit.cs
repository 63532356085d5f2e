using System.Threading.RateLimiting;
using MeshNet.Dns;
using MeshNet.Hosting.Service;

namespace MeshNet.Features.Ports;

/// <summary>Limits the TCP connections and UDP sessions that the daemon proxies, across all ports.</summary>
internal static class ConnectionLimit
{
    private static long s_reported;

    public static int Max { get; } = DescriptorBudget.Current.IngressConnections;

    public static RateLimiter Slots { get; } = Limiter.Of(Max);

    /// <summary>The number refused since the last call.</summary>
    public static long TakeRefused()
    {
        long refused = Slots.GetStatistics()!.TotalFailedLeases;
        return refused - Interlocked.Exchange(ref s_reported, refused);
    }
}
