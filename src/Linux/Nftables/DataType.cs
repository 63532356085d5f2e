using System.Buffers.Binary;
using System.Text;

namespace MeshNet.Linux.Nftables;

/// <summary>
/// The type of a set's keys or a map's values. It converts them between nft's text and the kernel's bytes.
/// </summary>
/// <param name="Id">nft's number of the type. A concatenation has six bits for each field.</param>
internal readonly record struct DataType(uint Id)
{
    private const int FieldBits = 6;
    private const int LinkNameBytes = 16;
    private const string Separator = " . ";

    private static readonly Dictionary<byte, string> s_protocols = new() { [6] = "tcp", [17] = "udp", [132] = "sctp" };

    private enum Field
    {
        Integer = 4,
        String = 5,
        Ipv4Address = 7,
        Ipv6Address = 8,
        MacAddress = 9,
        Protocol = 12,
        Port = 13,
        Mark = 19,
        LinkIndex = 20,
        LinkName = 41,
    }

    public bool IsAddress => (Field)Id is Field.Ipv4Address or Field.Ipv6Address;

    /// <summary>Only <c>typeof</c> can declare such a type.</summary>
    public bool HasUnsizedField => Fields().Exists(one => one is Field.Integer or Field.String);

    /// <exception cref="FormatException">The text is not of this type, or the type is not supported.</exception>
    /// <exception cref="OverflowException">A number is out of range.</exception>
    public byte[] Parse(string text)
    {
        List<Field> fields = Fields();
        string[] parts = text.Split(Separator, StringSplitOptions.RemoveEmptyEntries);
        if (parts.Length != fields.Count)
        {
            throw new FormatException($"it has {parts.Length} fields instead of {fields.Count}");
        }

        List<byte> bytes = [];
        foreach ((Field field, string part) in fields.Zip(parts))
        {
            byte[] value = Parse(field, part);
            if (value.Length != SizeOf(field))
            {
                throw new FormatException($"'{part}' is not of type {field}");
            }

            Array.Resize(ref value, PaddedSizeOf(field));
            bytes.AddRange(value);
        }

        return [.. bytes];
    }

    /// <returns>Null if no text parses to these bytes.</returns>
    public string? Format(ReadOnlySpan<byte> bytes)
    {
        List<string> parts = [];
        foreach (Field field in Fields())
        {
            int size = SizeOf(field);
            int padded = PaddedSizeOf(field);
            bool fits = bytes.Length >= padded && !bytes[size..padded].ContainsAnyExcept((byte)0);
            if (!fits || Format(field, bytes[..size]) is not { } part)
            {
                return null;
            }

            parts.Add(part);
            bytes = bytes[padded..];
        }

        return bytes.IsEmpty ? string.Join(Separator, parts) : null;
    }

    private static int SizeOf(Field field) => field switch
    {
        Field.Protocol => 1,
        Field.Port => 2,
        Field.Ipv4Address or Field.Mark or Field.LinkIndex => 4,
        Field.MacAddress => MacAddress.Length,
        Field.Ipv6Address => 16,
        Field.LinkName => LinkNameBytes,
        _ => 0,
    };

    private static byte[] Parse(Field field, string text) => field switch
    {
        Field.Protocol when s_protocols.ContainsValue(text) => [s_protocols.First(known => known.Value == text).Key],
        Field.Protocol => [byte.Parse(text, CultureInfo.InvariantCulture)],
        Field.Port => BitConverter.GetBytes(
            IPAddress.HostToNetworkOrder((short)ushort.Parse(text, CultureInfo.InvariantCulture))),
        Field.Mark or Field.LinkIndex => BitConverter.GetBytes(uint.Parse(text, CultureInfo.InvariantCulture)),
        Field.Ipv4Address or Field.Ipv6Address => IPAddress.Parse(text).GetAddressBytes(),
        Field.MacAddress => MacAddress.Parse(text).ToArray(),
        Field.LinkName => Encoding.UTF8.GetBytes(text.PadRight(LinkNameBytes, '\0')),
        _ => throw new FormatException($"nftables type {field} is not supported"),
    };

    private static string? Format(Field field, ReadOnlySpan<byte> bytes) => field switch
    {
        Field.Protocol => s_protocols.GetValueOrDefault(bytes[0]) ?? $"{bytes[0]}",
        Field.Port => $"{BinaryPrimitives.ReadUInt16BigEndian(bytes)}",
        Field.Mark or Field.LinkIndex => $"{BitConverter.ToUInt32(bytes)}",
        Field.Ipv4Address or Field.Ipv6Address => $"{new IPAddress(bytes)}",
        Field.MacAddress => $"{new MacAddress(bytes)}",
        Field.LinkName => FormatLinkName(bytes.TrimEnd((byte)0)),
        _ => null,
    };

    private static string? FormatLinkName(ReadOnlySpan<byte> name)
    {
        bool isSeparator = name is [] or [(byte)'.'] or [(byte)':'];
        bool isPrintable = !name.ContainsAnyExceptInRange((byte)'!', (byte)'~');
        return isSeparator || !isPrintable ? null : Encoding.ASCII.GetString(name);
    }

    /// <summary>In a concatenation, each field fills whole registers of four bytes.</summary>
    private int PaddedSizeOf(Field field) =>
        Id >> FieldBits == 0 ? SizeOf(field) : NetlinkAlignment.Align(SizeOf(field));

    private List<Field> Fields()
    {
        List<Field> fields = [];
        for (uint rest = Id; rest != 0; rest >>= FieldBits)
        {
            fields.Insert(0, (Field)(rest % (1 << FieldBits)));
        }

        return fields;
    }
}
