using System.Threading.RateLimiting;

namespace MeshNet.Dns;

public static class Limiter
{
    /// <summary>A limit on concurrent operations. Every wait for it has a timeout, so it needs no disposal.</summary>
    public static RateLimiter Of(int max, int waitingMax = 0) =>
        new ConcurrencyLimiter(new() { PermitLimit = max, QueueLimit = waitingMax });
}
