using Akka.Event;

namespace MeshNet.Node.Logging;

/// <summary>
/// Lets so many lines of one kind through in each period, and counts the rest: a flood must fill neither the disk nor the eyes of somebody who looks for
/// another line. Lines are of one kind when they differ only in what was filled in.
/// </summary>
internal sealed class LogLimit
{
    /// <summary>A hundred containers may start at once and all be told of.</summary>
    public const int LinesMax = 100;

    /// <summary>The code has fewer kinds. What comes above is all of one.</summary>
    private const int KindsMax = 1000;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, Kind> _kinds = new(StringComparer.Ordinal);

    /// <summary>False where the line is only counted.</summary>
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

    /// <returns>For each kind of which lines were left out, the last of them and how many they were.</returns>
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

    /// <summary>A sentence that was made elsewhere has no template of its own; the type of what it is about tells it from others.</summary>
    private static string NameOf(LogEvent logged) => $"{logged.LogLevel()} {logged.GetTemplate()} {logged.GetParameters().FirstOrDefault()?.GetType()}";

    private sealed class Kind
    {
        public long Count { get; set; }

        public LogEvent? Last { get; set; }
    }
}
