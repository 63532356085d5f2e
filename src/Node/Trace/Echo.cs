using System.Buffers.Binary;
using System.Diagnostics;
using System.Security.Cryptography;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Overlay;

namespace MeshNet.Node.Trace;

/// <summary>Sends Don't Fragment pings from inside a network namespace, so that a container needs no ping program.</summary>
/// <param name="from">The namespace whose interfaces and routes are used.</param>
/// <param name="source">An address of that namespace; null for the one that its routes choose.</param>
public sealed class Echo(NetworkNamespace from, IPAddress? source = null)
{
    private const int IPHeaderBytesMax = 60;
    private const int HeaderBytes = 8;

    /// <summary>Type, code and checksum. The reply echoes the rest.</summary>
    private const int HeadBytes = 4;

    private const int IPPROTO_IPV6 = 41;
    private const int IPV6_DONTFRAG = 62;

    /// <summary>One packet may be lost on a good path.</summary>
    private const int DefaultTries = 3;

    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(400);

    /// <summary>The total duration of an unanswered probe.</summary>
    public static readonly TimeSpan Longest = Timeout * DefaultTries;

    /// <summary>How many packets a probe sends until one is answered.</summary>
    public int Tries { get; init; } = DefaultTries;

    /// <param name="to">The destination.</param>
    /// <param name="packetBytes">The packet size, including the IP header.</param>
    /// <returns>The round-trip time; null if no reply came or a packet of this size could not be sent.</returns>
    /// <exception cref="IOException">No socket can be opened in the namespace.</exception>
    public async Task<TimeSpan?> TryAsync(IPAddress to, int packetBytes, CancellationToken cancellation)
    {
        PingFormat format = PingFormat.For(to);
        using Socket socket = from.CreateSocket(format.Family, SocketType.Raw, format.Protocol);
        socket.SetRawSocketOption(format.FilterOption.Level, format.FilterOption.Name, format.RepliesOnly());
        if (format.Family == AddressFamily.InterNetworkV6)
        {
            socket.SetRawSocketOption(IPPROTO_IPV6, IPV6_DONTFRAG, BitConverter.GetBytes(1));
        }
        else
        {
            socket.DontFragment = true;
        }

        if (source is not null)
        {
            socket.Bind(new IPEndPoint(source, 0));
        }

        for (int attempt = 0; attempt < Tries; attempt++)
        {
            if (await TryOnceAsync(socket, to, Write(format.Request, packetBytes - format.HeaderBytes), cancellation).ConfigureAwait(false) is { } took)
            {
                return took;
            }
        }

        return null;
    }

    private static async Task<TimeSpan?> TryOnceAsync(Socket socket, IPAddress to, byte[] request, CancellationToken cancellation)
    {
        byte[] reply = new byte[IPHeaderBytesMax + request.Length];
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Timeout);
        long begin = Stopwatch.GetTimestamp();
        try
        {
            await socket.ConnectAsync(new IPEndPoint(to, 0), limit.Token).ConfigureAwait(false);
            await socket.SendAsync(request, limit.Token).ConfigureAwait(false);
            int received;
            do
            {
                received = await socket.ReceiveAsync(reply, limit.Token).ConfigureAwait(false);
            }
            while (!reply.AsSpan(0, received).EndsWith(request.AsSpan(HeadBytes)));

            return Stopwatch.GetElapsedTime(begin);
        }
        catch (SocketException)
        {
            // There is no route, or the packet exceeds the known path MTU.
            return null;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>An echo request with a random payload that identifies its reply.</summary>
    private static byte[] Write(byte type, int bytes)
    {
        byte[] message = new byte[Math.Max(bytes, HeaderBytes)];
        RandomNumberGenerator.Fill(message.AsSpan(HeadBytes));
        message[0] = type;
        // For ICMPv6 the kernel computes the checksum itself.
        BinaryPrimitives.WriteUInt16BigEndian(message.AsSpan(2), InternetChecksum.Of(message));
        return message;
    }
}
