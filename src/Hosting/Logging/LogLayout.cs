using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Event;
using MeshNet.Contracts;

namespace MeshNet.Hosting.Logging;

/// <summary>The values of <c>meshnet.log-format</c>.</summary>
public enum LogFormat
{
    Text,

    /// <summary>One object for each line.</summary>
    Json,
}

/// <summary>How a log event becomes a line.</summary>
/// <param name="IsJournal">
/// The output goes to systemd's journal: each line starts with its priority (sd-daemon(3)), and text omits the time and level, which the journal records itself.
/// </param>
public sealed record LogLayout(LogFormat Format, bool IsJournal)
{
    private const string User = "/user/";

    private static readonly string s_host = System.Net.Dns.GetHostName();

    /// <summary>The layout for standard error; JOURNAL_STREAM shows whether that is the journal (systemd.exec(5)).</summary>
    public static LogLayout OfStandardError(LogFormat format) => new(
        format, IsJournalOf(Environment.GetEnvironmentVariable("JOURNAL_STREAM"), new FileInfo("/proc/self/fd/2").LinkTarget));

    /// <param name="stream">DEVICE:INODE of the journal's socket.</param>
    /// <param name="output">The output's link target. A shell may have redirected it and left the variable set.</param>
    internal static bool IsJournalOf(string? stream, string? output) =>
        stream?.Split(':') is [_, { Length: > 0 } inode] && output == $"socket:[{inode}]";

    /// <param name="leftOut">If positive, the line reports that this many similar lines were suppressed.</param>
    public string Write(LogEvent logged, long leftOut = 0)
    {
        string message = logged.Message?.ToString() ?? "";
        if (leftOut > 0)
        {
            message = string.Create(CultureInfo.InvariantCulture, $"{leftOut} more lines like this one were suppressed within a minute: {message}");
        }

        string priority = IsJournal ? $"<{PriorityOf(LogLevels.Of(logged))}>" : "";
        Exception? cause = leftOut > 0 ? null : logged.Cause;
        return priority + (Format == LogFormat.Json
            ? Json(logged, message, cause)
            : Text(logged, message, cause).Replace("\n", $"\n{priority}", StringComparison.Ordinal));
    }

    private static string Json(LogEvent logged, string message, Exception? cause)
    {
        About about = logged.GetParameters().OfType<IAbout>().Aggregate(default(About), (known, argument) => known.Or(argument.About));
        LogObject line = new(
            TimeOf(logged), LogLevels.NameOf(LogLevels.Of(logged)), PartOf(logged.LogSource), message, cause?.ToString(), about.Host ?? s_host, about.Network, about.Container);
        return JsonSerializer.Serialize(line, LogJson.Lines.LogObject);
    }

    /// <summary>Only an exception spans several lines, and those are indented, so that no argument can forge a log line.</summary>
    private string Text(LogEvent logged, string message, Exception? cause)
    {
        string head = IsJournal ? "" : $"{TimeOf(logged)} {LogLevels.NameOf(LogLevels.Of(logged)).ToUpperInvariant()} ";
        string rest = cause is null ? "" : string.Concat(cause.ToString().Split('\n').Select(line => $"\n    {Printable.Of(line.TrimEnd())}"));
        return $"{head}{PartOf(logged.LogSource)}: {Printable.Of(message)}{rest}";
    }

    private static string TimeOf(LogEvent logged) => logged.Timestamp.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>The name of the feature's top-level actor; "daemon" if the source is not an actor.</summary>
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
/// <param name="Part">The logging actor, or "daemon".</param>
/// <param name="Cause">The exception with its stack.</param>
/// <param name="Host">The host that the line is about: the one that it names, or else this one.</param>
internal sealed record LogObject(string Time, string Level, string Part, string Message, string? Cause, string Host, string? Network, string? Container);

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(LogObject))]
internal sealed partial class LogJson : JsonSerializerContext
{
    private static LogJson? s_lines;

    public static LogJson Lines => s_lines ??= new(ModelJson.Plain(Default.Options));
}
