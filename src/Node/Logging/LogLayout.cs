using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Event;
using MeshNet.Node.Contracts;

namespace MeshNet.Node.Logging;

/// <summary>What log lines are written as: <c>meshnet.log-format</c>.</summary>
public enum LogFormat
{
    Text,

    /// <summary>One object for each line.</summary>
    Json,
}

/// <summary>How a log event becomes a line.</summary>
/// <param name="IsJournal">
/// systemd's journal reads the lines: each begins with the priority that it sorts them by (sd-daemon(3)), and text leaves out the time and
/// the level, which the journal keeps itself.
/// </param>
internal sealed record LogLayout(LogFormat Format, bool IsJournal)
{
    private const string User = "/user/";

    /// <summary>For standard error, which systemd says whether the journal reads (systemd.exec(5), JOURNAL_STREAM).</summary>
    public static LogLayout OfStandardError(LogFormat format) => new(
        format, IsJournalOf(Environment.GetEnvironmentVariable("JOURNAL_STREAM"), new FileInfo("/proc/self/fd/2").LinkTarget));

    /// <param name="stream">DEVICE:INODE of the journal's socket.</param>
    /// <param name="output">What the output is linked to. A shell may have led it elsewhere, and the variable stays.</param>
    internal static bool IsJournalOf(string? stream, string? output) =>
        stream?.Split(':') is [_, { Length: > 0 } inode] && output == $"socket:[{inode}]";

    /// <param name="leftOut">More than 0: so many lines like this one were left out, and this line says so.</param>
    public string Write(LogEvent logged, long leftOut = 0)
    {
        string message = logged.Message?.ToString() ?? "";
        if (leftOut > 0)
        {
            message = string.Create(CultureInfo.InvariantCulture, $"{leftOut} more lines like this one were left out within a minute: {message}");
        }

        string priority = IsJournal ? $"<{PriorityOf(LogLevels.Of(logged))}>" : "";
        Exception? cause = leftOut > 0 ? null : logged.Cause;
        return priority + (Format == LogFormat.Json
            ? Json(logged, message, cause)
            : Text(logged, message, cause).Replace("\n", $"\n{priority}", StringComparison.Ordinal));
    }

    private static string Json(LogEvent logged, string message, Exception? cause) => JsonSerializer.Serialize(
        new LogObject(TimeOf(logged), LogLevels.NameOf(LogLevels.Of(logged)), PartOf(logged.LogSource), message, cause?.ToString()), LogJson.Lines.LogObject);

    /// <summary>Only a cause takes more lines, and those are indented: nothing that is filled in can pass for a line of its own.</summary>
    private string Text(LogEvent logged, string message, Exception? cause)
    {
        string head = IsJournal ? "" : $"{TimeOf(logged)} {LogLevels.NameOf(LogLevels.Of(logged)).ToUpperInvariant()} ";
        string rest = cause is null ? "" : string.Concat(cause.ToString().Split('\n').Select(line => $"\n    {Printable.Of(line.TrimEnd())}"));
        return $"{head}{PartOf(logged.LogSource)}: {Printable.Of(message)}{rest}";
    }

    private static string TimeOf(LogEvent logged) => logged.Timestamp.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>The actor that has the feature in which it was said; who is no actor is the daemon.</summary>
    private static string PartOf(string source)
    {
        int start = source.IndexOf(User, StringComparison.Ordinal);
        string[] path = start < 0 ? [] : source[(start + User.Length)..].Split('/', '#', ']');
        return path.FirstOrDefault(name => !name.StartsWith("mesh-", StringComparison.Ordinal)) ?? "daemon";
    }

    /// <summary>syslog(3).</summary>
    private static int PriorityOf(LogLevel level) => level switch
    {
        LogLevel.ErrorLevel => 3,
        LogLevel.WarningLevel => 4,
        LogLevel.InfoLevel => 6,
        _ => 7,
    };
}

/// <param name="Time">UTC, ISO 8601.</param>
/// <param name="Level">"debug", "info", "warning" or "error", as in the settings.</param>
/// <param name="Part">Which actor says it, or "daemon".</param>
/// <param name="Cause">The exception with its stack.</param>
internal sealed record LogObject(string Time, string Level, string Part, string Message, string? Cause);

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(LogObject))]
internal sealed partial class LogJson : JsonSerializerContext
{
    private static LogJson? s_lines;

    public static LogJson Lines => s_lines ??= new(ModelJson.Plain(Default.Options));
}
