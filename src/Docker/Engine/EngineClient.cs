using Docker.DotNet;
using Docker.DotNet.Handler.Abstractions;
using Docker.DotNet.NativeHttp;

namespace MeshNet.Docker.Engine;

/// <summary>Docker.DotNet over the engine's unix socket. Opens no connection before the first call; safe for concurrent use.</summary>
public static class EngineClient
{
    /// <summary>
    /// Further requests wait for a free connection, silently and within their own timeout. Docker.DotNet's native transport defaults to ten,
    /// and each open event stream takes one.
    /// </summary>
    private const int Connections = 32;

    /// <summary>Pins no API version, so that the engine can be upgraded under a running daemon; every field read exists since API 1.24.</summary>
    /// <param name="socketPath">The engine's socket; the host of the address below is never looked up.</param>
    /// <param name="activation">Keeps the client from socket-activating a stopped engine; null for interactive commands.</param>
    public static DockerClient Open(string socketPath, EngineLimits? limits = null, SocketActivation? activation = null) => new DockerClientBuilder()
        .WithEndpoint(new Uri("http://docker"))
        .WithTimeout(Timeout.InfiniteTimeSpan)
        .WithAuthProvider(new Wrapping(socketPath, limits ?? new()))
        .WithTransportOptions(new NativeHttpTransportOptions
        {
            ConfigureHandler = handler => Configure(handler, socketPath, activation),
        })
        .Build();

    /// <inheritdoc cref="Open"/>
    public static EngineExtras OpenExtras(string socketPath, SocketActivation? activation = null)
    {
        SocketsHttpHandler sockets = new();
        Configure(sockets, socketPath, activation);
        EngineTransport transport = new(socketPath, new()) { InnerHandler = sockets };
        return new(new HttpClient(transport) { BaseAddress = new("http://docker") });
    }

    private static void Configure(SocketsHttpHandler handler, string socketPath, SocketActivation? activation)
    {
        handler.UseProxy = false;
        handler.UseCookies = false;
        handler.AllowAutoRedirect = false;
        handler.MaxConnectionsPerServer = Connections;
        handler.ConnectCallback = async (_, cancellation) => await ConnectAsync(socketPath, activation, cancellation);
    }

    private static async Task<Stream> ConnectAsync(string path, SocketActivation? activation, CancellationToken cancellationToken)
    {
        if (activation?.WouldStartEngine() == true)
        {
            throw new SocketException((int)SocketError.ConnectionRefused);
        }

        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>The auth provider is the library's only hook for wrapping its HTTP handler.</summary>
    private sealed class Wrapping(string socketPath, EngineLimits limits) : IAuthProvider
    {
        public bool TlsEnabled => false;

        public HttpMessageHandler ConfigureHandler(HttpMessageHandler handler) =>
            new EngineTransport(socketPath, limits) { InnerHandler = handler };
    }
}
