namespace MeshNet.Contracts.Client;

/// <summary>Connects to the local daemon over its unix socket.</summary>
public static class OwnSocket
{
    /// <summary>The socket's file in the run directory.</summary>
    public const string Name = "meshnet.sock";

    public static SocketsHttpHandler Handler(string path) => new()
    {
        ConnectCallback = (_, cancellation) => ConnectAsync(path, cancellation),
        UseProxy = false,
    };

    private static async ValueTask<Stream> ConnectAsync(string path, CancellationToken cancellation)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
