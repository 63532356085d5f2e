using System.Security.Cryptography;
using MeshNet.Protocol.Keys;

namespace MeshNet.Protocol.Bootstrap;

/// <summary>
/// Exchanges an invitation for the mesh's key by ephemeral ECDH with a pre-shared key, as in TLS 1.3's psk_dhe_ke. Both messages travel authenticated under the
/// invitation's secret. The key is wrapped under HKDF of that secret and the ECDH result, so a recording stays closed to whoever finds the invitation later.
/// </summary>
public static class InvitationExchange
{
    private const byte RequestType = 1;
    private const byte ReplyType = 2;
    private const int TagLength = 16;

    /// <summary>A zero nonce is safe: each AEAD key encrypts only one message.</summary>
    private static readonly byte[] Nonce = new byte[12];

    public static byte[] Request(PublicKey joiner) => [RequestType, .. joiner.Bytes];

    /// <summary>The joiner's ephemeral key; null if the bytes are no request, or the key is not on the curve.</summary>
    public static PublicKey? ReadRequest(ReadOnlySpan<byte> bytes) =>
        bytes is [RequestType, ..] && bytes.Length > PublicKey.Length && new PublicKey(bytes.Slice(1, PublicKey.Length)) is var key && KeyPair.IsOnCurve(key) ? key : null;

    public static byte[] Refuse(PublicKey joiner, InvitationState reason) => [ReplyType, .. joiner.Bytes, (byte)reason];

    public static byte[] Grant(PublicKey joiner, ClusterSecret invitation, ClusterSecret key, IRandomSource random)
    {
        KeyPair ephemeral = KeyPair.Make(random);
        using AesGcm aead = Aead(ephemeral, joiner, invitation, [.. joiner.Bytes, .. ephemeral.Public.Bytes]);
        byte[] wrapped = new byte[ClusterSecret.Length + TagLength];
        aead.Encrypt(Nonce, key.Bytes, wrapped.AsSpan(0, ClusterSecret.Length), wrapped.AsSpan(ClusterSecret.Length));
        return [ReplyType, .. joiner.Bytes, (byte)InvitationState.Valid, .. ephemeral.Public.Bytes, .. wrapped];
    }

    /// <summary>The verdict, with the key if it is valid; null if the bytes are no reply to this joiner.</summary>
    public static (InvitationState Verdict, ClusterSecret? Key)? ReadReply(ReadOnlySpan<byte> bytes, KeyPair joiner, ClusterSecret invitation)
    {
        try
        {
            WireReader reader = new(bytes);
            if (reader.Byte() != ReplyType || !reader.Raw(PublicKey.Length).SequenceEqual(joiner.Public.Bytes))
            {
                return null;
            }

            if ((InvitationState)reader.Byte() is not InvitationState.Valid and var refusal)
            {
                return (refusal, null);
            }

            PublicKey issuer = new(reader.Raw(PublicKey.Length));
            using AesGcm aead = Aead(joiner, issuer, invitation, [.. joiner.Public.Bytes, .. issuer.Bytes]);
            byte[] key = new byte[ClusterSecret.Length];
            aead.Decrypt(Nonce, reader.Raw(ClusterSecret.Length), reader.Raw(TagLength), key);
            return (InvitationState.Valid, new(key));
        }
        catch (Exception error) when (error is WireFormatException or CryptographicException)
        {
            return null;
        }
    }

    private static AesGcm Aead(KeyPair own, PublicKey other, ClusterSecret invitation, byte[] transcript)
    {
        using ECDiffieHellman mine = own.Agreement();
        using ECDiffieHellman theirs = KeyPair.Import(other);
        byte[] key = HKDF.DeriveKey(
            HashAlgorithmName.SHA256, mine.DeriveRawSecretAgreement(theirs.PublicKey), outputLength: 32, invitation.Bytes.ToArray(), [.. "meshnet invitation 1"u8, .. transcript]);
        return new(key, TagLength);
    }
}
