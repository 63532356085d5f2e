using MeshNet.Node.Daemon;

namespace MeshNet.Node.Ingress;

/// <summary>How many connections, and senders of UDP, the daemon carries for all ports together.</summary>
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

    /// <summary>How many found no room since this was asked last.</summary>
    public static long TakeRefused() => Interlocked.Exchange(ref s_refused, 0);
}
