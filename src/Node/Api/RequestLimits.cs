using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace MeshNet.Node.Api;

/// <summary>
/// How much one listener takes on at once: requests of one client, and streams of all. What is above is refused immediately, so that a busy
/// client finds out and the others are served.
/// </summary>
/// <param name="requestsPerSecond">Of one client, on average; null: as many as it sends.</param>
/// <param name="streamsMax">How many requests to routes marked by <see cref="StreamRoutes.AsStream"/> may be open.</param>
internal sealed class RequestLimits(int? requestsPerSecond, int streamsMax) : IAsyncDisposable
{
    /// <summary>Clients share so many counters, by their addresses: more would only cost memory.</summary>
    private const int Counters = 256;

    private readonly ConcurrencyLimiter _streams = new(new() { PermitLimit = streamsMax });

    // Filled up when they are asked: the library's limiter for many clients would wake an idle daemon ten times a second instead.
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
        await _streams.DisposeAsync().ConfigureAwait(false);
        foreach (TokenBucketRateLimiter client in _clients)
        {
            await client.DisposeAsync().ConfigureAwait(false);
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
            await next(context).ConfigureAwait(false);
            return;
        }

        using RateLimitLease stream = _streams.AttemptAcquire();
        if (!stream.IsAcquired)
        {
            throw new ControlException(
                StatusCodes.Status503ServiceUnavailable, $"{streamsMax} streams are open, which is the most: close one, or raise meshnet.management.streams-max");
        }

        await next(context).ConfigureAwait(false);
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

/// <summary>Marks the routes that answer for as long as their client listens.</summary>
internal static class StreamRoutes
{
    public static IEndpointConventionBuilder AsStream(this IEndpointConventionBuilder route) => route.WithMetadata(StreamMark.Instance);
}

internal sealed class StreamMark
{
    public static readonly StreamMark Instance = new();
}
