using MeshNet.Contracts;
using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Paths;

namespace MeshNet.Diagnostics.Trace;

/// <summary>
/// Captures the pings between two containers on the interface of one: outgoing packets after its firewall, incoming ones before it. This shows where a lost ping was
/// dropped.
/// </summary>
internal sealed class PingWatch : IDisposable
{
    /// <summary>ETH_P_ALL in network byte order: only with it does a packet socket see outgoing packets.</summary>
    private const ProtocolType Everything = (ProtocolType)0x0300;

    private const int PacketBytesMax = 65_536;

    private readonly Socket _socket;
    private readonly PingFormat _format;
    private readonly byte[] _own;
    private readonly byte[] _peer;
    private volatile TraceHeard _heard = new(false, false, false, false);

    /// <exception cref="IOException">No socket can be opened in the namespace.</exception>
    public PingWatch(NetworkNamespace inside, IPAddress own, IPAddress peer)
    {
        _format = PingFormat.For(peer);
        (_own, _peer) = (own.GetAddressBytes(), peer.GetAddressBytes());
        _socket = inside.CreateSocket(AddressFamily.Packet, SocketType.Dgram, Everything);
        WatchAsync().Observe("the packet capture of a trace");
    }

    /// <summary>What has been captured so far.</summary>
    public TraceHeard Heard => _heard;

    public void Dispose() => _socket.Dispose();

    private async Task WatchAsync()
    {
        byte[] packet = new byte[PacketBytesMax];
        while (true)
        {
            try
            {
                int received = await _socket.ReceiveAsync(packet);
                _heard = Add(_heard, packet.AsSpan(0, received));
            }
            catch (Exception end) when (end is ObjectDisposedException or SocketException)
            {
                // The trace is done, or the container is gone.
                return;
            }
        }
    }

    private TraceHeard Add(TraceHeard heard, ReadOnlySpan<byte> packet)
    {
        byte? type = _format.Read(packet, out ReadOnlySpan<byte> source, out ReadOnlySpan<byte> target);
        bool leaves = source.SequenceEqual(_own) && target.SequenceEqual(_peer);
        bool arrives = source.SequenceEqual(_peer) && target.SequenceEqual(_own);
        bool asks = type == _format.Request;
        bool answers = type == _format.Reply;
        return (asks, answers, leaves, arrives) switch
        {
            (true, _, true, _) => heard with { Asked = true },
            (_, true, _, true) => heard with { WasAnswered = true },
            (true, _, _, true) => heard with { WasAsked = true },
            (_, true, true, _) => heard with { Answered = true },
            _ => heard,
        };
    }
}
