using MeshNet.Contracts;
using MeshNet.Hocon;

namespace MeshNet.Cli;

/// <summary>The range of a duration on the command line, such as 90s or 1h30m.</summary>
public static class DurationOption
{
    public static readonly TimeSpan Max = TimeSpan.FromDays(365);

    /// <exception cref="CliException">The text is no duration, lacks its unit, or is out of range.</exception>
    public static TimeSpan Parse(string option, string text) =>
        Durations.Parse(text) is { TotalSeconds: >= 1 } duration && duration <= Max && Durations.HasUnit(text)
            ? duration
            : throw new CliException(
                $"{option} {text} is not a duration from 1 s to {Durations.Format(Max)}: "
                + "give it with its unit, as in 90s, 10m, 2h or 1d");
}
