using MeshNet.Contracts;
using MeshNet.Daemon.AkkaManagement;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Events;
using MeshNet.Daemon.Http;
using MeshNet.Daemon.Metrics;
using MeshNet.Daemon.WebPage;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Service;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace MeshNet.Daemon.Api;

/// <summary>
/// Serves the management API on the CLI's root-only unix socket and on a TCP address (loopback by default), where everything but reading needs a
/// <see cref="WritePermission"/>.
/// </summary>
public sealed class ManagementServer : IAsyncDisposable
{
    /// <summary>The largest body that a request may have.</summary>
    /// <limit of="Management" beyond="status 413">Bytes in the body of an HTTP request</limit>
    internal const int BodyBytesMax = 1024 * 1024;

    /// <summary>Limit on open streams on the unix socket.</summary>
    private const int LocalStreamsMax = 256;

    /// <summary>Grace period for requests in flight at shutdown.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(5);

    private readonly RequestFailures _failures;
    private readonly MetricsPage _metrics;
    private readonly MeshWideQuery _meshWide;
    private readonly List<IFeatureRoutes> _features;
    private readonly List<Listener> _listeners = [];
    private readonly HashSet<IPEndPoint> _served = [];
    private readonly PageKey _pageKey;

    /// <summary>The API's URL at 127.0.0.1; null while that is closed.</summary>
    private volatile string? _localRoot;

    private ManagementServer(IMeshControl control, RequestFailed failed, PageKey pageKey)
    {
        _pageKey = pageKey;
        _failures = new(failed);
        _metrics = new(control);
        _meshWide = new(control);
        _features = [.. control.Features.Select(feature => feature.Routes?.Invoke(control)).OfType<IFeatureRoutes>()];
    }

    /// <summary>Where it listens: a URL for the socket and one for each TCP address.</summary>
    public IEnumerable<string> Urls => _listeners.SelectMany(listener => listener.Application.Urls);

    /// <summary>All routes; one served on both the socket and TCP appears twice.</summary>
    internal IEnumerable<RouteEndpoint> Routes =>
        _listeners.SelectMany(listener => ((IEndpointRouteBuilder)listener.Application).DataSources).SelectMany(source => source.Endpoints).OfType<RouteEndpoint>();

