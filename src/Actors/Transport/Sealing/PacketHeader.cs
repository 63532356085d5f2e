using System.Buffers.Binary;

namespace MeshNet.Actors.Transport.Sealing;

/// <summary>
/// The cleartext header before the ciphertext, authenticated as AEAD associated data:
/// <code>
/// byte 0       format version
/// byte 1       kind (datagram, stream, reject)
/// byte 2       generation of the cluster's key
/// bytes 3-6    cluster tag
/// bytes 7-22   sender's node id
/// bytes 23-30  sender's start nonce
/// bytes 31-38  counter, from <see cref="FirstCounter"/> for each start and kind
/// </code>
/// A reject ends after the cluster tag.
/// </summary>
/// <param name="ClusterTag">Four bytes derived from id and secret. Distinguishes a foreign mesh from a corrupt packet without decrypting.</param>
public readonly record struct PacketHeader(
    PacketKind Kind, byte KeyGeneration, uint ClusterTag, NodeId Sender, ulong StartNonce, ulong Counter)
{
    /// <summary>The first byte of a reject.</summary>
    public const byte Version = 1;

    /// <summary>That of all other packets, which end with a synthetic nonce: see <see cref="PacketSealer"/>.</summary>
    public const byte SyntheticVersion = 2;

    /// <summary>Part of the format: every start counts from here.</summary>
    public const ulong FirstCounter = 1UL << 63;

    public const int Length = 39;

    /// <summary>The length of a reject, and of the prefix that all packets share.</summary>
    public const int ShortLength = 7;

    public void Write(Span<byte> bytes)
    {
        WriteShort(bytes, Kind, KeyGeneration, ClusterTag);
        BinaryPrimitives.WriteUInt128BigEndian(bytes[7..], Sender.Value);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[23..], StartNonce);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[31..], Counter);
    }

    /// <summary>The caller has checked the length and the version.</summary>
    public static PacketHeader Read(ReadOnlySpan<byte> bytes) => new(
        (PacketKind)bytes[1],
        bytes[2],
        ReadTag(bytes),
        new NodeId(BinaryPrimitives.ReadUInt128BigEndian(bytes[7..])),
        BinaryPrimitives.ReadUInt64BigEndian(bytes[23..]),
        BinaryPrimitives.ReadUInt64BigEndian(bytes[31..]));

    /// <summary>True for a reject, the hint that a peer could not decrypt a packet.</summary>
    public static bool IsReject(ReadOnlySpan<byte> packet) =>
        packet.Length == ShortLength && packet[0] == Version && packet[1] == (byte)PacketKind.Reject;

    public static uint ReadTag(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt32BigEndian(bytes[3..]);

    public static void WriteShort(Span<byte> bytes, PacketKind kind, byte keyGeneration, uint clusterTag)
    {
        bytes[0] = Version;
        bytes[1] = (byte)kind;
        bytes[2] = keyGeneration;
        BinaryPrimitives.WriteUInt32BigEndian(bytes[3..], clusterTag);
    }
}
