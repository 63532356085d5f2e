using System.Buffers.Binary;

namespace MeshNet.Linux.Host;

/// <summary>The checksum of IP, ICMP, UDP and TCP (RFC 1071).</summary>
public static class InternetChecksum
{
    /// <param name="bytes">The covered bytes, with the checksum field zeroed.</param>
    /// <param name="sum">The sum of any other covered 16-bit words, such as a pseudo-header's.</param>
    public static ushort Of(ReadOnlySpan<byte> bytes, uint sum = 0)
    {
        for (; bytes.Length > 1; bytes = bytes[2..])
        {
            sum += BinaryPrimitives.ReadUInt16BigEndian(bytes);
        }

        sum += bytes.IsEmpty ? 0u : (uint)bytes[0] << 8;
        while (sum > ushort.MaxValue)
        {
            sum = (sum & ushort.MaxValue) + (sum >> 16);
        }

        return (ushort)~sum;
    }
}
