using Akka.Actor;
using Akka.Event;

namespace MeshNet.Node.Logging;

/// <summary>The levels of the log as people write them.</summary>
public static class LogLevels
{
    /// <summary>From all that is said to the least.</summary>
    public static ImmutableArray<(string Name, LogLevel Level)> All { get; } = [.. Enum.GetValues<LogLevel>().Select(level => (NameOf(level), level))];

    /// <summary>
    /// What Akka says by itself, of messages to actors that have ended or of hosts that it does not reach, means something only to people who work on
    /// MeshNet; except for its errors.
    /// </summary>
    internal static LogLevel Of(LogEvent logged) =>
        logged.LogLevel() < LogLevel.ErrorLevel
            && logged.LogClass?.Namespace?.StartsWith(nameof(Akka), StringComparison.Ordinal) == true
            && !logged.LogClass.IsAssignableTo(typeof(ActorSystem))
            ? LogLevel.DebugLevel
            : logged.LogLevel();

    public static string NameOf(LogLevel level) => level switch
    {
        LogLevel.DebugLevel => "debug",
        LogLevel.InfoLevel => "info",
        LogLevel.WarningLevel => "warning",
        _ => "error",
    };
}
