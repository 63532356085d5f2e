using System.Buffers.Binary;
using System.Security.Cryptography;

namespace MeshNet.Actors.Transport.Sealing;

/// <summary>
/// The keys derived from one mesh secret: HKDF-SHA256 (RFC 5869) with the cluster id as salt. There is one key per sender, run and packet kind, so a counter can be the
/// nonce and no key and nonce pair repeats, even after a crash (R18).
/// </summary>
public sealed class ClusterKeys
{
    /// <summary>Constant for all secrets of a mesh. Several can be in use at once; the tag distinguishes them.</summary>
    public const byte Generation = 0;

    private const int KeyLength = 32;

    private static readonly byte[] TagLabel = "meshnet cluster tag 1"u8.ToArray();
    private static readonly byte[] PacketLabel = "meshnet packet key 1"u8.ToArray();
    private static readonly byte[] NonceLabel = "meshnet nonce key 1"u8.ToArray();

    private readonly byte[] _master;

    public ClusterKeys(ClusterId cluster, ClusterSecret secret)
    {
        Span<byte> salt = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(salt, cluster.Value);
        _master = new byte[HMACSHA256.HashSizeInBytes];
        HKDF.Extract(HashAlgorithmName.SHA256, secret.Bytes, salt, _master);

        Span<byte> tag = stackalloc byte[4];
        HKDF.Expand(HashAlgorithmName.SHA256, _master, tag, TagLabel);
        Tag = BinaryPrimitives.ReadUInt32BigEndian(tag);
    }

    /// <summary>Sent in cleartext in every packet.</summary>
    public uint Tag { get; }

    /// <summary>The keyed hash that synthetic nonces come from. The caller disposes of it.</summary>
    public IncrementalHash NonceHash()
    {
        Span<byte> key = stackalloc byte[KeyLength];
        HKDF.Expand(HashAlgorithmName.SHA256, _master, key, NonceLabel);
        IncrementalHash hash = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key);
        CryptographicOperations.ZeroMemory(key);
        return hash;
    }

    /// <summary>The AEAD cipher for one run of one sender. The caller disposes of it.</summary>
    public AesGcm Cipher(NodeId sender, ulong startNonce, PacketKind kind)
    {
        Span<byte> info = stackalloc byte[PacketLabel.Length + 16 + 8 + 1];
        PacketLabel.CopyTo(info);
        Span<byte> rest = info[PacketLabel.Length..];
        BinaryPrimitives.WriteUInt128BigEndian(rest, sender.Value);
        BinaryPrimitives.WriteUInt64BigEndian(rest[16..], startNonce);
        rest[24] = (byte)kind;

        Span<byte> key = stackalloc byte[KeyLength];
        HKDF.Expand(HashAlgorithmName.SHA256, _master, key, info);
        AesGcm cipher = new(key, SealFormat.TagLength);
        CryptographicOperations.ZeroMemory(key);
        return cipher;
    }
}
