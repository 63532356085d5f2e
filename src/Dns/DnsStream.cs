using System.Buffers.Binary;
using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>DNS over TCP: each message has a two-byte length prefix (RFC 1035 section 4.2.2).</summary>
internal static class DnsStream
{
    private const int LengthBytes = 2;

    /// <summary>Reads a message; null at the end of the connection.</summary>
    /// <exception cref="IOException">The connection broke, or ended within a message.</exception>
    public static async Task<byte[]?> ReadAsync(Stream stream, CancellationToken cancellation)
    {
        byte[] length = new byte[LengthBytes];
        int read = await stream.ReadAtLeastAsync(length, LengthBytes, throwOnEndOfStream: false, cancellation);
        if (read == 0)
        {
            return null;
        }

        if (read < LengthBytes)
        {
            throw new EndOfStreamException("the connection ended within a length prefix");
        }

        byte[] message = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await stream.ReadExactlyAsync(message, cancellation);
        return message;
    }

    public static async Task WriteAsync(Stream stream, ReadOnlyMemory<byte> message, CancellationToken cancellation)
    {
        // One write: some resolver libraries fail on a segment that holds only the length.
        byte[] framed = new byte[LengthBytes + message.Length];
        BinaryPrimitives.WriteUInt16BigEndian(framed, (ushort)message.Length);
        message.CopyTo(framed.AsMemory(LengthBytes));
        await stream.WriteAsync(framed, cancellation);
    }

    /// <summary>Connects, sends the query and waits for the matching reply.</summary>
    /// <exception cref="IOException">The connection broke, or the reply is malformed or does not match the query.</exception>
    /// <exception cref="SocketException">The connection was refused.</exception>
    public static async Task<byte[]> ExchangeAsync(Socket socket, EndPoint server, byte[] query, CancellationToken cancellation)
    {
        await socket.ConnectAsync(server, cancellation);
        await using NetworkStream stream = new(socket, ownsSocket: false);
        await WriteAsync(stream, query, cancellation);
        byte[] reply = await ReadAsync(stream, cancellation)
            ?? throw new EndOfStreamException($"{server} closed the connection without a reply");
        return DnsReply.Matches(query, reply, out _) && DnsReply.IsComplete(reply)
            ? reply
            : throw new IOException($"{server} sent a malformed reply or answered a different question");
    }
}

/// <summary>The transport that a query arrived on, which is also used to forward it.</summary>
public enum DnsTransport
{
    Datagram,
    Stream,
}
