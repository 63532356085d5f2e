using MeshNet.Hosting.Service;

namespace MeshNet.Features.Ports;

/// <summary>Limits the TCP connections and UDP sessions that the daemon proxies, across all ports.</summary>
internal static class ConnectionLimit
{
    private static int s_taken;
    private static long s_refused;

    public static int Max => DescriptorBudget.Current.IngressConnections;

    public static bool TryEnter()
    {
        if (Interlocked.Increment(ref s_taken) <= Max)
        {
            return true;
        }

        Leave();
        Interlocked.Increment(ref s_refused);
        return false;
    }

    public static void Leave() => Interlocked.Decrement(ref s_taken);

    /// <summary>The number refused since the last call.</summary>
    public static long TakeRefused() => Interlocked.Exchange(ref s_refused, 0);
}
