namespace MeshNet.Actors.Docker;

/// <summary>The ports that a container exposes. An image may expose ten thousand in a row, which are one range.</summary>
internal static class ExposedPorts
{
    /// <summary>Limit on ranges per record; the rest are dropped.</summary>
    public const int RangesMax = 64;

    /// <param name="ports">In Docker's notation: <c>80/tcp</c>. Compose 2 passes on what the user typed, such as <c>80</c> or <c>8000-8010</c>.</param>
    public static ImmutableArray<PortRange> Gather(IEnumerable<string> ports)
    {
        List<PortRange> ranges = [];
        IEnumerable<PortRange> valid = ports.Select(PortRange.Parse).OfType<PortRange>().Where(range => range.First > 0);
        foreach (PortRange next in valid.OrderBy(range => range.Protocol, StringComparer.Ordinal).ThenBy(range => range.First))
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
}
