using System.Net.NetworkInformation;
using System.Security.Cryptography;

namespace MeshNet.Node.Underlay;

/// <summary>Sends one ping of an exact size that neither routers nor the local kernel may fragment.</summary>
internal static class UnfragmentedPing
{
    /// <summary>The largest packet: .NET allows 65,500 bytes of payload.</summary>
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

    /// <summary>Type, code and checksum. The reply echoes the rest.</summary>
    private const int HeadBytes = 4;

    /// <summary>Random bytes that match a reply to its request among concurrent pings to one host.</summary>
    private const int MarkBytes = 12;

    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(400);

    /// <param name="address">The destination host.</param>
    /// <param name="packetBytes">The packet size, including the IP header.</param>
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
            // The packet exceeds the known path MTU, or there is no route.
            return false;
        }
    }

    /// <summary>.NET's ping disables fragmentation only for IPv4: the kernel would fragment IPv6 once it knows the path MTU.</summary>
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
                // A reply to another ping.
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

    /// <summary>A set bit blocks that ICMPv6 type.</summary>
    private static byte[] RepliesOnly()
    {
        byte[] filter = new byte[FilterBytes];
        filter.AsSpan().Fill(byte.MaxValue);
        filter[EchoReply / 8] &= unchecked((byte)~(1 << (EchoReply % 8)));
        return filter;
    }
}
