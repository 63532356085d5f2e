using System.Diagnostics.Metrics;
using MeshNet.Daemon.Control;
using MeshNet.Hosting.Service;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace MeshNet.Daemon.Metrics;

/// <summary>OpenTelemetry's exporter for Prometheus, over the daemon's instruments and a few of .NET itself.</summary>
internal sealed class Exporter : IDisposable
{
    private const string RuntimeMeter = "System.Runtime";

    /// <summary>The runtime metrics that operators need. Some of the others have names that Prometheus reserves for histograms.</summary>
    private static readonly string[] s_ofRuntime =
        ["dotnet.process.memory.working_set", "dotnet.process.cpu.time", "dotnet.gc.last_collection.heap.size", "dotnet.gc.pause.time"];

    private readonly Meter _meter;
    private readonly FigureReader _read;
    private readonly MeterProvider _provider;
    private readonly RequestDelegate _serve;

    /// <param name="application">An application builder used only for the scrape endpoint.</param>
    /// <param name="latest">Returns the daemon's latest statistics.</param>
    public Exporter(IApplicationBuilder application, IEnumerable<DaemonFeature> features, Func<Figures> latest)
    {
        _meter = new(new MeterOptions(Latencies.MeterName) { Scope = this });
        _read = new(_meter, latest);
        Instruments.Observe(_read);
        foreach (DaemonFeature feature in features)
        {
            feature.Metrics?.Invoke(_read);
        }

        _provider = Sdk.CreateMeterProviderBuilder()
            .AddMeter(Latencies.MeterName, RuntimeMeter)
            .AddView(View)
            .AddPrometheusExporter(options =>
            {
                // No caching: the statistics are collected for each scrape.
                options.ScrapeResponseCacheDurationMilliseconds = 0;
                options.ScopeInfoEnabled = false;
                options.TargetInfoEnabled = false;
            })
            .Build();
        _serve = application.UseOpenTelemetryPrometheusScrapingEndpoint(
            _provider, predicate: _ => true, path: null, configureBranchedPipeline: null, optionsName: null).Build();
    }

    public Task ServeAsync(HttpContext context) => _serve(context);

    public void Dispose()
    {
        _provider.Dispose();
        _meter.Dispose();
    }

    private bool IsUnwanted(Instrument instrument) => instrument.Meter.Scope is Exporter owner
        ? owner != this
        : instrument.Meter.Name == RuntimeMeter && !s_ofRuntime.Contains(instrument.Name);

    private MetricStreamConfiguration View(Instrument instrument) => IsUnwanted(instrument)
        ? MetricStreamConfiguration.Drop
        : new() { CardinalityLimit = _read.SeriesMaxOf(instrument.Name) };
}
