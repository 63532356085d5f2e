using System.Net.NetworkInformation;
using System.Security.Cryptography;

namespace MeshNet.Node.Underlay;

/// <summary>One ping of an exact size, which nobody on the way may cut into pieces, nor the own kernel.</summary>
internal static class UnfragmentedPing
{
    /// <summary>The largest that can be sent: .NET takes 65,500 bytes of data.</summary>
    public const int BytesMax = DataMax + Ipv4Headers;

    private const int DataMax = 65_500;
    private const int Ipv4Headers = 28;
    private const int Ipv6Header = 40;
    private const int TimeToLive = 64;

    private const int IPPROTO_IPV6 = 41;
    private const int IPPROTO_ICMPV6 = 58;
    private const int IPV6_DONTFRAG = 62;
    private const int ICMPV6_FILTER = 1;
    private const int FilterBytes = 32;
    private const byte EchoRequest = 128;
    private const byte EchoReply = 129;

    /// <summary>Type, code and checksum. What follows, the reply gives back.</summary>
    private const int HeadBytes = 4;

    /// <summary>By which a reply is known: other pings get theirs from the same host.</summary>
    private const int MarkBytes = 12;

    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(400);

    /// <param name="address">Of a host.</param>
    /// <param name="packetBytes">Of the whole packet, from its IP header on.</param>
    /// <param name="cancellation">Gives up.</param>
    public static Task<bool> PassesAsync(IPAddress address, int packetBytes, CancellationToken cancellation) =>
        address.AddressFamily == AddressFamily.InterNetworkV6
            ? PassesOverIpv6Async(address, packetBytes - Ipv6Header, cancellation)
            : PassesOverIpv4Async(address, packetBytes - Ipv4Headers, cancellation);

    private static async Task<bool> PassesOverIpv4Async(IPAddress address, int dataBytes, CancellationToken cancellation)
    {
        using Ping ping = new();
        try
        {
            PingOptions whole = new(TimeToLive, dontFragment: true);
            PingReply reply = await ping.SendPingAsync(address, Timeout, new byte[dataBytes], whole, cancellation).ConfigureAwait(false);
            return reply.Status == IPStatus.Success;
        }
        catch (PingException)
        {
            // The kernel already knows that the packet is too large for the path, or there is no way there.
            return false;
        }
    }

    /// <summary>.NET's ping keeps only IPv4 in one piece: the kernel would cut the next one once it knows of the narrow path.</summary>
    private static async Task<bool> PassesOverIpv6Async(IPAddress address, int messageBytes, CancellationToken cancellation)
    {
        using Socket socket = new(AddressFamily.InterNetworkV6, SocketType.Raw, ProtocolType.IcmpV6);
        socket.SetRawSocketOption(IPPROTO_ICMPV6, ICMPV6_FILTER, RepliesOnly());
        socket.SetRawSocketOption(IPPROTO_IPV6, IPV6_DONTFRAG, BitConverter.GetBytes(1));
        byte[] request = new byte[messageBytes];
        request[0] = EchoRequest;
        RandomNumberGenerator.Fill(request.AsSpan(HeadBytes, MarkBytes));
        byte[] reply = new byte[HeadBytes + MarkBytes];
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Timeout);
        try
        {
            await socket.ConnectAsync(new IPEndPoint(address, 0), limit.Token).ConfigureAwait(false);
            await socket.SendAsync(request, limit.Token).ConfigureAwait(false);
            while (await socket.ReceiveAsync(reply, limit.Token).ConfigureAwait(false) < reply.Length
                || !reply.AsSpan(HeadBytes).SequenceEqual(request.AsSpan(HeadBytes, MarkBytes)))
            {
                // Somebody else's.
            }

            return true;
        }
        catch (SocketException)
        {
            // As for IPv4.
            return false;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>A set bit keeps out the messages of its number.</summary>
    private static byte[] RepliesOnly()
    {
        byte[] filter = new byte[FilterBytes];
        filter.AsSpan().Fill(byte.MaxValue);
        filter[EchoReply / 8] &= unchecked((byte)~(1 << (EchoReply % 8)));
        return filter;
    }
}
