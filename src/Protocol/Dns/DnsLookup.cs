namespace MeshNet.Protocol.Dns;

/// <summary>A name that a container asked for, and the addresses that it got, through whichever aliases.</summary>
public sealed record DnsLookup(string Name, ImmutableArray<IPAddress> Addresses)
{
    /// <returns>Null if the reply is malformed, or has no address.</returns>
    public static DnsLookup? Read(ReadOnlySpan<byte> reply)
    {
        if (!DnsHeader.TryRead(reply, out DnsHeader header) || header.Questions != 1)
        {
            return null;
        }

        DnsReader reader = new(reply, DnsHeader.Bytes);
        Span<char> text = stackalloc char[DnsName.CharactersMax];
        if (!reader.TryReadName(text, out int length) || !reader.TryReadUInt32(out _))
        {
            return null;
        }

        string name = new(text[..length]);
        List<IPAddress> addresses = [];
        for (int index = 0; index < header.Answers; index++)
        {
            // The class and the TTL lie between a record's type and its length.
            if (!reader.TryReadName(text, out _)
                || !reader.TryReadUInt16(out ushort type)
                || !reader.TryReadBytes(sizeof(ushort) + sizeof(uint), out _)
                || !reader.TryReadUInt16(out ushort bytes)
                || !reader.TryReadBytes(bytes, out ReadOnlySpan<byte> data))
            {
                return null;
            }

            if (((DnsType)type, bytes) is (DnsType.A, 4) or (DnsType.Aaaa, 16))
            {
                addresses.Add(new(data));
            }
        }

        return addresses.Count == 0 ? null : new(name, [.. addresses]);
    }
}
