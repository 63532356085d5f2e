using System.Buffers.Binary;
using System.Security.Cryptography;
using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Paths;

/// <summary>Sends ICMP echo requests of an exact size that nobody may fragment, from inside a network namespace. Every ping of MeshNet goes through this class.</summary>
public sealed class EchoSocket : IDisposable
{
    /// <summary>Type, code and checksum, then a random mark that tells the replies from those to other sockets, then the ping's number.</summary>
    private const int EchoBytes = 12;
    private const int MarkOffset = 4;
    private const int NumberOffset = 8;
    private const int IPHeaderBytesMax = 60;

    private const int IPPROTO_IPV6 = 41;
    private const int IPV6_DONTFRAG = 62;

    private readonly Socket _socket;
    private readonly PingFormat _format;
    private readonly uint _mark = BitConverter.ToUInt32(RandomNumberGenerator.GetBytes(sizeof(uint)));

    /// <param name="family">Any address of the family to ping.</param>
    /// <param name="source">An address of the namespace; null for the one that its routes choose.</param>
    /// <param name="answered">Called from any thread with the number of each ping that is answered.</param>
    /// <exception cref="IOException">No socket can be opened in the namespace, or it lacks the source address.</exception>
    public EchoSocket(NetworkNamespace inside, IPAddress family, IPAddress? source, Action<uint> answered)
    {
        _format = PingFormat.For(family);
        _socket = inside.CreateSocket(_format.Family, SocketType.Raw, _format.Protocol);
        try
        {
            Configure(source);
        }
        catch (SocketException refusal)
        {
            _socket.Dispose();
            throw new IOException($"no ping can be sent from {source?.ToString() ?? "this host"}: {refusal.Message}", refusal);
        }

        Receiving = ReceiveAsync(answered);
        Receiving.Observe("the replies to pings");
    }

    /// <summary>Completes when the socket is closed or has failed.</summary>
    public Task Receiving { get; }

    /// <summary>Never blocks.</summary>
    /// <param name="packetBytes">The packet size, including the IP header; 0 for the smallest.</param>
    /// <returns>False if it could not be sent: there is no route, a rule drops it, or it exceeds the known path MTU.</returns>
    public bool Send(IPAddress to, int packetBytes, uint number)
    {
        byte[] echo = new byte[Math.Max(packetBytes - _format.HeaderBytes, EchoBytes)];
        echo[0] = _format.Request;
        BinaryPrimitives.WriteUInt32BigEndian(echo.AsSpan(MarkOffset), _mark);
        BinaryPrimitives.WriteUInt32BigEndian(echo.AsSpan(NumberOffset), number);

        // For ICMPv6 the kernel computes the checksum itself.
        BinaryPrimitives.WriteUInt16BigEndian(echo.AsSpan(2), InternetChecksum.Of(echo));
        try
        {
            return _socket.SendTo(echo, new IPEndPoint(to, 0)) > 0;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    public void Dispose() => _socket.Dispose();

    private void Configure(IPAddress? source)
    {
        _socket.Blocking = false;
        _socket.Ttl = ProbeTtl.Value;
        _socket.SetRawSocketOption(_format.FilterOption.Level, _format.FilterOption.Name, _format.RepliesOnly());
        if (_format.Family == AddressFamily.InterNetworkV6)
        {
            _socket.SetRawSocketOption(IPPROTO_IPV6, IPV6_DONTFRAG, BitConverter.GetBytes(1));
        }
        else
        {
            _socket.DontFragment = true;
        }

        _socket.Bind(new IPEndPoint(source ?? (_format.Family == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any), 0));
    }

    private async Task ReceiveAsync(Action<uint> answered)
    {
        // The kernel discards the rest of a longer reply.
        byte[] packet = new byte[IPHeaderBytesMax + EchoBytes];
        try
        {
            while (true)
            {
                int length = await _socket.ReceiveAsync(packet.AsMemory());

                // Only an IPv4 raw socket delivers the IP header.
                int start = _format.Family == AddressFamily.InterNetworkV6 ? 0 : (packet[0] & 0x0f) * sizeof(uint);
                if (length >= start + EchoBytes && packet[start] == _format.Reply && BinaryPrimitives.ReadUInt32BigEndian(packet.AsSpan(start + MarkOffset)) == _mark)
                {
                    answered(BinaryPrimitives.ReadUInt32BigEndian(packet.AsSpan(start + NumberOffset)));
                }
            }
        }
        catch (Exception ended) when (ended is SocketException or ObjectDisposedException)
        {
            // It was closed, or it failed, which its owner sees in this task.
        }
    }
}
