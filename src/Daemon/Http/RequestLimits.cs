using System.Threading.RateLimiting;
using MeshNet.Contracts;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace MeshNet.Daemon.Http;

/// <summary>
/// A listener's limits: request rate per client, and open streams in total. Excess requests are rejected at once, so that the client notices and others are still served.
/// </summary>
/// <param name="requestsPerSecond">Average rate per client; null for unlimited.</param>
/// <param name="streamsMax">How many requests to routes marked by <see cref="StreamRoutes.AsStream"/> may be open.</param>
internal sealed class RequestLimits(int? requestsPerSecond, int streamsMax) : IAsyncDisposable
{
    /// <summary>Clients are hashed by address into this many token buckets, to bound memory.</summary>
    private const int Counters = 256;

    private readonly ConcurrencyLimiter _streams = new(new() { PermitLimit = streamsMax });

    // Replenished on demand: the library's partitioned limiter would wake an idle daemon ten times a second.
    private readonly TokenBucketRateLimiter[] _clients = requestsPerSecond is not { } rate ? [] :
    [
        .. Enumerable.Range(0, Counters).Select(_ => new TokenBucketRateLimiter(new()
        {
            AutoReplenishment = false,
            ReplenishmentPeriod = TimeSpan.FromSeconds(1),
            TokensPerPeriod = rate,
            TokenLimit = rate * 2,
        })),
    ];

    public void Use(IApplicationBuilder application) => application.Use(next => context => LimitAsync(context, next));

    public async ValueTask DisposeAsync()
    {
        await _streams.DisposeAsync();
        foreach (TokenBucketRateLimiter client in _clients)
        {
            await client.DisposeAsync();
        }
    }

    private async Task LimitAsync(HttpContext context, RequestDelegate next)
    {
        if (_clients.Length > 0 && context.Connection.RemoteIpAddress is { } address)
        {
            Count(context, _clients[(uint)address.GetHashCode() % Counters]);
        }

        if (context.GetEndpoint()?.Metadata.GetMetadata<StreamMark>() is null)
        {
            await next(context);
            return;
        }

        using RateLimitLease stream = _streams.AttemptAcquire();
        if (!stream.IsAcquired)
        {
            throw new ControlException(
                StatusCodes.Status503ServiceUnavailable, $"the limit of {streamsMax} open streams is reached: close one, or raise meshnet.management.streams-max");
        }

        await next(context);
    }

    private void Count(HttpContext context, TokenBucketRateLimiter client)
    {
        client.TryReplenish();
        using RateLimitLease request = client.AttemptAcquire();
        if (!request.IsAcquired)
        {
            context.Response.Headers.RetryAfter = "1";
            throw new ControlException(
                StatusCodes.Status429TooManyRequests,
                $"more than {requestsPerSecond} requests a second come from {context.Connection.RemoteIpAddress}: send fewer, or raise meshnet.management.requests-per-second");
        }
    }
}

/// <summary>Marks routes that stream until the client disconnects.</summary>
internal static class StreamRoutes
{
    public static IEndpointConventionBuilder AsStream(this IEndpointConventionBuilder route) => route.WithMetadata(StreamMark.Instance);
}

internal sealed class StreamMark
{
    public static readonly StreamMark Instance = new();
}
