using System.Security.Cryptography;
using static MeshNet.Linux.Interop.LibCrypto;

namespace MeshNet.Linux.WireGuard;

/// <summary>A 32-byte secret: a private key or a preshared key.</summary>
public sealed class WireGuardSecret : IEquatable<WireGuardSecret>
{
    /// <summary>All zeros, which to WireGuard means no key.</summary>
    public static readonly WireGuardSecret None = new(new byte[WireGuardKey.Length]);

    private readonly byte[] _bytes;

    public WireGuardSecret(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != WireGuardKey.Length)
        {
            throw new ArgumentException($"a WireGuard secret has {WireGuardKey.Length} bytes, not {bytes.Length}", nameof(bytes));
        }

        _bytes = bytes.ToArray();
    }

    public ReadOnlySpan<byte> Bytes => _bytes;

    public bool IsNone => Equals(None);

    /// <summary>A new private key, clamped as in RFC 7748, because devices return it clamped.</summary>
    public static WireGuardSecret Make()
    {
        byte[] bytes = RandomNumberGenerator.GetBytes(WireGuardKey.Length);
        bytes[0] &= 248;
        bytes[31] = (byte)((bytes[31] & 127) | 64);
        return new(bytes);
    }

    /// <summary>The public key for this private key.</summary>
    public unsafe WireGuardKey ToPublic()
    {
        byte* result = stackalloc byte[WireGuardKey.Length];
        nuint length = WireGuardKey.Length;
        fixed (byte* own = _bytes)
        {
            nint pair = EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, 0, own, WireGuardKey.Length);
            bool isMade = pair != 0 && EVP_PKEY_get_raw_public_key(pair, result, &length) == 1;
            EVP_PKEY_free(pair);
            return isMade
                ? new WireGuardKey(new ReadOnlySpan<byte>(result, WireGuardKey.Length))
                : throw new CryptographicException("this host's OpenSSL has no X25519, which WireGuard needs");
        }
    }

    public bool Equals(WireGuardSecret? other) => other is not null && CryptographicOperations.FixedTimeEquals(_bytes, other._bytes);

    public override bool Equals(object? obj) => Equals(obj as WireGuardSecret);

    public override int GetHashCode() => BitConverter.ToInt32(_bytes);

    public override string ToString() => "(secret)";
}
