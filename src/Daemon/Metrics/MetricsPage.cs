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
    private volatile Figures? _latest;
    private volatile Exporter? _exporter;

    public void Map(IEndpointRouteBuilder routes)
    {
        RequestDelegate serve = context => ServeAsync(context, routes);
        routes.MapGet("/metrics", serve).Returns<string>("text/plain").Describe("Prometheus metrics");
    }

    public void Dispose() => _exporter?.Dispose();

    private async Task ServeAsync(HttpContext context, IEndpointRouteBuilder routes)
    {
        if (context.Request.Query.Keys.FirstOrDefault() is { } unknown)
        {
            throw ControlException.BadRequest($"{context.Request.Path} takes no parameter '{unknown}'");
        }

        Task<PathAnswers> paths = control.KnownPathsAsync(context.RequestAborted);
        _latest = (await control.FiguresAsync(context.RequestAborted).ConfigureAwait(false)).With(await paths.ConfigureAwait(false));
        await Load(routes).ServeAsync(context).ConfigureAwait(false);
    }

    private Exporter Load(IEndpointRouteBuilder routes)
    {
        lock (_gate)
        {
            return _exporter ??= new Exporter(routes.CreateApplicationBuilder(), control.Features, () => _latest!);
        }
    }
}
