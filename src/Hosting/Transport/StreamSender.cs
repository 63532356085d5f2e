using System.Buffers.Binary;
using System.Threading.Channels;

namespace MeshNet.Hosting.Transport;

/// <summary>
/// The queue and connection for one peer: connects on the first message and closes after the idle timeout. Undeliverable messages are dropped and counted; the
/// protocols above retry what matters.
/// </summary>
internal sealed class StreamSender(IPEndPoint peer, PacketNetworkOptions options, NetworkCounters counters, CancellationToken stop)
{
    private const int TCP_MAXSEG = 2;
    private const int TCP_USER_TIMEOUT = 18;

    /// <summary>With its headers, a segment fits the smallest IPv6 MTU, 1,280 bytes. Larger ones would stall on a narrow path that drops ICMP.</summary>
    private const int SegmentBytesMax = 1220;

    /// <summary>
    /// How long sent data may stay unacknowledged. After an outage, TCP's back-off would delay the next retransmission by about the length of the outage,
    /// whereas a new connection works at once.
    /// </summary>
    private const int UserTimeoutMilliseconds = 5_000;

    private readonly Channel<ReadOnlyMemory<byte>> _queue = Channel.CreateBounded<ReadOnlyMemory<byte>>(
        new BoundedChannelOptions(options.QueuedMessagesMax) { SingleReader = true });

    private Socket? _connection;
    private long _queuedBytes;
    private volatile bool _ended;

    public IPEndPoint Peer => peer;

    public Task Completion { get; set; } = Task.CompletedTask;

    /// <summary>False if this sender has stopped, so that the message needs a new one.</summary>
    public bool TryEnqueue(ReadOnlyMemory<byte> packet, out bool isFull)
    {
        isFull = false;
        long bytes = Interlocked.Add(ref _queuedBytes, packet.Length);
        if (bytes <= options.QueuedBytesMax && _queue.Writer.TryWrite(packet))
        {
            return true;
        }

        Interlocked.Add(ref _queuedBytes, -packet.Length);
        isFull = !_ended;
        return isFull;
    }

    public async Task RunAsync()
    {
        try
        {
            while (await WaitAsync())
            {
                while (_queue.Reader.TryRead(out ReadOnlyMemory<byte> packet))
                {
                    Interlocked.Add(ref _queuedBytes, -packet.Length);
                    await DeliverAsync(packet);
                }
            }
        }
        catch (Exception broken) when (broken is SocketException or OperationCanceledException)
        {
            // The message being sent is lost with the connection.
            counters.StreamsFailed(1);
        }
        finally
        {
            Close();
            End();
        }
    }

    /// <summary>False if the idle timeout expired and no message arrived at the last moment.</summary>
    private async Task<bool> WaitAsync()
    {
        using CancellationTokenSource idle = CancellationTokenSource.CreateLinkedTokenSource(stop);
        idle.CancelAfter(options.IdleTimeout);
        try
        {
            return await _queue.Reader.WaitToReadAsync(idle.Token);
        }
        catch (OperationCanceledException)
        {
            _ended = true;
            _queue.Writer.TryComplete();
            return !stop.IsCancellationRequested && _queue.Reader.TryPeek(out _);
        }
    }

    /// <summary>Sends on the existing connection, and reconnects once if the peer has closed it, for example by restarting.</summary>
    private async Task DeliverAsync(ReadOnlyMemory<byte> packet)
    {
        if (_connection is not null && !IsClosedByPeer(_connection))
        {
            try
            {
                await SendAsync(_connection, packet);
                return;
            }
            catch (SocketException)
            {
                // Retried below; the peer discards duplicates.
            }
        }

        Close();
        _connection = await ConnectAsync();
        await SendAsync(_connection, packet);
    }

    private async Task<Socket> ConnectAsync()
    {
        Socket connection = new(peer.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        connection.SetRawSocketOption((int)SocketOptionLevel.Tcp, TCP_USER_TIMEOUT, BitConverter.GetBytes(UserTimeoutMilliseconds));
        connection.SetRawSocketOption((int)SocketOptionLevel.Tcp, TCP_MAXSEG, BitConverter.GetBytes(SegmentBytesMax));
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(options.ConnectTimeout);
        try
        {
            await connection.ConnectAsync(peer, deadline.Token);
            counters.Opened();
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private async Task SendAsync(Socket connection, ReadOnlyMemory<byte> packet)
    {
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(options.MessageTimeout);
        byte[] prefix = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(prefix, packet.Length);
        await SendAllAsync(connection, prefix, deadline.Token);
        await SendAllAsync(connection, packet, deadline.Token);
    }

    private static async Task SendAllAsync(Socket connection, ReadOnlyMemory<byte> bytes, CancellationToken deadline)
    {
        while (bytes.Length > 0)
        {
            bytes = bytes[await connection.SendAsync(bytes, deadline)..];
        }
    }

    /// <summary>The peer never sends data on an outgoing connection, so a readable socket means that it was closed.</summary>
    private static bool IsClosedByPeer(Socket connection) => connection.Poll(0, SelectMode.SelectRead);

    private void Close()
    {
        if (_connection is not null)
        {
            _connection.Dispose();
            _connection = null;
            counters.Closed();
        }
    }

    private void End()
    {
        _ended = true;
        _queue.Writer.TryComplete();
        while (_queue.Reader.TryRead(out _))
        {
            counters.StreamsFailed(1);
        }
    }
}
