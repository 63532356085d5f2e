using MeshNet.Node.Contracts;

namespace MeshNet.Node.Cli;

/// <summary>
/// Networks, members and removals are everybody's, and so every host's journal has them. For people one host's word is enough; the others follow it
/// within seconds.
/// </summary>
internal sealed class SharedEvents
{
    private static readonly string[] s_kinds = ["network-", "member-", "removal-"];
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    private readonly Queue<EventRow> _told = [];

    /// <summary>Whether no other host has lately said the same.</summary>
    public bool IsNews(EventRow row)
    {
        if (!s_kinds.Any(kind => row.Kind.StartsWith(kind, StringComparison.Ordinal)))
        {
            return true;
        }

        while (_told.TryPeek(out EventRow? oldest) && row.Time - oldest.Time > Memory)
        {
            _told.Dequeue();
        }

        if (_told.Any(other => other.Text == row.Text && other.Host != row.Host))
        {
            return false;
        }

        _told.Enqueue(row);
        return true;
    }
}
