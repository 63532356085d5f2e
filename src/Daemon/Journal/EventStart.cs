using System.Text.RegularExpressions;
using MeshNet.Contracts;
using MeshNet.Hocon;

namespace MeshNet.Daemon.Journal;

/// <summary>Parses the start time of an event query: a duration ago, or a timestamp.</summary>
internal static partial class EventStart
{
    /// <summary>How far another host's clock may be ahead of this one's.</summary>
    private static readonly TimeSpan s_clocksDiffer = TimeSpan.FromMinutes(1);

    private static readonly string[] s_times = ["yyyy-MM-dd'T'HH:mm:ssK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK"];

    /// <param name="text"><c>90s</c>, <c>10m</c>, <c>2h</c>, <c>1d</c>, or a time as RFC 3339 writes it.</param>
    /// <param name="now">In UTC.</param>
    /// <exception cref="ControlException">The text is invalid or in the future.</exception>
    public static DateTime Parse(string text, DateTime now)
    {
        if (Durations.HasUnit(text) && Durations.Parse(text) is { Ticks: >= 0 } ago)
        {
            return ago < now - DateTime.MinValue ? now - ago : DateTime.MinValue;
        }

        const DateTimeStyles ToUtc = DateTimeStyles.AdjustToUniversal;
        if (!Zone().IsMatch(text) || !DateTime.TryParseExact(text, s_times, CultureInfo.InvariantCulture, ToUtc, out DateTime time))
        {
            throw ControlException.BadRequest(
                $"'{text}' is not a valid start time: give a duration, as in 90s, 10m, 2h or 1d, or a time with its zone, as in 2026-12-18T15:04:05Z");
        }

        return time <= now + s_clocksDiffer
            ? time
            : throw ControlException.BadRequest($"'{text}' is in the future: this host's clock says {now:yyyy-MM-dd'T'HH:mm:ss'Z'}");
    }

    /// <summary>A zone is required, as hosts' local times may differ.</summary>
    [GeneratedRegex(@"(Z|[+-][0-9]{2}:[0-9]{2})\z")]
    private static partial Regex Zone();
}
