using System.Text.Json;
using MeshNet.Node.Contracts;

namespace MeshNet.Node.Events;

/// <summary>
/// The journal in the run directory, one event of JSON a line. So it outlives the daemon, however that ends, and no event waits for a disk or is
/// lost with a full one. It ends with the boot; the log has what was before.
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

    /// <param name="added">What is new.</param>
    /// <param name="all">All that is kept, the new ones included.</param>
    public void Write(IReadOnlyCollection<EventRow> added, IReadOnlyCollection<EventRow> all)
    {
        bool isFull = _lines > (2 * eventsMax) - added.Count;
        // Whatever fails below may leave half a line: the next attempt writes the file anew.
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
            // Counted by the caller: the daemon was killed while it wrote the line, or somebody edited the file.
            return null;
        }
    }
}
