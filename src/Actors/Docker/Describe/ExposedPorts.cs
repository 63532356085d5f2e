namespace MeshNet.Actors.Docker.Describe;

/// <summary>The ports that a container exposes. An image may expose ten thousand in a row, which are one range.</summary>
internal static class ExposedPorts
{
    /// <summary>Limit on ranges per record; the rest are dropped.</summary>
    public const int RangesMax = 64;

    /// <param name="ports">In Docker's notation: <c>80/tcp</c>. Compose 2 passes on what the user typed, such as <c>80</c> or <c>8000-8010</c>.</param>
    public static ImmutableArray<PortRange> Gather(IEnumerable<string> ports)
    {
        List<PortRange> ranges = [];
        foreach (PortRange next in ports.Select(Read).OfType<PortRange>().OrderBy(range => range.Protocol, StringComparer.Ordinal).ThenBy(range => range.First))
        {
            if (ranges is [.., { } last] && last.Protocol == next.Protocol && last.Last + 1 >= next.First)
            {
                ranges[^1] = last with { Last = Math.Max(last.Last, next.Last) };
            }
            else
            {
                ranges.Add(next);
            }
        }

        return [.. ranges];
    }

    /// <summary>Null for text that Docker would not expose.</summary>
    private static PortRange? Read(string text)
    {
        string[] parts = text.ToLowerInvariant().Split('/', 2);
        string[] ends = parts[0].Split('-', 2);
        return ushort.TryParse(ends[0], NumberStyles.None, CultureInfo.InvariantCulture, out ushort first)
            && ushort.TryParse(ends[^1], NumberStyles.None, CultureInfo.InvariantCulture, out ushort last) && first > 0 && first <= last
                ? new PortRange(parts is [_, { Length: > 0 } protocol] ? protocol : "tcp", first, last)
                : null;
    }
}
