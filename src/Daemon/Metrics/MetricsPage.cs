using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using MeshNet.Diagnostics.Probes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Daemon.Metrics;

/// <summary>Serves the instruments to Prometheus. The exporter is loaded on the first scrape, so it costs nothing if unused.</summary>
internal sealed class MetricsPage(IMeshControl control) : IDisposable
{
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
        _latest = (await control.FiguresAsync(context.RequestAborted)).With(await paths);
        await Load(routes, PrivateRecords.AreWithheld(context)).ServeAsync(context);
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
