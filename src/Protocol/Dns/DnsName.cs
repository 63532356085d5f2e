using System.Text;

namespace MeshNet.Protocol.Dns;

/// <summary>Names as a message carries them: labels of 1 … 63 bytes, 255 bytes in all (RFC 1035 section 2.3.4).</summary>
public static class DnsName
{
    public const int BytesMax = 255;

    /// <summary>The longest name as text, where an escaped byte takes four characters.</summary>
    public const int CharactersMax = 4 * BytesMax;

    private const int LabelBytesMax = 63;

    /// <summary>Whether a container or network name, including its dots, is a valid DNS name.</summary>
    public static bool IsValid(string name)
    {
        Span<byte> bytes = stackalloc byte[BytesMax];
        return TryWrite(name, bytes, out _);
    }

    /// <summary>Writes the labels and the final zero, uncompressed. False if the name is invalid or does not fit.</summary>
    public static bool TryWrite(string name, Span<byte> destination, out int bytes)
    {
        bytes = 0;
        foreach (Range range in name.AsSpan().Split('.'))
        {
            ReadOnlySpan<char> label = name.AsSpan(range);
            if (label.Length is 0 or > LabelBytesMax || !Ascii.IsValid(label) || bytes + label.Length + 2 > destination.Length)
            {
                return false;
            }

            destination[bytes++] = (byte)label.Length;
            bytes += Encoding.ASCII.GetBytes(label, destination[bytes..]);
        }

        destination[bytes++] = 0;
        return bytes <= BytesMax;
    }
}

/// <summary>A reverse lookup name: 10.1.2.3 is <c>3.2.1.10.in-addr.arpa</c> (RFC 1035 section 3.5).</summary>
public readonly record struct ReverseName(UInt128 Address, bool IsIpv6)
{
    private const string Suffix = ".in-addr.arpa";
    private const string Ipv6Suffix = ".ip6.arpa";
    private const int Ipv6Digits = 32;

    public static string Of(IPAddress address)
    {
        byte[] bytes = address.GetAddressBytes();
        return bytes.Length == sizeof(uint)
            ? string.Join('.', Enumerable.Reverse(bytes)) + Suffix
            : string.Join('.', Convert.ToHexStringLower(bytes).Reverse()) + Ipv6Suffix;
    }

    /// <param name="name">In lower case, without the final dot.</param>
    /// <returns>Null for any other name.</returns>
    public static ReverseName? Read(ReadOnlySpan<char> name) =>
        name.EndsWith(Suffix, StringComparison.Ordinal) ? ParseIpv4(name[..^Suffix.Length])
        : name.EndsWith(Ipv6Suffix, StringComparison.Ordinal) ? ParseIpv6(name[..^Ipv6Suffix.Length])
        : null;

    private static ReverseName? ParseIpv4(ReadOnlySpan<char> digits)
    {
        uint address = 0;
        int parts = 0;
        foreach (Range range in digits.Split('.'))
        {
            if (parts == 4 || !byte.TryParse(digits[range], NumberStyles.None, CultureInfo.InvariantCulture, out byte part))
            {
                return null;
            }

            address |= (uint)part << (8 * parts);
            parts++;
        }

        return parts == 4 ? new(address, IsIpv6: false) : null;
    }

    /// <summary>One hexadecimal digit a label, the last one first (RFC 3596, 2.5).</summary>
    private static ReverseName? ParseIpv6(ReadOnlySpan<char> digits)
    {
        if (digits.Length != (2 * Ipv6Digits) - 1)
        {
            return null;
        }

        Span<char> text = stackalloc char[Ipv6Digits];
        for (int index = 0; index < digits.Length; index++)
        {
            bool isDot = index % 2 == 1;
            if (isDot ? digits[index] != '.' : !char.IsAsciiHexDigit(digits[index]))
            {
                return null;
            }

            if (!isDot)
            {
                text[Ipv6Digits - 1 - (index / 2)] = digits[index];
            }
        }

        return new(UInt128.Parse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture), IsIpv6: true);
    }
}
