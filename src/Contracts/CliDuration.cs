using System.Text.RegularExpressions;

namespace MeshNet.Contracts;

/// <summary>A duration on the command line, such as 90s or 1h30m.</summary>
public static partial class CliDuration
{
    public static readonly TimeSpan Max = TimeSpan.FromDays(365);

    /// <summary>For people: "90 s", "5 min", "3 h", "8 d".</summary>
    public static string Format(TimeSpan span) => span.TotalSeconds switch
    {
        < 120 and var seconds => string.Create(CultureInfo.InvariantCulture, $"{Math.Max(seconds, 0):0} s"),
        < 2 * 3600 => string.Create(CultureInfo.InvariantCulture, $"{span.TotalMinutes:0} min"),
        < 2 * 86400 => string.Create(CultureInfo.InvariantCulture, $"{span.TotalHours:0} h"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{span.TotalDays:0} d"),
    };

    /// <exception cref="CliException">The text is no duration, or is out of range.</exception>
    public static TimeSpan Parse(string option, string text)
    {
        double seconds = Parts().Match(text).Groups["part"].Captures.Sum(part =>
            double.Parse(part.ValueSpan[..^1], CultureInfo.InvariantCulture) * (part.ValueSpan[^1] switch { 's' => 1, 'm' => 60, 'h' => 3600, _ => 86400 }));
        return seconds > 0 && seconds <= Max.TotalSeconds
            ? TimeSpan.FromSeconds(seconds)
            : throw new CliException($"{option} {text} is not a duration from 1s to {Max.TotalDays:0}d: give it with its unit, as in 90s, 10m, 2h or 1d");
    }

    /// <summary>Whether the text was meant as a duration, even if it lacks its unit.</summary>
    public static bool IsMeant(string text) => Parts().IsMatch(text) || text.All(char.IsAsciiDigit);

    [GeneratedRegex(@"^(?<part>[0-9]{1,9}[smhd]){1,4}\z")]
    private static partial Regex Parts();
}
