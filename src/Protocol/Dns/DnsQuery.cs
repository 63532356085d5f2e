namespace MeshNet.Protocol.Dns;

/// <summary>A query as a container's resolver library sent it (RFC 1035 section 4, RFC 6891).</summary>
/// <param name="QuestionBytes">How long the question section is; it begins after the header.</param>
/// <param name="Edns">Its OPT record, if any.</param>
public readonly record struct DnsQuery(DnsHeader Header, DnsQuestion Question, int QuestionBytes, DnsEdns? Edns)
{
    /// <summary>The largest reply that goes into one datagram without EDNS (RFC 1035 section 4.2.1).</summary>
    public const int DatagramBytesMin = 512;

    /// <summary>Our largest UDP reply, whatever the client advertises; the client retries over TCP.</summary>
    public const int DatagramBytesMax = 4096;

    /// <summary>The largest UDP reply that this client accepts.</summary>
    public int DatagramReplyBytesMax =>
        Edns is { } edns ? Math.Clamp((int)edns.PayloadBytes, DatagramBytesMin, DatagramBytesMax) : DatagramBytesMin;

    /// <summary>Reads a message.</summary>
    /// <param name="query">Holds the header alone unless the status is <see cref="DnsQueryStatus.Valid"/>.</param>
    public static DnsQueryStatus Read(ReadOnlySpan<byte> message, out DnsQuery query) =>
        Read(message, new char[DnsName.CharactersMax], out query);

    /// <summary>Reads a message without allocating.</summary>
    /// <param name="name">Takes the question's name, and has room for <see cref="DnsName.CharactersMax"/>.</param>
    public static DnsQueryStatus Read(ReadOnlySpan<byte> message, Memory<char> name, out DnsQuery query)
    {
        query = default;
        if (!DnsHeader.TryRead(message, out DnsHeader header) || header.IsReply)
        {
            return DnsQueryStatus.Ignored;
        }

        query = new(header, default, 0, null);
        if (header.OperationCode != 0)
        {
            return DnsQueryStatus.NotImplemented;
        }

        DnsReader reader = new(message, DnsHeader.Bytes);
        if (header.Questions != 1
            || !reader.TryReadName(name.Span, out int characters)
            || !reader.TryReadUInt16(out ushort type)
            || !reader.TryReadUInt16(out ushort @class))
        {
            return DnsQueryStatus.FormatError;
        }

        int questionBytes = reader.Position - DnsHeader.Bytes;
        if (!TryReadEdns(ref reader, header, out DnsEdns? edns))
        {
            return DnsQueryStatus.FormatError;
        }

        query = new(header, new DnsQuestion(new(name[..characters]), (DnsType)type, (DnsClass)@class), questionBytes, edns);
        return DnsQueryStatus.Valid;
    }

    private static bool TryReadEdns(ref DnsReader reader, DnsHeader header, out DnsEdns? edns)
    {
        edns = null;
        Span<char> owner = stackalloc char[DnsName.CharactersMax];
        // Each record consumes bytes, so a forged count cannot loop past the end of the message.
        int records = header.Answers + header.Authorities + header.Additionals;
        for (int i = 0; i < records; i++)
        {
            if (!reader.TryReadName(owner, out _)
                || !reader.TryReadUInt16(out ushort type)
                || !reader.TryReadUInt16(out ushort @class)
                || !reader.TryReadUInt32(out uint timeToLive)
                || !reader.TryReadUInt16(out ushort dataBytes)
                || !reader.TryReadBytes(dataBytes, out _))
            {
                return false;
            }

            if ((DnsType)type != DnsType.Opt)
            {
                continue;
            }

            if (edns is not null)
            {
                return false;
            }

            edns = new DnsEdns(@class, (byte)(timeToLive >> 16));
        }

        return true;
    }
}

/// <summary>What to do with bytes that came in as a query.</summary>
public enum DnsQueryStatus
{
    Valid,

    /// <summary>Dropped: too short for a header, or itself a reply, which could loop between two servers.</summary>
    Ignored,

    /// <summary>To be answered with <see cref="DnsResponseCode.FormatError"/>.</summary>
    FormatError,

    /// <summary>To be answered with <see cref="DnsResponseCode.NotImplemented"/>: no standard query.</summary>
    NotImplemented,
}

/// <summary>What a query asks.</summary>
/// <param name="Name">As <see cref="DnsReader.TryReadName"/> gives it: in lower case, without the final dot; the root is empty.</param>
public readonly record struct DnsQuestion(NameText Name, DnsType Type, DnsClass Class);

/// <summary>What a query's OPT record says (RFC 6891 section 6.1.2).</summary>
/// <param name="PayloadBytes">The client's UDP payload size; below 512 it means 512.</param>
/// <param name="Version">0 is the only one in use.</param>
public readonly record struct DnsEdns(ushort PayloadBytes, byte Version);
