using System.Buffers.Binary;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Paths;

/// <summary>The first step of hole punching. A packet that reached the far NAT before its own host had sent one could make it choose another port.</summary>
internal static class NatMapping
{
    private const int UdpHeaderBytes = 8;
    private const int ChecksumOffset = 6;

    /// <summary>IPPROTO_IPV6 and its option IPV6_CHECKSUM (RFC 3542, 3.1).</summary>
    private const int Ipv6Level = 41;
    private const int Ipv6Checksum = 7;

    /// <summary>Sends an empty datagram from a port that WireGuard has, which passes this host's NAT and expires before it reaches the far one.</summary>
    /// <returns>False if it could not be sent, as without a route of that family.</returns>
    public static bool Open(NetworkNamespace host, ushort port, IPEndPoint to, int hops)
    {
        byte[] header = new byte[UdpHeaderBytes];
        BinaryPrimitives.WriteUInt16BigEndian(header, port);
        BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(2), (ushort)to.Port);
        BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(4), UdpHeaderBytes);
        try
        {
            using Socket socket = host.CreateSocket(to.AddressFamily, SocketType.Raw, ProtocolType.Udp);
            (socket.Blocking, socket.Ttl) = (false, (short)hops);
            if (to.AddressFamily == AddressFamily.InterNetworkV6)
            {
                socket.SetRawSocketOption(Ipv6Level, Ipv6Checksum, BitConverter.GetBytes(ChecksumOffset));
            }

            return socket.SendTo(header, new IPEndPoint(to.Address, 0)) > 0;
        }
        catch (Exception refusal) when (refusal is SocketException or IOException)
        {
            return false;
        }
    }
}
