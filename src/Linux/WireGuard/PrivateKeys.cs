using System.Security.Cryptography;
using static MeshNet.Linux.Interop.LibCrypto;

namespace MeshNet.Linux.WireGuard;

/// <summary>Generates WireGuard's key pairs, which needs the system's randomness and OpenSSL.</summary>
public static class PrivateKeys
{
    /// <summary>A new private key, clamped as in RFC 7748, because devices return it clamped.</summary>
    public static WireGuardSecret Make()
    {
        byte[] bytes = RandomNumberGenerator.GetBytes(WireGuardKey.Length);
        bytes[0] &= 248;
        bytes[31] = (byte)((bytes[31] & 127) | 64);
        return new(bytes);
    }

    /// <summary>The public key for this private key.</summary>
    public static unsafe WireGuardKey ToPublic(this WireGuardSecret secret)
    {
        byte* result = stackalloc byte[WireGuardKey.Length];
        nuint length = WireGuardKey.Length;
        fixed (byte* own = secret.Bytes)
        {
            nint pair = EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, 0, own, WireGuardKey.Length);
            bool isMade = pair != 0 && EVP_PKEY_get_raw_public_key(pair, result, &length) == 1;
            EVP_PKEY_free(pair);
            return isMade
                ? new WireGuardKey(new ReadOnlySpan<byte>(result, WireGuardKey.Length))
                : throw new CryptographicException("this host's OpenSSL has no X25519, which WireGuard needs");
        }
    }
}