    /// <exception cref="ControlException">The TCP address cannot be served; the socket is then closed too.</exception>
    public static async Task<ManagementServer> StartAsync(string socketPath, ManagementSettings? settings, IMeshControl control, RequestFailed failed)
    {
        ManagementServer server = new(control, failed, new(Path.GetDirectoryName(socketPath)!));
        try
        {
            await server.StartAsync(socketPath, settings, control);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    private async Task StartAsync(string socketPath, ManagementSettings? settings, IMeshControl control)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(socketPath)!);
        File.Delete(socketPath);
        await ServeAsync(kestrel => kestrel.ListenUnixSocket(socketPath), "", new(requestsPerSecond: null, LocalStreamsMax), application =>
        {
            Map(application, application, control);
            ClusterCommands.Map(application, control);
        });
        File.SetUnixFileMode(socketPath, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        if (settings is not null)
        {
            await ServeAsync(settings, control);
        }
    }

    /// <summary>Also serves the TCP address, and 127.0.0.1. Can be retried after a failure.</summary>
    /// <exception cref="ControlException">An address cannot be served now, which does not close the other.</exception>
    public async Task ServeAsync(ManagementSettings settings, IMeshControl control)
    {
        // No certificate is valid for 127.0.0.1, and nothing that is sent there leaves the host.
        ManagementSettings local =
            settings with { Listen = new(IPAddress.Loopback, settings.Listen.Port), Certificate = null };
        ManagementSettings[] all = CoversLoopback(settings.Listen) ? [settings] : [local, settings];
        ControlException? failure = null;
        foreach (ManagementSettings one in all.Where(one => !_served.Contains(one.Listen)))
        {
            try
            {
                await ServeAtAsync(one, DescriptorBudget.Current.ManagementConnections / all.Length, control);
                _served.Add(one.Listen);
            }
            catch (ControlException closed)
            {
                failure = closed;
            }
        }

        if (failure is not null)
        {
            throw failure;
        }
    }

    private static bool CoversLoopback(IPEndPoint listen) =>
        new[] { IPAddress.Loopback, IPAddress.Any, IPAddress.IPv6Any }.Contains(listen.Address);

    private async Task ServeAtAsync(ManagementSettings settings, int connectionsMax, IMeshControl control)
    {
        HttpsConnectionAdapterOptions? tls = settings.Certificate is { } files ? ServerCertificate.Read(files) : null;
        RequestLimits limits = new(settings.RequestsPerSecond, settings.StreamsMax);
        Action<KestrelServerOptions> listen = kestrel => Listen(kestrel, settings.Listen, connectionsMax, tls);
        try
        {
            await ServeAsync(listen, settings.BasePath, limits, application =>
            {
                RequestedHost.Use(application);
                new WritePermission(settings, _pageKey).Use(application);
                IEndpointRouteBuilder permitted = WritePermission.Group(application);
                Map(application, permitted, control);
                if (!settings.IsReadOnly)
                {
                    // In read-only mode these get 405, as in Akka.
                    ClusterCommands.Map(permitted, control);
                }
            });
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            throw ControlException.Unavailable(
                $"the management API cannot be served at {settings.Listen}: {error.Message.TrimEnd('.')}. "
                + "Correct meshnet.management.host and port, or stop what uses the port ('ss -lntp' shows it)",
                error);
        }

        if (CoversLoopback(settings.Listen))
        {
            Uri url = new(_listeners[^1].Application.Urls.First());
            _localRoot = $"{url.Scheme}://{IPAddress.Loopback}:{url.Port}{settings.BasePath}";
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Listener listener in _listeners)
        {
            await listener.DisposeAsync();
        }

        _metrics.Dispose();
        _meshWide.Dispose();
        _features.ForEach(routes => (routes as IDisposable)?.Dispose());
    }

    private void Map(WebApplication application, IEndpointRouteBuilder writing, IMeshControl control)
    {
        IEndpointRouteBuilder reading = ReadRoutes.Group(application);
        _metrics.Map(reading);
        ManagementRoutes.MapReading(reading, control);
        EventRoutes.Map(reading, control);
        ClusterRoutes.Map(reading, control);
        _meshWide.Map(reading);
        PageRoutes.Map(reading);
        PageRoutes.MapLink(writing, _pageKey, () => _localRoot ?? throw ControlException.Conflict(
            "the web page is not served at 127.0.0.1: 'meshnet status' says why", RefusalCode.Missing));
        ManagementRoutes.MapWriting(writing, control);
        HostsRoutes.Map(writing, control.Hosts);
        EventRoutes.MapAll(writing, control);
        _features.ForEach(routes => routes.Map(reading, writing));
    }

    private static void Listen(
        KestrelServerOptions kestrel, IPEndPoint address, int connectionsMax, HttpsConnectionAdapterOptions? tls)
    {
        kestrel.Limits.MaxConcurrentConnections = connectionsMax;
        kestrel.Listen(address, listener =>
        {
            if (tls is not null)
            {
                listener.UseHttps(tls);
            }
        });
    }

    private async Task ServeAsync(Action<KestrelServerOptions> listen, string basePath, RequestLimits limits, Action<WebApplication> map)
    {
        // Without an explicit content root, ASP.NET watches the working directory for settings, which takes seconds when that is /.
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = BodyBytesMax;
            listen(kestrel);
        });
        builder.Services.AddRoutingCore();
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = ShutdownTimeout);
        WebApplication application = builder.Build();
        _failures.Use(application);
        if (basePath.Length > 0)
        {
            application.Use(next => context => next(Below(basePath, context)));
        }

        application.UseRouting();
        limits.Use(application);
        map(application);
        Listener listener = new(application, limits);
        try
        {
            await application.StartAsync();
            _listeners.Add(listener);
        }
        catch
        {
            await listener.DisposeAsync();
            throw;
        }
    }

    /// <summary>Strips the base path from a request's path.</summary>
    private static HttpContext Below(string basePath, HttpContext context)
    {
        HttpRequest request = context.Request;
        if (!request.Path.StartsWithSegments(basePath, StringComparison.Ordinal, out PathString rest))
        {
            throw ControlException.NotFound($"there is nothing at {request.Path}: every path here begins with {basePath}");
        }

        (request.PathBase, request.Path) = (basePath, rest);
        return context;
    }

    private sealed record Listener(WebApplication Application, RequestLimits Limits) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            // Stop first: disposing alone aborts responses in progress.
            await Application.StopAsync();
            await Application.DisposeAsync();
            await Limits.DisposeAsync();
        }
    }
}
