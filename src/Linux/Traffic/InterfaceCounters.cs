namespace MeshNet.Linux.Traffic;

/// <summary>
/// Reads a container's own interface counters. The host's end of a veth would miss what the fast path delivers.
/// </summary>
public static class InterfaceCounters
{
    /// <summary>A line has eight counters for each direction, and the bytes come first.</summary>
    private const int SentColumn = 8;

    /// <returns>The sums of all interfaces but the loopback; null if the process has ended.</returns>
    public static (long Received, long Sent)? Of(int processId)
    {
        try
        {
            return Parse(File.ReadAllLines($"/proc/{processId}/net/dev"));
        }
        catch (IOException) when (!File.Exists($"/proc/{processId}/net/dev"))
        {
            return null;
        }
    }

    /// <param name="lines">Those of /proc/net/dev. Only the headings have no colon.</param>
    private static (long Received, long Sent) Parse(IEnumerable<string> lines)
    {
        string[][] rows =
        [
            .. from line in lines
               let parts = line.Split(':')
               where parts.Length == 2 && parts[0].Trim() != "lo"
               select parts[1].Split(' ', StringSplitOptions.RemoveEmptyEntries),
        ];
        return (Sum(0), Sum(SentColumn));

        long Sum(int column) => rows.Aggregate(
            0L,
            (sum, row) => long.TryParse(row.ElementAtOrDefault(column), CultureInfo.InvariantCulture, out long bytes)
                ? unchecked(sum + bytes)
                : sum);
    }
}
