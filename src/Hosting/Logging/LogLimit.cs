using Akka.Event;

namespace MeshNet.Hosting.Logging;

/// <summary>
/// Rate-limits log lines per kind and period, and counts the rest, so that a flood neither fills the disk nor buries other lines. Lines are of one kind if they differ
/// only in their arguments.
/// </summary>
internal sealed class LogLimit
{
    /// <summary>Enough to log a hundred containers starting at once.</summary>
    public const int LinesMax = 100;

    /// <summary>More than the code has. Any further kinds share one counter.</summary>
    private const int KindsMax = 1000;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, Kind> _kinds = new(StringComparer.Ordinal);

    /// <summary>False if the line is suppressed.</summary>
    public bool Takes(LogEvent logged)
    {
        lock (_gate)
        {
            Kind kind = Find(NameOf(logged));
            kind.Count++;
            kind.Last = logged;
            return kind.Count <= LinesMax;
        }
    }

    /// <returns>For each kind with suppressed lines, the last line and the count.</returns>
    public ImmutableArray<(LogEvent Last, long Count)> EndPeriod()
    {
        lock (_gate)
        {
            ImmutableArray<(LogEvent, long)> leftOut =
                [.. _kinds.Values.Where(kind => kind.Count > LinesMax).Select(kind => (kind.Last!, kind.Count - LinesMax))];
            _kinds.Clear();
            return leftOut;
        }
    }

    private Kind Find(string name)
    {
        if (!_kinds.ContainsKey(name) && _kinds.Count >= KindsMax)
        {
            name = "";
        }

        if (!_kinds.TryGetValue(name, out Kind? kind))
        {
            kind = new Kind();
            _kinds.Add(name, kind);
        }

        return kind;
    }

    /// <summary>A preformatted message has no template of its own, so the type of its first argument is part of the key.</summary>
    private static string NameOf(LogEvent logged) => $"{logged.LogLevel()} {logged.GetTemplate()} {logged.GetParameters().FirstOrDefault()?.GetType()}";

    private sealed class Kind
    {
        public long Count { get; set; }

        public LogEvent? Last { get; set; }
    }
}
