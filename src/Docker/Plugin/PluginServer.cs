using MeshNet.Hosting.Service;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using BadHttpRequestException = Microsoft.AspNetCore.Http.BadHttpRequestException;

namespace MeshNet.Docker.Plugin;

/// <summary>Docker's plugin protocol on a unix socket. dockerd's POSTs have no content type, so the body is read raw.</summary>
public sealed class PluginServer : IAsyncDisposable
{
    /// <summary>The largest request that is read: dockerd's largest carries a container's port map, some kilobytes.</summary>
    public const int MaxRequestBytes = 1 << 20;

    private const string ContentType = "application/vnd.docker.plugins.v1.2+json";
    private const int MaxConnections = 1024;

    private readonly KestrelServer _kestrel;

    private PluginServer(KestrelServer kestrel) => _kestrel = kestrel;

    /// <summary>Starts listening; calls are served once this returns.</summary>
    /// <param name="options">Where to listen.</param>
    /// <param name="handler">Does the work.</param>
    /// <param name="onDefect">Called with a method and an exception that is not a refusal, for the log.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="PluginSocketException">The socket cannot be bound.</exception>
    public static async Task<PluginServer> StartAsync(
        PluginServerOptions options, IPluginHandler handler, Action<string, Exception> onDefect, CancellationToken cancellationToken)
    {
        if (options.InheritedDescriptor is null)
        {
            SocketFile.MakeFree(options.SocketPath, "plugin-socket");
        }

        // Bare Kestrel: a WebApplication around it would account for a third of the time until Docker's first response.
        SocketTransportFactory sockets = new(Options.Create(new SocketTransportOptions()), NullLoggerFactory.Instance);
        KestrelServer kestrel = new(Options.Create(Configure(options)), sockets, NullLoggerFactory.Instance);
        try
        {
            await kestrel.StartAsync(new Application(new(handler, onDefect, options.OnRefusal)), cancellationToken);
            return new(kestrel);
        }
        catch (IOException failure)
        {
            kestrel.Dispose();
            throw new PluginSocketException($"cannot listen on the plugin socket {options.SocketPath}: {failure.Message}", failure);
        }
    }

    /// <summary>Stops listening and aborts the calls in progress.</summary>
    public async ValueTask DisposeAsync()
    {
        await _kestrel.StopAsync(new CancellationToken(canceled: true));
        _kestrel.Dispose();
    }

    private static KestrelServerOptions Configure(PluginServerOptions options)
    {
        KestrelServerOptions kestrel = new() { AddServerHeader = false };
        kestrel.Limits.MaxRequestBodySize = MaxRequestBytes;
        kestrel.Limits.MaxConcurrentConnections = MaxConnections;

        // dockerd keeps its connection open forever, and treats a badly timed close as a failed call, with 1 s of back-off. An infinite timeout overflows in
        // Kestrel, which then closes the connection at its first heartbeat, after 1 s.
        kestrel.Limits.KeepAliveTimeout = TimeSpan.FromDays(1);
        if (options.InheritedDescriptor is { } descriptor)
        {
            kestrel.ListenHandle((ulong)descriptor);
        }
        else
        {
            kestrel.ListenUnixSocket(options.SocketPath);
        }

        return kestrel;
    }

    private static async Task ServeAsync(PluginDispatcher dispatcher, HttpContext context)
    {
        try
        {
            await WriteAsync(context.Response, await AnswerAsync(dispatcher, context), context.RequestAborted);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // dockerd disconnected, so there is no response to send.
        }
    }

    private static async Task<PluginReply> AnswerAsync(PluginDispatcher dispatcher, HttpContext context)
    {
        string path = context.Request.Path.Value ?? "/";
        if (!HttpMethods.IsPost(context.Request.Method))
        {
            return PluginReply.Failure(StatusCodes.Status405MethodNotAllowed, "Plugin methods must be called with POST.");
        }

        try
        {
            using MemoryStream body = new();
            await context.Request.Body.CopyToAsync(body, context.RequestAborted);
            return await dispatcher.DispatchAsync(path, body.GetBuffer().AsMemory(0, (int)body.Length), context.RequestAborted);
        }
        catch (BadHttpRequestException refusal)
        {
            return PluginReply.Failure(refusal.StatusCode, $"The request cannot be read: {refusal.Message}");
        }
    }

    private static async Task WriteAsync(HttpResponse response, PluginReply reply, CancellationToken cancellationToken)
    {
        response.StatusCode = reply.Status;
        response.ContentType = ContentType;
        response.ContentLength = reply.Body.Length;
        await response.Body.WriteAsync(reply.Body, cancellationToken);
    }

    private sealed class Application(PluginDispatcher dispatcher) : IHttpApplication<HttpContext>
    {
        public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

        public Task ProcessRequestAsync(HttpContext context) => ServeAsync(dispatcher, context);

        public void DisposeContext(HttpContext context, Exception? exception) => ((DefaultHttpContext)context).Uninitialize();
    }
}

/// <summary>Where the plugin listens.</summary>
public sealed record PluginServerOptions
{
    /// <summary>Docker looks for a plugin's socket under /run/docker/plugins; the file's name is the driver's.</summary>
    public string SocketPath { get; init; } = "/run/docker/plugins/meshnet.sock";

    /// <summary>A listening descriptor from socket activation (<see cref="InheritedSockets"/>); if null, the socket is created.</summary>
    public int? InheritedDescriptor { get; init; }

    /// <summary>Called with the method and the error message of a refused call.</summary>
    public Action<string, string>? OnRefusal { get; init; }
}

/// <summary>The plugin's socket cannot be bound; the message says why and what to do.</summary>
public sealed class PluginSocketException(string sentence, Exception? inner = null) : Exception(sentence, inner);
