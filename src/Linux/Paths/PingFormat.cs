namespace MeshNet.Linux.Paths;

/// <summary>The packet layout of a ping: ICMP over IPv4 (RFC 791, 792) or ICMPv6 over IPv6 (RFC 8200, 4443).</summary>
/// <param name="HeaderBytes">The size of an IP header without options.</param>
/// <param name="ProtocolOffset">The offset of the protocol (next header) field.</param>
/// <param name="AddressOffset">The offset of the source address; the destination follows it.</param>
/// <param name="FilterOption">The raw socket option that filters by ICMP type.</param>
public sealed record PingFormat(
    AddressFamily Family,
    ProtocolType Protocol,
    int HeaderBytes,
    int ProtocolOffset,
    int AddressOffset,
    int AddressBytes,
    byte Request,
    byte Reply,
    (int Level, int Name) FilterOption)
{
    private const int FilterBits = 256;

    private static readonly PingFormat s_ipv4 = new(AddressFamily.InterNetwork, ProtocolType.Icmp, 20, 9, 12, 4, 8, 0, (255, 1));

    private static readonly PingFormat s_ipv6 = new(AddressFamily.InterNetworkV6, ProtocolType.IcmpV6, 40, 6, 8, 16, 128, 129, (58, 1));

    public static PingFormat For(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6 ? s_ipv6 : s_ipv4;

    /// <summary>A set bit blocks that ICMP type. The filter has 32 bits for IPv4 (linux/icmp.h) and 256 for IPv6 (linux/icmpv6.h).</summary>
    public byte[] RepliesOnly()
    {
        byte[] filter = new byte[(Family == AddressFamily.InterNetworkV6 ? FilterBits : sizeof(uint) * 8) / 8];
        filter.AsSpan().Fill(byte.MaxValue);
        filter[Reply / 8] ^= (byte)(1 << (Reply % 8));
        return filter;
    }

    /// <summary>A packet's ICMP type and addresses; null if it is not ICMP.</summary>
    public byte? Read(ReadOnlySpan<byte> packet, out ReadOnlySpan<byte> source, out ReadOnlySpan<byte> target)
    {
        source = [];
        target = [];
        if (packet.Length < HeaderBytes || packet[0] >> 4 != (this == s_ipv6 ? 6 : 4) || packet[ProtocolOffset] != (byte)Protocol)
        {
            return null;
        }

        int headerBytes = this == s_ipv6 ? HeaderBytes : (packet[0] & 0x0f) * sizeof(uint);
        source = packet.Slice(AddressOffset, AddressBytes);
        target = packet.Slice(AddressOffset + AddressBytes, AddressBytes);
        return packet.Length > headerBytes ? packet[headerBytes] : null;
    }
}
