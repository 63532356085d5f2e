using System.Text.RegularExpressions;

namespace MeshNet.Hocon;

/// <summary>Reads and writes the durations of settings, options and output.</summary>
public static partial class Durations
{
    private static readonly (TimeSpan Length, string Name)[] s_written =
    [
        (TimeSpan.FromDays(1), "d"), (TimeSpan.FromHours(1), "h"), (TimeSpan.FromMinutes(1), "min"),
        (TimeSpan.FromSeconds(1), "s"),
    ];

    private static readonly Dictionary<string, decimal> TicksPerUnit = Units(
        (0.01m, "ns nano nanos nanosecond nanoseconds"),
        (TimeSpan.TicksPerMicrosecond, "us micro micros microsecond microseconds"),
        (TimeSpan.TicksPerMillisecond, "ms milli millis millisecond milliseconds"),
        (TimeSpan.TicksPerSecond, "s second seconds"),
        (TimeSpan.TicksPerMinute, "m min minute minutes"),
        (TimeSpan.TicksPerHour, "h hour hours"),
        (TimeSpan.TicksPerDay, "d day days"));

    /// <param name="text">Such as <c>0.5m</c>, <c>2 hours</c> or <c>1h30m</c>. A number alone is in ms.</param>
    /// <returns>Null when the text is not a duration, or too long for a <see cref="TimeSpan"/>.</returns>
    public static TimeSpan? Parse(string text)
    {
        decimal sum = 0;
        foreach (string part in BetweenParts().Split(text))
        {
            if (Quantity.Parse(part, TicksPerUnit) is not { } ticks
                || Math.Abs(ticks) > TimeSpan.MaxValue.Ticks - Math.Abs(sum))
            {
                return null;
            }

            sum += ticks;
        }

        return TimeSpan.FromTicks((long)Math.Round(sum));
    }

    /// <summary>HOCON reads a bare 30 as 30 ms, but users usually mean seconds.</summary>
    public static bool HasUnit(string text) => text.TrimEnd() is [.., char last] && char.IsAsciiLetter(last);

    /// <summary>The two largest units, as in "1 h 30 min", "5 s" or "50 ms". A negative duration is "0 s".</summary>
    public static string Format(TimeSpan duration)
    {
        int largest = Array.FindIndex(s_written, unit => duration >= unit.Length);
        if (largest < 0)
        {
            return duration.Milliseconds > 0 ? $"{duration.Milliseconds} ms" : "0 s";
        }

        List<string> parts = [];
        long rest = duration.Ticks;
        foreach ((TimeSpan length, string name) in s_written.Skip(largest).Take(2))
        {
            long count = Math.DivRem(rest, length.Ticks, out rest);
            if (count > 0)
            {
                parts.Add($"{count} {name}");
            }
        }

        return string.Join(' ', parts);
    }

    /// <summary>After a unit and before a number. The e of 1e3 is no unit.</summary>
    [GeneratedRegex(@"(?<=[a-z])(?<![0-9.]e)\s*(?=[0-9])")]
    private static partial Regex BetweenParts();

    private static Dictionary<string, decimal> Units(params ReadOnlySpan<(decimal Ticks, string Names)> units)
    {
        Dictionary<string, decimal> table = new(StringComparer.Ordinal) { [""] = TimeSpan.TicksPerMillisecond };
        foreach ((decimal ticks, string names) in units)
        {
            foreach (string name in names.Split(' '))
            {
                table[name] = ticks;
            }
        }

        return table;
    }
}

/// <summary>A number and a unit, with or without blanks between and around.</summary>
internal static class Quantity
{
    /// <returns>The number times the unit's value; null when either cannot be read or the product is too large.</returns>
    public static decimal? Parse(string text, Dictionary<string, decimal> units)
    {
        ReadOnlySpan<char> trimmed = text.AsSpan().Trim();
        int end = trimmed.Length;
        while (end > 0 && char.IsAsciiLetter(trimmed[end - 1]))
        {
            end--;
        }

        if (!units.TryGetValue(trimmed[end..].ToString(), out decimal unit)
            || !decimal.TryParse(trimmed[..end].TrimEnd(), NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number))
        {
            return null;
        }

        try
        {
            return number * unit;
        }
        catch (OverflowException)
        {
            return null;
        }
    }
}
