namespace MeshNet.Contracts;

/// <summary>Deduplicates network, member and removal events for display: every host journals them, within seconds of each other.</summary>
public sealed class SharedEvents
{
    private static readonly string[] s_kinds = ["network-", "member-", "removal-"];
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Queue<EventRow> _recent = [];

    /// <summary>True unless another host recently reported the same event.</summary>
    public bool IsNews(EventRow row)
    {
        if (!s_kinds.Any(kind => row.Kind.StartsWith(kind, StringComparison.Ordinal)))
        {
            return true;
        }

        while (_recent.TryPeek(out EventRow? oldest) && row.Time - oldest.Time > Window)
        {
            _recent.Dequeue();
        }

        if (_recent.Any(other => other.Text == row.Text && other.Host != row.Host))
        {
            return false;
        }

        _recent.Enqueue(row);
        return true;
    }
}
