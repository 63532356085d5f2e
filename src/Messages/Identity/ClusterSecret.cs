using System.Buffers.Binary;
using System.Security.Cryptography;

namespace MeshNet.Messages;

/// <summary>The mesh's 256-bit shared secret: its holder can read and send all gossip. Never logged.</summary>
public sealed class ClusterSecret : IEquatable<ClusterSecret>
{
    public const int Length = 32;

    private readonly byte[] _bytes;

    /// <param name="bytes">From a cryptographic source.</param>
    public ClusterSecret(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Length)
        {
            throw new ArgumentException($"a mesh secret has {Length} bytes, not {bytes.Length}", nameof(bytes));
        }

        _bytes = bytes.ToArray();
    }

    public ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>Identifies a secret without revealing it.</summary>
    public ulong Fingerprint =>
        BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData([.. "meshnet key id 1"u8, .. _bytes]));

    /// <summary>WireGuard's preshared key, without which a known public key is not enough to connect.</summary>
    public WireGuardSecret TunnelKey => field ??= DerivePreshared("meshnet tunnel 1"u8);

    /// <summary>The inner tunnel has its own preshared key, so that no handshake is valid for both tunnels.</summary>
    public WireGuardSecret InnerTunnelKey => field ??= DerivePreshared("meshnet inner tunnel 1"u8);

    public bool Equals(ClusterSecret? other) => other is not null && Bytes.SequenceEqual(other.Bytes);

    public override bool Equals(object? obj) => Equals(obj as ClusterSecret);

    public override int GetHashCode() => BitConverter.ToInt32(_bytes);

    public override string ToString() => "(secret)";

    private WireGuardSecret DerivePreshared(ReadOnlySpan<byte> purpose)
    {
        Span<byte> key = stackalloc byte[WireGuardKey.Length];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, Bytes, key, salt: [], info: purpose);
        return new(key);
    }
}
