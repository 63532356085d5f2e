using System.Buffers.Binary;
using MeshNet.Linux.Host;

namespace MeshNet.Linux.Overlay;

/// <summary>An unsolicited neighbour advertisement (RFC 4861, 7.2.6): IPv6's equivalent of gratuitous ARP.</summary>
internal static class NeighbourAdvertisement
{
    public const int FrameBytes = EthernetBytes + HeaderBytes + MessageBytes;

    private const int EthernetBytes = 14;
    private const int HeaderBytes = 40;

    /// <summary>Type, flags and target, and the option with the target's MAC.</summary>
    private const int MessageBytes = 32;

    private const ushort EtherTypeIPv6 = 0x86DD;
    private const byte Icmpv6 = 58;
    private const byte Advertisement = 136;

    /// <summary>Makes receivers replace a cached MAC.</summary>
    private const uint Override = 0x2000_0000;

    private static readonly IPAddress s_allNodes = IPAddress.Parse("ff02::1");

    public static void Write(Span<byte> frame, IPAddress address, MacAddress mac)
    {
        frame.Clear();
        // The MAC of a multicast address is 33:33 and the address's last four bytes (RFC 2464, 7).
        BinaryPrimitives.WriteUInt16BigEndian(frame, 0x3333);
        BinaryPrimitives.WriteUInt32BigEndian(frame[2..], 1);
        mac.CopyTo(frame[6..]);
        BinaryPrimitives.WriteUInt16BigEndian(frame[12..], EtherTypeIPv6);

        Span<byte> header = frame[EthernetBytes..];
        header[0] = 0x60;
        BinaryPrimitives.WriteUInt16BigEndian(header[4..], MessageBytes);
        header[6] = Icmpv6;
        // Hop limit 255: receivers ignore an advertisement that may have crossed a router.
        header[7] = byte.MaxValue;
        address.TryWriteBytes(header[8..], out _);
        s_allNodes.TryWriteBytes(header[24..], out _);

        Span<byte> message = header[HeaderBytes..];
        message[0] = Advertisement;
        BinaryPrimitives.WriteUInt32BigEndian(message[4..], Override);
        address.TryWriteBytes(message[8..], out _);
        message[24] = 2;
        message[25] = 1;
        mac.CopyTo(message[26..]);
        // Over both addresses, the message, its length and its protocol (RFC 8200, 8.1).
        ushort checksum = InternetChecksum.Of(header[8..(HeaderBytes + MessageBytes)], MessageBytes + Icmpv6);
        BinaryPrimitives.WriteUInt16BigEndian(message[2..], checksum);
    }
}
