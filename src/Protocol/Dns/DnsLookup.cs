namespace MeshNet.Protocol.Dns;

/// <summary>A name that a container asked for, and the addresses that it got, through whichever aliases.</summary>
public sealed record DnsLookup(string Name, ImmutableArray<IPAddress> Addresses)
{
    /// <summary>Precedes the query of a diagnosis, whose answer opens nothing and is not recorded.</summary>
    public static ReadOnlySpan<byte> DiagnosisPrefix => "meshnet:"u8;

    /// <summary>The targets of the answer's CNAME records, which a caching client may ask for directly.</summary>
    public ImmutableArray<(string Name, TimeSpan TimeToLive)> Aliases { get; init; } = [];

    /// <returns>Null if the reply is malformed, or has neither an address nor an alias.</returns>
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
        List<(string, TimeSpan)> aliases = [];
        for (int index = 0; index < header.Answers; index++)
        {
            // The class lies between a record's type and its TTL.
            if (!reader.TryReadName(text, out _)
                || !reader.TryReadUInt16(out ushort type)
                || !reader.TryReadUInt16(out _)
                || !reader.TryReadUInt32(out uint seconds)
                || !reader.TryReadUInt16(out ushort bytes)
                || !reader.TryReadBytes(bytes, out ReadOnlySpan<byte> data))
            {
                return null;
            }

            if (((DnsType)type, bytes) is (DnsType.A, 4) or (DnsType.Aaaa, 16))
            {
                addresses.Add(new(data));
            }

            DnsReader target = new(reply, reader.Position - bytes);
            if ((DnsType)type == DnsType.Cname && target.TryReadName(text, out length))
            {
                aliases.Add((new(text[..length]), TimeSpan.FromSeconds(seconds)));
            }
        }

        return addresses.Count + aliases.Count == 0 ? null : new(name, [.. addresses]) { Aliases = [.. aliases] };
    }
}
