using System.Buffers.Binary;

namespace MeshNet.Actors.Transport.Sealing;

/// <summary>The sizes of AES-256-GCM as used here.</summary>
internal static class SealFormat
{
    public const int TagLength = 16;

    public const int NonceLength = 12;

    /// <summary>The bytes that encryption adds to a message.</summary>
    public const int Overhead = PacketHeader.Length + TagLength;

    /// <summary>The nonce is the zero-padded counter, which is safe because the key has one sender and one purpose.</summary>
    public static void WriteNonce(Span<byte> nonce, ulong counter)
    {
        nonce.Clear();
        BinaryPrimitives.WriteUInt64BigEndian(nonce[4..], counter);
    }
}
