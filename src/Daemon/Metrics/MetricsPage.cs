using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using MeshNet.Diagnostics.Probes;
using MeshNet.Protocol.Traffic;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Daemon.Metrics;

/// <summary>Serves the instruments to Prometheus. The exporter is loaded on the first scrape, so it costs nothing if unused.</summary>
internal sealed class MetricsPage(IMeshControl control) : IDisposable
{
    /// <summary>Prometheus itself takes a series for stale after this.</summary>
    private static readonly TimeSpan s_scrapeIntervalMax = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_trafficTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();

    /// <summary>By whether private records are withheld. An exporter remembers series, so readers share none.</summary>
    private readonly Dictionary<bool, Exporter> _exporters = [];

    private volatile Figures? _latest;

    public void Map(IEndpointRouteBuilder routes)
    {
        RequestDelegate serve = context => ServeAsync(context, routes);
        routes.MapGet("/metrics", serve).Returns<string>("text/plain").Describe("Prometheus metrics");
    }

    public void Dispose()
    {
        lock (_gate)
        {
            Array.ForEach([.. _exporters.Values], exporter => exporter.Dispose());
        }
    }

    private async Task ServeAsync(HttpContext context, IEndpointRouteBuilder routes)
    {
        if (context.Request.Query.Keys.FirstOrDefault() is { } unknown)
        {
            throw ControlException.BadRequest($"{context.Request.Path} takes no parameter '{unknown}'");
        }

        Task<PathAnswers> paths = control.KnownPathsAsync(context.RequestAborted);
        Task<TrafficReading?> traffic = TrafficAsync(context.RequestAborted);
        Figures figures = await control.FiguresAsync(context.RequestAborted);
        _latest = figures.With(await paths) with { Traffic = await traffic };
        await Load(routes, PrivateRecords.AreWithheld(context)).ServeAsync(context);
    }

    private async Task<TrafficReading?> TrafficAsync(CancellationToken cancellation)
    {
        using CancellationTokenSource late = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        late.CancelAfter(s_trafficTimeout);
        try
        {
            return await control.Service<IMeshTraffic>().ReadTrafficAsync(s_scrapeIntervalMax, late.Token);
        }
        catch (Exception failure) when (failure is ControlException or OperationCanceledException)
        {
            // This host is in no mesh, or is stuck. The other metrics say which, so they must still be served.
            return null;
        }
    }

    private Exporter Load(IEndpointRouteBuilder routes, bool withholds)
    {
        lock (_gate)
        {
            return _exporters[withholds] = _exporters.GetValueOrDefault(withholds)
                ?? new(routes.CreateApplicationBuilder(), control.Features, Latest);
        }

        Figures Latest() => _latest! with { WithholdsPrivate = withholds };
    }
}
