using MeshNet.Contracts;
using MeshNet.Docker.Plugin;
using MeshNet.Hosting.Service;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace MeshNet.Docker.Api;

/// <summary>Serves the mesh's read-only Docker API on a Unix socket. Containers mount the socket's directory, so that is never removed or replaced.</summary>
/// <param name="onDefect">Called with an exception that is a bug, for the log.</param>
/// <param name="handover">Keeps the socket open across restarts, so that calls wait instead of failing: caddy-docker-proxy drops all its sites after one failed call.</param>
public sealed class DockerApiServer(
    string socketPath, DockerRoutes routes, Action<Exception> onDefect, SocketHandover? handover = null)
    : IHttpApplication<HttpContext>, IAsyncDisposable
{
    /// <summary>Bounds the filters too.</summary>
    /// <limit of="Docker API" beyond="status 414">Bytes in a request line, with its filters</limit>
    private const int RequestLineBytesMax = 8 * 1024;

    /// <summary>Like Docker's own socket, because labels can hold secrets.</summary>
    private const UnixFileMode SocketMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;
    private const UnixFileMode DirectoryMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.GroupRead | UnixFileMode.GroupExecute;

    /// <summary>How long a stop waits for the calls in progress.</summary>
    private static readonly TimeSpan s_drain = TimeSpan.FromMilliseconds(250);

    private KestrelServer? _kestrel;
    private Socket? _listener;
    private bool _isKept;

    /// <summary>.NET deletes the file that a socket was bound to when it closes the socket. So the socket is bound to this name, and then renamed.</summary>
    private string BoundPath => socketPath + "~";

    /// <summary>Can be retried after a failure.</summary>
    /// <exception cref="ControlException">The socket cannot be served now.</exception>
    public async Task StartAsync()
    {
        KestrelServerOptions options = new() { AddServerHeader = false };
        options.Limits.MaxRequestLineSize = RequestLineBytesMax;
        options.Limits.MaxConcurrentConnections = DescriptorBudget.Current.DockerApiConnections;
        SocketTransportFactory sockets = new(Options.Create(new SocketTransportOptions()), NullLoggerFactory.Instance);
        KestrelServer kestrel = new(Options.Create(options), sockets, NullLoggerFactory.Instance);
        try
        {
            _listener ??= TakeInherited() ?? Listen();
            options.ListenHandle((ulong)_listener.Handle);
            await kestrel.StartAsync(this, CancellationToken.None);
            _isKept = handover?.KeepListener(_listener) == true;
            _kestrel = kestrel;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or SocketException or PluginSocketException)
        {
            kestrel.Dispose();
            throw ControlException.Unavailable(
                $"the mesh's Docker API cannot be served at {socketPath}: {failure.Message.TrimEnd('.')}. The daemon retries; meshnet.docker-api.socket sets another path",
                failure);
        }
    }

    /// <summary>Aborts the event streams, which never end by themselves.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_kestrel is not null)
        {
            using CancellationTokenSource drained = new(s_drain);
            await _kestrel.StopAsync(drained.Token);
            _kestrel.Dispose();
        }

        _listener?.Dispose();
        if (_listener is not null && !_isKept && File.Exists(socketPath))
        {
            File.Delete(socketPath);
        }

        _listener = null;
    }

    HttpContext IHttpApplication<HttpContext>.CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    Task IHttpApplication<HttpContext>.ProcessRequestAsync(HttpContext context) => routes.ServeAsync(context);

    void IHttpApplication<HttpContext>.DisposeContext(HttpContext context, Exception? exception)
    {
        // A client that disconnects cancels its request.
        if (exception is not (null or OperationCanceledException))
        {
            onDefect(exception);
        }
    }

    /// <summary>Null if there is none, or its path was changed or deleted meanwhile.</summary>
    private Socket? TakeInherited()
    {
        Socket? inherited = handover?.TakeListener();
        if (inherited?.LocalEndPoint?.ToString() == BoundPath && File.Exists(socketPath))
        {
            return inherited;
        }

        inherited?.Dispose();
        return null;
    }

    private Socket Listen()
    {
        PrepareDirectory();
        SocketFile.MakeFree(socketPath, "docker-api.socket");
        SocketFile.MakeFree(BoundPath, "docker-api.socket");
        Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            listener.Bind(new UnixDomainSocketEndPoint(BoundPath));
            listener.Listen();
            File.SetUnixFileMode(BoundPath, SocketMode);
            File.Move(BoundPath, socketPath, overwrite: true);
            return listener;
        }
        catch
        {
            listener.Dispose();
            throw;
        }
    }

    /// <summary>A directory that exists keeps its owner and mode: the operator may have chosen them, or Docker made it for a mount.</summary>
    private void PrepareDirectory()
    {
        string directory = Path.GetDirectoryName(socketPath)!;
        if (!Directory.Exists(directory))
        {
            // The unit's umask would keep out a container that has only the group.
            Directory.CreateDirectory(directory).UnixFileMode = DirectoryMode;
        }
        else if (Directory.Exists(socketPath))
        {
            // Docker makes an empty directory here if a container mounts the socket itself while it is absent.
            Directory.Delete(socketPath);
        }
    }
}
