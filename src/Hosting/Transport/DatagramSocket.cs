using MeshNet.Actors.Transport;
using Tmds.Linux;

namespace MeshNet.Hosting.Transport;

/// <summary>One UDP socket and its receive loop, which reuses a single buffer.</summary>
public sealed class DatagramSocket : IDisposable
{
    private const int DatagramBytesMax = 65_535;

    /// <summary>IP_PMTUDISC_DO, and IPV6_PMTUDISC_DO.</summary>
    private const int NeverFragment = 2;

    private readonly Socket _socket;
    private readonly NetworkCounters _counters;

    public DatagramSocket(PacketNetworkOptions options, NetworkCounters counters)
    {
        _counters = counters;
        (_socket, IPEndPoint local) = GossipSockets.Create(options, SocketType.Dgram, ProtocolType.Udp);
        _socket.Blocking = false;
        try
        {
            SetBuffer(LibC.SO_RCVBUFFORCE, SocketOptionName.ReceiveBuffer, options.ReceiveBufferBytes);
            SetBuffer(LibC.SO_SNDBUFFORCE, SocketOptionName.SendBuffer, options.SendBufferBytes);
            _socket.Bind(local);
        }
        catch (SocketException error)
        {
            _socket.Dispose();
            throw PortException.Explain(options.Listen, "UDP", error);
        }
    }

    public int Port => ((IPEndPoint)_socket.LocalEndPoint!).Port;

    public void Send(IPEndPoint to, ReadOnlySpan<byte> packet)
    {
        try
        {
            // Never blocks: if the send buffer is full, the datagram is dropped, as it might be in the network.
            _socket.SendTo(packet, SocketFlags.None, to);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            _counters.DatagramRefused();
        }
    }

    /// <summary>Linux has no per-packet flag for this over IPv4, so the socket's mode is switched for one send.</summary>
    public void SendUnfragmented(IPEndPoint to, ReadOnlySpan<byte> packet)
    {
        (int level, int option) = to.AddressFamily == AddressFamily.InterNetworkV6 ? (LibC.SOL_IPV6, LibC.IPV6_MTU_DISCOVER) : (LibC.SOL_IP, LibC.IP_MTU_DISCOVER);
        Span<byte> mode = stackalloc byte[sizeof(int)];
        try
        {
            _socket.GetRawSocketOption(level, option, mode);
            _socket.SetRawSocketOption(level, option, BitConverter.GetBytes(NeverFragment));
            try
            {
                _socket.SendTo(packet, SocketFlags.None, to);
            }
            finally
            {
                _socket.SetRawSocketOption(level, option, mode);
            }
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.MessageSize)
        {
            // The kernel knows a smaller path MTU, which the missing reply tells the caller.
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            _counters.DatagramRefused();
        }
    }

    /// <summary>Receives on a thread of its own until disposed. Asynchronous I/O would wake three threads for each datagram, and wait behind the thread pool's queue.</summary>
    public Task RunAsync(IPacketHandler handler, CancellationToken stop) =>
        Task.Factory.StartNew(() => Receive(handler, stop), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public void Dispose() => _socket.Dispose();

    private void Receive(IPacketHandler handler, CancellationToken stop)
    {
        byte[] buffer = GC.AllocateUninitializedArray<byte>(DatagramBytesMax, pinned: true);
        IPEndPoint any = new(_socket.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any, 0);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                // Disposing of the socket shuts it down, which ends this wait.
                _socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
                EndPoint source = any;
                int length = _socket.ReceiveFrom(buffer, ref source);
                handler.Receive(PacketKind.Datagram, GossipSockets.Sender(source), buffer.AsSpan(0, length));
            }
            catch (SocketException)
            {
                // An ICMP "port unreachable" for an earlier datagram surfaces here. Detecting dead peers is left to membership.
            }
            catch (ObjectDisposedException) when (stop.IsCancellationRequested)
            {
                return;
            }
        }
    }

    private void SetBuffer(int forced, SocketOptionName limited, int bytes)
    {
        try
        {
            _socket.SetRawSocketOption(LibC.SOL_SOCKET, forced, BitConverter.GetBytes(bytes));
        }
        catch (SocketException)
        {
            // Not root: the kernel gives as much as net.core.rmem_max or wmem_max allows.
            _socket.SetSocketOption(SocketOptionLevel.Socket, limited, bytes);
        }
    }
}
