namespace MeshNet.Actors.Transport.Sealing;

/// <summary>The sizes of AES-256-GCM as used here.</summary>
internal static class SealFormat
{
    public const int TagLength = 16;

    public const int NonceLength = 12;

    /// <summary>The bytes that encryption adds to a message.</summary>
    public const int Overhead = PacketHeader.Length + TagLength + NonceLength;
}
