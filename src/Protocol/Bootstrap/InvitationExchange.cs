using System.Security.Cryptography;
using MeshNet.Protocol.Keys;

namespace MeshNet.Protocol.Bootstrap;

/// <summary>
/// Exchanges an invitation for the mesh's key by ephemeral ECDH with a pre-shared key, as in TLS 1.3's psk_dhe_ke. Both messages travel authenticated under the
/// invitation's secret. The key is wrapped under HKDF of that secret and the ECDH result, so a recording stays closed to whoever finds the invitation later.
/// </summary>
/// <remarks>
/// A token's key pair is not ephemeral, so its holder also sends a fresh key, and both agreements go into the HKDF.
/// </remarks>
public static class InvitationExchange
{
    private const byte RequestType = 1;
    private const byte ReplyType = 2;
    private const byte FreshReplyType = 3;
    private const int TagLength = 16;

    /// <summary>A zero nonce is safe: each AEAD key encrypts only one message.</summary>
    private static readonly byte[] Nonce = new byte[12];

    public static byte[] Request(PublicKey joiner, PublicKey? fresh = null) =>
        fresh is null ? [RequestType, .. joiner.Bytes] : [RequestType, .. joiner.Bytes, .. fresh.Bytes];

    /// <summary>The second key of a request; null if it has none that is on the curve.</summary>
    public static PublicKey? ReadFreshKey(ReadOnlySpan<byte> bytes) => ReadKey(bytes, offset: 1 + PublicKey.Length);

    /// <summary>The joiner's key; null if the bytes are no request, or the key is not on the curve.</summary>
    public static PublicKey? ReadRequest(ReadOnlySpan<byte> bytes) => ReadKey(bytes, offset: 1);

    public static byte[] Refuse(PublicKey joiner, InvitationState reason) => [ReplyType, .. joiner.Bytes, (byte)reason];

    public static byte[] Grant(
        PublicKey joiner, ClusterSecret invitation, ClusterSecret key, IRandomSource random, PublicKey? fresh = null)
    {
        KeyPair ephemeral = KeyPair.Make(random);
        PublicKey[] theirs = fresh is null ? [joiner] : [joiner, fresh];
        using AesGcm aead = Aead(theirs.Select(ephemeral.AgreeWith), invitation, [.. theirs, ephemeral.Public]);
        byte[] wrapped = new byte[ClusterSecret.Length + TagLength];
        aead.Encrypt(Nonce, key.Bytes, wrapped.AsSpan(0, ClusterSecret.Length), wrapped.AsSpan(ClusterSecret.Length));
        byte type = fresh is null ? ReplyType : FreshReplyType;
        return [type, .. joiner.Bytes, (byte)InvitationState.Valid, .. ephemeral.Public.Bytes, .. wrapped];
    }

    /// <summary>The verdict, with the key if it is valid; null if the bytes are no reply to this joiner.</summary>
    public static (InvitationState Verdict, ClusterSecret? Key)? ReadReply(
        ReadOnlySpan<byte> bytes, KeyPair joiner, ClusterSecret invitation, KeyPair? fresh = null)
    {
        try
        {
            WireReader reader = new(bytes);
            KeyPair[] own = reader.Byte() switch
            {
                ReplyType => [joiner],
                FreshReplyType when fresh is not null => [joiner, fresh],
                _ => [],
            };
            if (own.Length == 0 || !reader.Raw(PublicKey.Length).SequenceEqual(joiner.Public.Bytes))
            {
                return null;
            }

            if ((InvitationState)reader.Byte() is not InvitationState.Valid and var refusal)
            {
                return (refusal, null);
            }

            PublicKey issuer = new(reader.Raw(PublicKey.Length));
            PublicKey[] transcript = [.. own.Select(pair => pair.Public), issuer];
            using AesGcm aead = Aead(own.Select(pair => pair.AgreeWith(issuer)), invitation, transcript);
            byte[] key = new byte[ClusterSecret.Length];
            aead.Decrypt(Nonce, reader.Raw(ClusterSecret.Length), reader.Raw(TagLength), key);
            return (InvitationState.Valid, new(key));
        }
        catch (Exception error) when (error is WireFormatException or CryptographicException)
        {
            return null;
        }
    }

    private static PublicKey? ReadKey(ReadOnlySpan<byte> request, int offset)
    {
        if (request is not [RequestType, ..] || request.Length < offset + PublicKey.Length)
        {
            return null;
        }

        PublicKey key = new(request.Slice(offset, PublicKey.Length));
        return KeyPair.IsOnCurve(key) ? key : null;
    }

    private static AesGcm Aead(IEnumerable<byte[]> agreements, ClusterSecret invitation, PublicKey[] transcript)
    {
        byte[] secret = [.. agreements.SelectMany(agreement => agreement)];
        byte[] info = [.. "meshnet invitation 1"u8, .. transcript.SelectMany(key => key.Bytes.ToArray())];
        byte[] salt = invitation.Bytes.ToArray();
        return new(HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, outputLength: 32, salt, info), TagLength);
    }
}
