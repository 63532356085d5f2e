using System.Security.Cryptography;

namespace MeshNet.Protocol.Keys;

/// <summary>
/// Wraps and unwraps a new secret for each member. The AEAD key comes from two ECDH agreements: one with an ephemeral key pair, which makes each wrapping key
/// unique, and one with the creator's static pair, which authenticates it.
/// </summary>
internal static class KeyWrapping
{
    private static readonly byte[] Label = "meshnet key letter 1"u8.ToArray();

    /// <summary>A zero nonce is safe: each AEAD key encrypts only one message.</summary>
    private static readonly byte[] Nonce = new byte[12];

    /// <param name="members">Public keys, all validated as on the curve.</param>
    public static KeyNews Write(
        HeldKey key, NodeId by, KeyPair own, IRandomSource random, ImmutableSortedDictionary<NodeId, PublicKey> members)
    {
        KeyPair once = KeyPair.Make(random);
        using ECDiffieHellman ephemeral = once.Agreement();
        using ECDiffieHellman maker = own.Agreement();
        KeyNews news = new(key.Id, by, once.Public, []);
        List<WrappedKey> wrappedKeys = [];
        foreach ((NodeId member, PublicKey its) in members)
        {
            using ECDiffieHellman other = KeyPair.Import(its);
            using AesGcm aead = CreateAead(news, member, its, ephemeral.DeriveRawSecretAgreement(other.PublicKey), maker.DeriveRawSecretAgreement(other.PublicKey));
            byte[] wrappedKey = new byte[WrappedKey.SealedBytes];
            aead.Encrypt(Nonce, key.Secret.Bytes, wrappedKey.AsSpan(0, ClusterSecret.Length), wrappedKey.AsSpan(ClusterSecret.Length));
            wrappedKeys.Add(new WrappedKey(member, [.. wrappedKey]));
        }

        return news with { WrappedKeys = [.. wrappedKeys] };
    }

    /// <summary>The secret; null if the wrapped key is not for this pair, not from that creator, or corrupt.</summary>
    public static ClusterSecret? Open(KeyNews news, WrappedKey wrappedKey, KeyPair own, PublicKey maker)
    {
        try
        {
            using ECDiffieHellman mine = own.Agreement();
            using ECDiffieHellman ephemeral = KeyPair.Import(news.Ephemeral);
            using ECDiffieHellman other = KeyPair.Import(maker);
            using AesGcm aead = CreateAead(
                news, wrappedKey.To, own.Public, mine.DeriveRawSecretAgreement(ephemeral.PublicKey), mine.DeriveRawSecretAgreement(other.PublicKey));
            Span<byte> secret = stackalloc byte[ClusterSecret.Length];
            ReadOnlySpan<byte> bytes = wrappedKey.Sealed.AsSpan();
            aead.Decrypt(Nonce, bytes[..ClusterSecret.Length], bytes[ClusterSecret.Length..], secret);
            ClusterSecret opened = new(secret);
            return opened.Fingerprint == news.Key.Fingerprint ? opened : null;
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private static AesGcm CreateAead(KeyNews news, NodeId to, PublicKey its, byte[] once, byte[] proof)
    {
        WireWriter info = new();
        info.Raw(Label);
        news.Key.Write(info);
        info.Node(news.By);
        info.Node(to);
        info.Raw(news.Ephemeral.Bytes);
        info.Raw(its.Bytes);
        byte[] key = HKDF.DeriveKey(HashAlgorithmName.SHA256, [.. once, .. proof], outputLength: 32, salt: [], info: info.ToArray());
        return new AesGcm(key, WrappedKey.SealedBytes - ClusterSecret.Length);
    }
}
