namespace MeshNet.Messages;

/// <summary>A range of ports that a container declares (EXPOSE, <c>--expose</c>, <c>-p</c>).</summary>
/// <param name="Protocol"><c>tcp</c>, <c>udp</c> or <c>sctp</c>.</param>
public readonly record struct PortRange(string Protocol, ushort First, ushort Last)
{
    /// <summary>The minimum encoded size.</summary>
    internal const int BytesMin = 3;

    public bool Contains(string protocol, ushort port) => protocol == Protocol && port >= First && port <= Last;

    /// <summary>Reads Docker's notation: <c>80</c>, <c>53/udp</c> or <c>8000-8010/tcp</c>. Null for anything else.</summary>
    public static PortRange? Parse(string text)
    {
        string[] parts = text.ToLowerInvariant().Split('/', 2);
        string[] ends = parts[0].Split('-', 2);
        return ushort.TryParse(ends[0], NumberStyles.None, CultureInfo.InvariantCulture, out ushort first)
            && ushort.TryParse(ends[^1], NumberStyles.None, CultureInfo.InvariantCulture, out ushort last) && first <= last
                ? new PortRange(parts is [_, { Length: > 0 } protocol] ? protocol : "tcp", first, last)
                : null;
    }

    internal void Write(WireWriter writer)
    {
        writer.Text(Protocol);
        writer.Varint(First);
        writer.Varint(Last);
    }

    internal static PortRange Read(ref WireReader reader) => new(reader.Text(), Port(reader.Varint()), Port(reader.Varint()));

    internal static ImmutableArray<PortRange> ReadAll(ref WireReader reader)
    {
        PortRange[] ports = new PortRange[reader.Count(BytesMin)];
        for (int i = 0; i < ports.Length; i++)
        {
            ports[i] = Read(ref reader);
        }

        return [.. ports];
    }

    internal static ushort Port(ulong value) =>
        value <= ushort.MaxValue ? (ushort)value : throw new WireFormatException($"{value} is not a port");
}
