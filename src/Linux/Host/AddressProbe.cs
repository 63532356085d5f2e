using System.Buffers.Binary;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Host;

/// <summary>
/// Finds the holder of an IPv4 address with an ARP probe, which has no sender address (RFC 5227, 2.1.1). Unlike the kernel's neighbour table, the result is
/// never stale.
/// </summary>
public static class AddressProbe
{
    /// <summary>ETH_P_ARP in network byte order.</summary>
    private const ProtocolType Arp = (ProtocolType)0x0608;

    private const ushort EtherTypeArp = 0x0806;
    private const ushort EtherTypeIPv4 = 0x0800;
    private const ushort Request = 1;
    private const int FrameBytes = 60;
    private const int Tries = 3;

    /// <summary>The timeout of each probe. A machine on the same link replies within a millisecond.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromMilliseconds(70);

    /// <summary>Probes from the calling thread's network namespace.</summary>
    public static async Task<MacAddress?> FindHereAsync(IPAddress address, CancellationToken cancellation)
    {
        using NetworkNamespace host = NetworkNamespace.OpenCurrent();
        return await FindAsync(host, address, cancellation);
    }

    /// <returns>The holder's MAC; null if there is no reply, or the address is on none of this host's links.</returns>
    /// <exception cref="IOException">The kernel refuses.</exception>
    public static async Task<MacAddress?> FindAsync(NetworkNamespace host, IPAddress address, CancellationToken cancellation)
    {
        using RoutingNetlink netlink = RoutingNetlink.Open(host);
        if (netlink.Routes.ListTo(address).FirstOrDefault() is not { Gateway: null, Refusal: null, LinkIndex: { } index }
            || netlink.Links.Find(index) is not { Mac: { } own })
        {
            return null;
        }

        using Socket socket = host.CreateSocket(AddressFamily.Packet, SocketType.Raw, Arp);
        byte[] question = Write(address, own);
        for (int attempt = 0; attempt < Tries; attempt++)
        {
            socket.SendTo(question, SocketFlags.None, OnLink(index));
            if (await ListenAsync(socket, address, cancellation) is { } holder)
            {
                return holder;
            }
        }

        return null;
    }

    private static async Task<MacAddress?> ListenAsync(Socket socket, IPAddress address, CancellationToken cancellation)
    {
        byte[] frame = new byte[FrameBytes];
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(s_timeout);
        try
        {
            while (true)
            {
                int received = await socket.ReceiveAsync(frame, limit.Token);
                if (received >= 42 && new IPAddress(frame.AsSpan(28, 4)).Equals(address))
                {
                    return new MacAddress(frame.AsSpan(22, MacAddress.Length));
                }
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
    }

    private static byte[] Write(IPAddress address, MacAddress own)
    {
        byte[] frame = new byte[FrameBytes];
        frame.AsSpan(0, MacAddress.Length).Fill(0xff);
        own.CopyTo(frame.AsSpan(6));
        BinaryPrimitives.WriteUInt16BigEndian(frame.AsSpan(12), EtherTypeArp);
        BinaryPrimitives.WriteUInt16BigEndian(frame.AsSpan(14), 1);
        BinaryPrimitives.WriteUInt16BigEndian(frame.AsSpan(16), EtherTypeIPv4);
        frame[18] = MacAddress.Length;
        frame[19] = sizeof(uint);
        BinaryPrimitives.WriteUInt16BigEndian(frame.AsSpan(20), Request);
        own.CopyTo(frame.AsSpan(22));
        address.TryWriteBytes(frame.AsSpan(38), out _);
        return frame;
    }

    /// <summary>struct sockaddr_ll: family, protocol, link, hardware type, packet type, length of the address, address.</summary>
    private static SocketAddress OnLink(int index)
    {
        SocketAddress link = new(AddressFamily.Packet, 20);
        BitConverter.TryWriteBytes(link.Buffer.Span[4..], index);
        return link;
    }
}
