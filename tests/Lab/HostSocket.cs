using System.Net.Sockets;

namespace MeshNet.Lab.Tests;

/// <summary>Asks a daemon of a host on its unix socket from this process: a curl for each question took a quarter of the tests' processor time.</summary>
internal static class HostSocket
{
    private static readonly TimeSpan Timeout = LabTimeout.With(TimeSpan.FromSeconds(5));

    /// <param name="socket">The file as this machine sees it.</param>
    /// <param name="path">For example /networks.</param>
    /// <returns>The answer's body; empty if nobody answered in time, or with an error.</returns>
    public static async Task<string> Get(string socket, string path)
    {
        using SocketsHttpHandler handler = new() { ConnectCallback = (_, cancellation) => Connect(socket, cancellation) };
        using HttpClient client = new(handler) { Timeout = Timeout };
        try
        {
            return await client.GetStringAsync($"http://host{path}");
        }
        catch (Exception silent) when (silent is HttpRequestException or OperationCanceledException)
        {
            return "";
        }
    }

    private static async ValueTask<Stream> Connect(string path, CancellationToken cancellation)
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
