namespace MeshNet.Actors.Docker.Describe;

/// <summary>The ports that a container exposes. An image may expose ten thousand in a row, which are one range.</summary>
internal static class ExposedPorts
{
    /// <summary>Limit on ranges per record; the rest are dropped.</summary>
    public const int RangesMax = 64;

    /// <param name="ports">In Docker's notation: <c>80/tcp</c>.</param>
    public static ImmutableArray<PortRange> Gather(IEnumerable<string> ports)
    {
        List<PortRange> ranges = [];
        foreach ((string protocol, ushort port) in ports.Select(Read).Where(port => port.Port != 0).Distinct().Order())
        {
            if (ranges is [.., { } last] && last.Protocol == protocol && last.Last + 1 == port)
            {
                ranges[^1] = last with { Last = port };
            }
            else
            {
                ranges.Add(new(protocol, port, port));
            }
        }

        return [.. ranges];
    }

    /// <summary>Returns port 0 for text that Docker would not expose.</summary>
    private static (string Protocol, ushort Port) Read(string text) =>
        text.Split('/') is [var number, var protocol] && ushort.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port)
            ? (protocol, port)
            : ("", (ushort)0);
}
