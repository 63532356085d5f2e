using System.Security.Cryptography;

namespace MeshNet.Messages;

/// <summary>
/// The secret of a join token that only admits. It has the length of a mesh key, so both print alike, and ends in a hash of its beginning, by which a joiner tells
/// them apart.
/// </summary>
public sealed record AdmissionToken
{
    private const int MarkLength = 8;

    private AdmissionToken(ClusterSecret secret) => Secret = secret;

    public ClusterSecret Secret { get; }

    /// <summary>Authenticates the datagrams of the exchange. Every member has it, and it admits nobody.</summary>
    public ClusterSecret Channel => new(Derive(Secret.Bytes, "meshnet token channel 1"u8));

    /// <summary>Only the token's holder has it. The mesh's key is wrapped for its public half.</summary>
    public byte[] PrivateKey => Derive(Secret.Bytes, "meshnet token key 1"u8);

    /// <summary>Names the token without revealing it.</summary>
    public string Id => Invitation.IdOf(Channel);

    /// <summary>Null if the secret is a mesh key.</summary>
    public static AdmissionToken? Find(ClusterSecret secret) => Marked(secret.Bytes).Equals(secret) ? new(secret) : null;

    /// <summary>The token that stands for a shared bootstrap secret.</summary>
    public static AdmissionToken OfShared(ClusterSecret shared) => new(Marked(Derive(shared.Bytes, "meshnet shared token 1"u8)));

    /// <summary>A host's own token. It is derived, so nothing but the host's key needs to be stored.</summary>
    public static AdmissionToken OfHost(ReadOnlySpan<byte> privateKey, ulong serial) =>
        new(Marked(Derive(privateKey, [.. "meshnet host token 1"u8, .. System.Text.Encoding.ASCII.GetBytes(serial.ToString(CultureInfo.InvariantCulture))])));

    private static ClusterSecret Marked(ReadOnlySpan<byte> bytes) =>
        new([.. bytes[..^MarkLength], .. Derive(bytes[..^MarkLength], "meshnet token mark 1"u8).AsSpan(0, MarkLength)]);

    private static byte[] Derive(ReadOnlySpan<byte> secret, ReadOnlySpan<byte> label) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret.ToArray(), ClusterSecret.Length, info: label.ToArray());
}
