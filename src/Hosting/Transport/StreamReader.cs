using System.Buffers;
using System.Buffers.Binary;
using MeshNet.Actors.Transport;

namespace MeshNet.Hosting.Transport;

/// <summary>Reads length-prefixed messages from one connection. Memory grows with the bytes received, not with the declared length.</summary>
internal sealed class StreamReader(
    Socket connection, IPEndPoint source, PacketNetworkOptions options, InboundBudget budget, NetworkCounters counters)
{
    private const int FirstBufferBytes = 64 * 1024;

    /// <summary>The sender closes idle connections; this longer timeout only catches a sender that has vanished.</summary>
    private TimeSpan IdleTimeout => options.IdleTimeout * 2;

    public async Task RunAsync(IPacketHandler handler, CancellationToken stop)
    {
        using (connection)
        {
            try
            {
                while (await ReadMessageAsync(handler, stop))
                {
                }
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                counters.ConnectionCut();
            }
            catch (Exception ended) when (ended is SocketException or OperationCanceledException or ObjectDisposedException)
            {
                // The peer closed or vanished, or the daemon is stopping; all complete messages were delivered.
            }
        }
    }

    /// <summary>False if the connection has been closed or must be closed.</summary>
    private async Task<bool> ReadMessageAsync(IPacketHandler handler, CancellationToken stop)
    {
        byte[] prefix = new byte[4];
        int first = await WithinAsync(IdleTimeout, token => connection.ReceiveAsync(prefix, token), stop);
        if (first == 0)
        {
            return false;
        }

        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(options.MessageTimeout);
        if (!await FillAsync(prefix.AsMemory(first), deadline.Token))
        {
            return false;
        }

        uint length = BinaryPrimitives.ReadUInt32BigEndian(prefix);
        if (length is 0 or > IPacketNetwork.StreamBytesMax)
        {
            counters.ConnectionCut();
            return false;
        }

        return await ReadBodyAsync((int)length, handler, deadline.Token);
    }

    private async Task<bool> ReadBodyAsync(int length, IPacketHandler handler, CancellationToken deadline)
    {
        byte[] buffer = [];
        int have = 0;
        try
        {
            while (have < length)
            {
                if (have == buffer.Length && !TryGrow(ref buffer, have, length))
                {
                    counters.ConnectionCut();
                    return false;
                }

                int room = Math.Min(buffer.Length, length) - have;
                int read = await connection.ReceiveAsync(buffer.AsMemory(have, room), deadline);
                if (read == 0)
                {
                    return false;
                }

                have += read;
            }

            handler.Receive(PacketKind.Stream, source, buffer.AsSpan(0, length));
            return true;
        }
        finally
        {
            Release(buffer);
        }
    }

    private bool TryGrow(ref byte[] buffer, int have, int length)
    {
        int wanted = Math.Min(length, Math.Max(FirstBufferBytes, buffer.Length * 2));
        byte[] larger = ArrayPool<byte>.Shared.Rent(wanted);
        if (!budget.TryTake(larger.Length))
        {
            ArrayPool<byte>.Shared.Return(larger);
            return false;
        }

        buffer.AsSpan(0, have).CopyTo(larger);
        Release(buffer);
        buffer = larger;
        return true;
    }

    private void Release(byte[] buffer)
    {
        if (buffer.Length > 0)
        {
            budget.Return(buffer.Length);
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private async Task<bool> FillAsync(Memory<byte> memory, CancellationToken deadline)
    {
        while (memory.Length > 0)
        {
            int read = await connection.ReceiveAsync(memory, deadline);
            if (read == 0)
            {
                return false;
            }

            memory = memory[read..];
        }

        return true;
    }

    /// <summary>Returns 0 bytes on timeout, so that an idle connection counts as closed by the peer, not as cut.</summary>
    private static async Task<int> WithinAsync(TimeSpan time, Func<CancellationToken, ValueTask<int>> read, CancellationToken stop)
    {
        using CancellationTokenSource idle = CancellationTokenSource.CreateLinkedTokenSource(stop);
        idle.CancelAfter(time);
        try
        {
            return await read(idle.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return 0;
        }
    }
}
