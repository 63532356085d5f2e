using System.Text.Json;
using System.Text.Json.Serialization;

namespace MeshNet.Node.Contracts;

/// <summary>One line of <c>meshnet events</c>.</summary>
/// <param name="Number">One more than that of the event before it in the same journal: whoever finds a gap has missed something.</param>
/// <param name="Time">When the host wrote it down, by its own clock, in UTC.</param>
/// <param name="Host">Whose journal it is in.</param>
/// <param name="Kind">For example <c>endpoint-started</c>; the documentation lists them.</param>
/// <param name="Subject">The container, network, host or plugin call that it is about; empty where only the sentence says.</param>
/// <param name="Text">The event as a sentence.</param>
/// <param name="Correlation">The short id by which the logs of all hosts tell of the container's endpoint or the network; empty where there is none.</param>
public sealed record EventRow(ulong Number, DateTime Time, string Host, string Kind, string Subject, string Text, string Correlation = "");

/// <summary>Events as single lines, with sentences as people write them: for streams and for the journal's file.</summary>
[JsonSerializable(typeof(EventRow))]
public sealed partial class EventJson : JsonSerializerContext
{
    private static EventJson? s_lines;

    public static EventJson Lines => s_lines ??= new(ModelJson.Plain(Default.Options));

    /// <summary>As <c>meshnet events</c> calls it.</summary>
    public static string NameOf(EventKind kind) => JsonNamingPolicy.KebabCaseLower.ConvertName(kind.ToString());

    public static string Line(EventRow row) => JsonSerializer.Serialize(row, Lines.EventRow);
}
