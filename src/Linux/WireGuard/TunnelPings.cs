using System.Buffers.Binary;
using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.WireGuard;

/// <summary>ICMP echo inside the tunnel's namespace, which the far kernel answers without its daemon. The socket is opened by the first ping. Thread-safe.</summary>
public sealed class TunnelPings : IDisposable
{
    private const byte EchoRequest = 8;
    private const byte EchoReply = 0;

    /// <summary>The ICMP header (RFC 792), then the ping's number.</summary>
    private const int EchoBytes = 12;
    private const int IdentifierOffset = 4;
    private const int NumberOffset = 8;
    private const int IPv4HeaderBytes = 20;

    /// <summary>Tells the answers from those to other programs: "mn" in ASCII.</summary>
    private const ushort Identifier = 0x6d6e;

    private readonly Lock _lock = new();
    private NetworkNamespace? _inside;
    private Socket? _socket;
    private IPAddress? _source;

    /// <summary>Raised from any thread, with the number of a ping that was answered.</summary>
    public event Action<uint>? Answered;

    /// <summary>Never blocks.</summary>
    /// <returns>False if it could not be sent: there is no tunnel, or no peer with an endpoint has that address.</returns>
    public bool Send(IPAddress source, IPAddress to, uint number)
    {
        Span<byte> echo = stackalloc byte[EchoBytes];
        echo.Clear();
        echo[0] = EchoRequest;
        BinaryPrimitives.WriteUInt16BigEndian(echo[IdentifierOffset..], Identifier);
        BinaryPrimitives.WriteUInt32BigEndian(echo[NumberOffset..], number);
        BinaryPrimitives.WriteUInt16BigEndian(echo[2..], InternetChecksum.Of(echo));
        lock (_lock)
        {
            try
            {
                return Open(source)?.SendTo(echo, new IPEndPoint(to, 0)) > 0;
            }
            catch (Exception refusal) when (refusal is SocketException or IOException)
            {
                return false;
            }
        }
    }

    public void Dispose() => Use(null);

    /// <param name="inside">Null closes the socket, which would keep its namespace alive.</param>
    internal void Use(NetworkNamespace? inside)
    {
        lock (_lock)
        {
            if (_inside != inside)
            {
                Close();
                _inside = inside;
            }
        }
    }

    private Socket? Open(IPAddress source)
    {
        if (_inside is not null && !source.Equals(_source))
        {
            Close();
            _socket = _inside.CreateSocket(AddressFamily.InterNetwork, SocketType.Raw, ProtocolType.Icmp);
            _socket.Blocking = false;
            _socket.Bind(new IPEndPoint(source, 0));
            _source = source;
            ListenAsync(_socket).ObserveLoop("the pings in the tunnel");
        }

        return _socket;
    }

    private void Close()
    {
        _socket?.Dispose();
        (_socket, _source) = (null, null);
    }

    private async Task ListenAsync(Socket socket)
    {
        // One byte more than an answer, so that longer packets have another length.
        byte[] packet = new byte[IPv4HeaderBytes + EchoBytes + 1];
        try
        {
            while (true)
            {
                int length = await socket.ReceiveAsync(packet.AsMemory()).ConfigureAwait(false);
                ReadOnlySpan<byte> echo = packet.AsSpan(IPv4HeaderBytes);
                if (length == IPv4HeaderBytes + EchoBytes && echo[0] == EchoReply && BinaryPrimitives.ReadUInt16BigEndian(echo[IdentifierOffset..]) == Identifier)
                {
                    Answered?.Invoke(BinaryPrimitives.ReadUInt32BigEndian(echo[NumberOffset..]));
                }
            }
        }
        catch (Exception ended) when (ended is SocketException or ObjectDisposedException)
        {
            // It was closed, or it failed and the next ping opens another.
            lock (_lock)
            {
                if (_socket == socket)
                {
                    Close();
                }
            }
        }
    }
}
