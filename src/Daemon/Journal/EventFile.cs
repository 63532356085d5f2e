using System.Text.Json;
using MeshNet.Contracts;

namespace MeshNet.Daemon.Journal;

/// <summary>
/// The journal's file in the run directory, one JSON event per line. It survives a daemon crash, and neither a slow nor a full disk affects it. A reboot clears it; older
/// events are in the log.
/// </summary>
/// <param name="eventsMax">How many events are kept. The file has up to twice as many lines.</param>
internal sealed class EventFile(string path, int eventsMax)
{
    private int _lines = int.MaxValue;

    /// <summary>The newest events, oldest first, and how many lines were not readable.</summary>
    public (ImmutableArray<EventRow> Events, int Damaged) Read()
    {
        if (!File.Exists(path))
        {
            return ([], 0);
        }

        string[] lines = File.ReadAllLines(path);
        ImmutableArray<EventRow> events = [.. lines.Select(Parse).OfType<EventRow>()];
        return ([.. events.TakeLast(eventsMax)], lines.Length - events.Length);
    }

    /// <param name="added">The new events.</param>
    /// <param name="all">All retained events, including the new ones.</param>
    public void Write(IReadOnlyCollection<EventRow> added, IReadOnlyCollection<EventRow> all)
    {
        bool isFull = _lines > (2 * eventsMax) - added.Count;
        // A failure below may leave a partial line, so the next attempt rewrites the file.
        int lines = isFull ? all.Count : _lines + added.Count;
        _lines = int.MaxValue;
        if (isFull)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllLines(path + ".new", all.Select(EventJson.Line));
            File.Move(path + ".new", path, overwrite: true);
        }
        else
        {
            File.AppendAllLines(path, added.Select(EventJson.Line));
        }

        _lines = lines;
    }

    private static EventRow? Parse(string line)
    {
        try
        {
            return JsonSerializer.Deserialize(line, EventJson.Lines.EventRow);
        }
        catch (JsonException)
        {
            // Counted by the caller: the daemon was killed mid-write, or the file was edited.
            return null;
        }
    }
}
