using MeshNet.Node.Api;
using MeshNet.Node.Daemon;
using MeshNet.Node.Plugin;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace MeshNet.Node.DockerApi;

/// <summary>Serves the mesh's read-only Docker API on a Unix socket. Containers mount the socket's directory, so that is never removed or replaced.</summary>
/// <param name="onDefect">Called with an exception that is a bug, for the log.</param>
internal sealed class DockerApiServer(string socketPath, DockerRoutes routes, Action<Exception> onDefect) : IHttpApplication<HttpContext>, IAsyncDisposable
{
    /// <summary>Bounds the filters too.</summary>
    /// <limit of="Docker API" beyond="status 414">Bytes in a request line, with its filters</limit>
    private const int RequestLineBytesMax = 8 * 1024;

    /// <summary>Like Docker's own socket, because labels can hold secrets.</summary>
    private const UnixFileMode SocketMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;
    private const UnixFileMode DirectoryMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.GroupRead | UnixFileMode.GroupExecute;

    private KestrelServer? _kestrel;

    /// <summary>Can be retried after a failure.</summary>
    /// <exception cref="ControlException">The socket cannot be served now.</exception>
    public async Task StartAsync()
    {
        KestrelServerOptions options = new() { AddServerHeader = false };
        options.Limits.MaxRequestLineSize = RequestLineBytesMax;
        options.Limits.MaxConcurrentConnections = DescriptorBudget.Current.DockerApiConnections;
        options.ListenUnixSocket(socketPath);
        SocketTransportFactory sockets = new(Options.Create(new SocketTransportOptions()), NullLoggerFactory.Instance);
        KestrelServer kestrel = new(Options.Create(options), sockets, NullLoggerFactory.Instance);
        try
        {
            PrepareDirectory();
            SocketFile.MakeFree(socketPath, "docker-api.socket");
            await kestrel.StartAsync(this, CancellationToken.None).ConfigureAwait(false);
            File.SetUnixFileMode(socketPath, SocketMode);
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
            await _kestrel.StopAsync(new CancellationToken(canceled: true)).ConfigureAwait(false);
            _kestrel.Dispose();
        }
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
