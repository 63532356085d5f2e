using System.Security.Cryptography;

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
    public static WireGuardKey ToPublic(this WireGuardSecret secret)
    {
        if (!X25519DiffieHellman.IsSupported)
        {
            throw new CryptographicException("this host's OpenSSL has no X25519, which WireGuard needs");
        }

        using X25519DiffieHellman pair = X25519DiffieHellman.ImportPrivateKey(secret.Bytes);
        return new(pair.ExportPublicKey());
    }
}
