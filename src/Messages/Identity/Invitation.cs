using System.Security.Cryptography;

namespace MeshNet.Messages;

/// <summary>
/// A credential that only its issuer exchanges for the mesh's key, and only until it expires, is used up or is revoked. Printed like a <see cref="JoinToken"/>, as
/// "MNETI1-" and 112 letters and digits.
/// </summary>
/// <param name="Secret">Random, and unrelated to the mesh's key.</param>
public sealed record Invitation(ClusterId Cluster, ClusterSecret Secret, IPEndPoint Issuer)
{
    private const string Prefix = "MNETI1-";
    private const int ChecksumLength = 4;
    private const int PayloadLength = 16 + ClusterSecret.Length + 16 + 2;
    private const int TextLength = (PayloadLength + ChecksumLength) * 8 / 5;

    /// <summary>Names the invitation without revealing it.</summary>
    public string Id => IdOf(Secret);

    public static string IdOf(ClusterSecret secret) => secret.Fingerprint.ToString("x16", CultureInfo.InvariantCulture)[..12];

    /// <inheritdoc cref="JoinToken.IsComplete"/>
    public static bool IsComplete(string text) => JoinToken.Body(text, Prefix, TextLength)?.Length >= TextLength;

    /// <summary>Finds an invitation in a text as it was pasted; null if there is none.</summary>
    /// <exception cref="FormatException">It is damaged; the message is for the user.</exception>
    public static Invitation? Find(string text)
    {
        if (JoinToken.Body(text, Prefix, TextLength) is not { } body)
        {
            return null;
        }

        byte[] bytes = new byte[PayloadLength + ChecksumLength];
        if (!Base32.TryDecode(body, bytes) || !Checksum(bytes.AsSpan(0, PayloadLength)).SequenceEqual(bytes.AsSpan(PayloadLength)))
        {
            throw new FormatException("the invitation is damaged or incomplete: copy the whole line again");
        }

        WireReader reader = new(bytes);
        (ClusterId cluster, ClusterSecret secret, IPAddress address) = (new(reader.UInt128()), new(reader.Raw(ClusterSecret.Length)), new(reader.Raw(16)));
        return new(cluster, secret, new(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, (reader.Byte() << 8) | reader.Byte()));
    }

    /// <summary>The invitation as text, secret included. ToString hides the secret.</summary>
    public string Print()
    {
        WireWriter writer = new();
        writer.UInt128(Cluster.Value);
        writer.Raw(Secret.Bytes);
        writer.Raw(Issuer.Address.MapToIPv6().GetAddressBytes());
        writer.Raw([(byte)(Issuer.Port >> 8), (byte)Issuer.Port]);
        writer.Raw(Checksum(writer.Written));
        return Prefix + Base32.Encode(writer.Written);
    }

    private static ReadOnlySpan<byte> Checksum(ReadOnlySpan<byte> payload) => SHA256.HashData(payload).AsSpan(0, ChecksumLength);
}
