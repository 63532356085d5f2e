using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace MeshNet.Messages;

/// <summary>
/// The token that a host joins with: the mesh's id and secret, and a checksum that distinguishes a corrupted token from another mesh's. Printed as "MNET1-" and 84
/// letters and digits (base 32, RFC 4648), so that a double click selects it and case does not matter.
/// </summary>
public sealed record JoinToken(ClusterId Cluster, ClusterSecret Secret)
{
    private const string Prefix = "MNET1-";
    private const string AnyPrefix = "MNET";
    private const int ChecksumLength = 4;
    private const int PayloadLength = 16 + ClusterSecret.Length;
    private const int TextLength = (((PayloadLength + ChecksumLength) * 8) + 4) / 5;

    /// <summary>Whether the text holds all characters of a token, so that a reader need not wait for a further line.</summary>
    public static bool IsComplete(string text) => Body(text, Prefix, TextLength)?.Length >= TextLength;

    /// <summary>Finds the token in a text as it was pasted: in quotes, wrapped over lines, or with the command around it.</summary>
    /// <exception cref="FormatException">The token is invalid; the message is for the user.</exception>
    public static JoinToken Parse(string text)
    {
        if (Body(text, Prefix, TextLength) is not { } body)
        {
            string token = text.Trim();
            throw new FormatException(token.StartsWith(AnyPrefix, StringComparison.OrdinalIgnoreCase)
                ? $"the token begins with '{token[..Math.Min(6, token.Length)]}', which this version of meshnet does not know; it knows {Prefix}…"
                : $"this is not a join token: one begins with {Prefix}; copy it from the line that 'meshnet token' prints on a member");
        }

        if (body.Length != TextLength)
        {
            throw new FormatException(
                $"the token is too {(body.Length < TextLength ? "short" : "long")}: it has {body.Length} characters after {Prefix} and should have "
                + $"{TextLength}; copy the whole line again");
        }

        byte[] bytes = new byte[PayloadLength + ChecksumLength];
        if (!Base32.TryDecode(body, bytes) || !Checksum(bytes.AsSpan(0, PayloadLength)).SequenceEqual(bytes.AsSpan(PayloadLength)))
        {
            throw new FormatException("the token is damaged: its checksum is wrong; copy the whole line again");
        }

        return new JoinToken(
            new ClusterId(BinaryPrimitives.ReadUInt128BigEndian(bytes)),
            new ClusterSecret(bytes.AsSpan(16, ClusterSecret.Length)));
    }

    /// <summary>The token as text, secret included. ToString hides the secret.</summary>
    public string Print()
    {
        byte[] bytes = new byte[PayloadLength + ChecksumLength];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, Cluster.Value);
        Secret.Bytes.CopyTo(bytes.AsSpan(16));
        Checksum(bytes.AsSpan(0, PayloadLength)).CopyTo(bytes.AsSpan(PayloadLength));
        return Prefix + Base32.Encode(bytes);
    }

    /// <summary>The word after the prefix, joined across line breaks until it is long enough; null without the prefix.</summary>
    internal static string? Body(string text, string prefix, int length)
    {
        // UTF-16 on standard input arrives with NULs, and word processors add invisible characters and change hyphens.
        string plain = string.Concat(text.Where(character => character != '\0' && char.GetUnicodeCategory(character) != UnicodeCategory.Format)
            .Select(character => char.GetUnicodeCategory(character) == UnicodeCategory.DashPunctuation ? '-' : character));
        int start = plain.IndexOf(prefix, StringComparison.OrdinalIgnoreCase);
        if (start < 0)
        {
            return null;
        }

        StringBuilder body = new();
        foreach (char character in plain.AsSpan(start + prefix.Length))
        {
            bool isBreak = char.IsWhiteSpace(character) || character is '\\' or '>';
            if (body.Length >= length ? !char.IsLetterOrDigit(character) : "|\"'`“”‘’".Contains(character, StringComparison.Ordinal))
            {
                break;
            }

            if (!isBreak)
            {
                body.Append(character);
            }
        }

        return body.ToString();
    }

    private static ReadOnlySpan<byte> Checksum(ReadOnlySpan<byte> payload) => SHA256.HashData(payload).AsSpan(0, ChecksumLength);
}
