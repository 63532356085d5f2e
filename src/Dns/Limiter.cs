using System.Threading.RateLimiting;

namespace MeshNet.Dns;

public static class Limiter
{
    /// <summary>A limit on concurrent operations. Nobody waits for it, so it needs no disposal.</summary>
    public static RateLimiter Of(int max) => new ConcurrencyLimiter(new() { PermitLimit = max });
}
