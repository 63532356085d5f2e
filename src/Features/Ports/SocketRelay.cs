using System.Buffers;
using MeshNet.Linux.Interop;
using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ports;

/// <summary>Copies bytes between two connections until both sides have closed, or one fails.</summary>
internal static class SocketRelay
{
    private const int BufferBytes = 64 * 1024;

    /// <returns>Null if the connection fails or times out.</returns>
    public static async Task<Socket?> ConnectAsync(
        NetworkNamespace host, IPAddress client, IngressTarget target, TimeSpan timeout)
    {
        Socket? socket = null;
        try
        {
            socket = host.CreateSocket(target.Address.AddressFamily, SocketType.Stream);
            ProxySource.Choose(socket, client, target);
            using CancellationTokenSource limit = new(timeout);
            await socket.ConnectAsync(target.Address, target.Port, limit.Token);
            return socket;
        }
        catch (Exception unreached) when (unreached is SocketException or OperationCanceledException or SystemCallException or ObjectDisposedException)
        {
            socket?.Dispose();
            return null;
        }
    }

    public static Task RunAsync(Socket one, Socket other)
    {
        one.NoDelay = true;
        other.NoDelay = true;
        return Task.WhenAll(PassAsync(one, other), PassAsync(other, one));
    }

    private static async Task PassAsync(Socket from, Socket to)
    {
        try
        {
            await CopyAsync(from, to);
        }
        catch (Exception broken) when (broken is SocketException or ObjectDisposedException)
        {
            // Closing both sockets propagates the failure to the other end.
            from.Dispose();
            to.Dispose();
        }
    }

    private static async Task CopyAsync(Socket from, Socket to)
    {
        while (true)
        {
            // A zero-byte read, so that an idle connection holds no buffer.
            await from.ReceiveAsync(Memory<byte>.Empty);
            byte[] buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
            try
            {
                int read = await from.ReceiveAsync(buffer);
                if (read == 0)
                {
                    to.Shutdown(SocketShutdown.Send);
                    return;
                }

                for (int sent = 0; sent < read;)
                {
                    sent += await to.SendAsync(buffer.AsMemory(sent, read - sent));
                }
            }
            finally
            {
                ArrayPool<byte>.Shared.Return(buffer);
            }
        }
    }
}
