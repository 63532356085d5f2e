using System.Security.Cryptography;

namespace MeshNet.Protocol.Keys;

/// <summary>A P-256 key pair, generated from the injected random source so that simulations are repeatable.</summary>
public sealed class KeyPair
{
    public const int PrivateBytes = 32;

    private readonly byte[] _private;

    /// <exception cref="WireFormatException">Not a private key.</exception>
    public KeyPair(ReadOnlySpan<byte> privateKey)
    {
        _private = privateKey.ToArray();
        try
        {
            using ECDiffieHellman agreement = ECDiffieHellman.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = _private });
            ECPoint point = agreement.ExportParameters(includePrivateParameters: false).Q;
            Public = new PublicKey([.. point.X!, .. point.Y!]);
        }
        catch (CryptographicException error)
        {
            throw new WireFormatException($"this host's private key is damaged: {error.Message}");
        }
    }

    public PublicKey Public { get; }

    /// <summary>Only for this host's store.</summary>
    public ReadOnlySpan<byte> Private => _private;

    public static KeyPair Make(IRandomSource random)
    {
        byte[] number = random.NextBytes(PrivateBytes);
        // Between 1 and the order of the curve, which is a little below 2^256.
        number[0] &= 0x7F;
        number[^1] |= 1;
        return new KeyPair(number);
    }

    /// <summary>This pair, for ECDH. The caller disposes of it.</summary>
    public ECDiffieHellman Agreement()
    {
        ECParameters parameters = Parameters(Public);
        parameters.D = _private;
        return ECDiffieHellman.Create(parameters);
    }

    /// <summary>A peer's public key, for ECDH. The caller disposes of it.</summary>
    /// <exception cref="CryptographicException">It is not on the curve.</exception>
    public static ECDiffieHellman Import(PublicKey other) => ECDiffieHellman.Create(Parameters(other));

    public static bool IsOnCurve(PublicKey key)
    {
        try
        {
            Import(key).Dispose();
            return true;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private static ECParameters Parameters(PublicKey key) => new()
    {
        Curve = ECCurve.NamedCurves.nistP256,
        Q = new ECPoint { X = key.Bytes[..32].ToArray(), Y = key.Bytes[32..].ToArray() },
    };
}
