using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace MeshNet.Node.Metrics;

/// <summary>OpenTelemetry's exporter for Prometheus, over the daemon's instruments and a few of .NET itself.</summary>
internal sealed class Exporter : IDisposable
{
    private const string RuntimeMeter = "System.Runtime";

    /// <summary>The runtime metrics that operators need. Some of the others have names that Prometheus reserves for histograms.</summary>
    private static readonly string[] s_ofRuntime =
        ["dotnet.process.memory.working_set", "dotnet.process.cpu.time", "dotnet.gc.last_collection.heap.size", "dotnet.gc.pause.time"];

    /// <summary>Cardinality limit per instrument; the excess is summed into one series. OpenTelemetry preallocates memory for all of them.</summary>
    private const int SeriesMax = 200;

    /// <summary>Cardinality limit for instruments labelled by network, which have three series per network.</summary>
    private const int NetworkSeriesMax = 15_000;

    /// <summary>Cardinality limit for instruments labelled by peer. Every path that a peer has had since the start counts.</summary>
    private const int PeerSeriesMax = 2_000;

    private readonly Meter _meter = new(Instruments.MeterName);
    private readonly MeterProvider _provider;
    private readonly RequestDelegate _serve;

    /// <param name="application">An application builder used only for the scrape endpoint.</param>
    /// <param name="latest">Returns the daemon's latest statistics.</param>
    public Exporter(IApplicationBuilder application, Func<Figures> latest)
    {
        Instruments.Observe(_meter, latest);
        _provider = Sdk.CreateMeterProviderBuilder()
            .AddMeter(Instruments.MeterName, RuntimeMeter)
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

    private static MetricStreamConfiguration View(Instrument instrument) => instrument.Meter.Name == RuntimeMeter && !s_ofRuntime.Contains(instrument.Name)
        ? MetricStreamConfiguration.Drop
        : new() { CardinalityLimit = Instruments.IsPerNetwork(instrument) ? NetworkSeriesMax : Instruments.IsPerPeer(instrument) ? PeerSeriesMax : SeriesMax };
}
