using Akka.Actor;
using Akka.Event;

namespace MeshNet.Hosting.Logging;

/// <summary>The log levels by their user-facing names.</summary>
public static class LogLevels
{
    /// <summary>From most to least verbose.</summary>
    public static ImmutableArray<(string Name, LogLevel Level)> All { get; } = [.. Enum.GetValues<LogLevel>().Select(level => (NameOf(level), level))];

    /// <summary>Demotes Akka's own lines (dead letters, unreachable hosts) to debug, as they matter only to MeshNet's developers. Errors keep their level.</summary>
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
