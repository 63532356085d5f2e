using System.Text.Json;
using System.Text.Json.Serialization;

namespace MeshNet.Contracts;

/// <summary>One line of <c>meshnet events</c>.</summary>
/// <param name="Number">Sequence number within the journal: a gap means missed events.</param>
/// <param name="Time">When the host recorded it, by its own clock, in UTC.</param>
/// <param name="Host">The host that recorded it.</param>
/// <param name="Kind">For example <c>endpoint-started</c>; the documentation lists them.</param>
/// <param name="Subject">The container, network, host or plugin call concerned; empty if only the text names it.</param>
/// <param name="Text">The human-readable message.</param>
/// <param name="Correlation">The short id of the endpoint or network in all hosts' logs; empty if there is none.</param>
/// <param name="Code">The code of the problem or conflict; absent for other events.</param>
public sealed record EventRow(
    ulong Number,
    DateTime Time,
    string Host,
    string Kind,
    string Subject,
    string Text,
    string Correlation = "",
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Code = null);

/// <summary>Events as JSON lines with minimal escaping, for streams and the journal file.</summary>
[JsonSerializable(typeof(EventRow))]
public sealed partial class EventJson : JsonSerializerContext
{
    private static EventJson? s_lines;

    public static EventJson Lines => s_lines ??= new(ModelJson.Plain(Default.Options));

    /// <summary>The kind's name in <c>meshnet events</c>.</summary>
    public static string NameOf(EventKind kind) => JsonNamingPolicy.KebabCaseLower.ConvertName(kind.ToString());

    public static string Line(EventRow row) => JsonSerializer.Serialize(row, Lines.EventRow);
}
