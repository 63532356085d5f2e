using System.Diagnostics.Metrics;
using System.Text.Json;

namespace MeshNet.Daemon.Control;

/// <summary>Creates observable instruments that read the latest statistics.</summary>
public sealed class FigureReader(Meter meter, Func<Figures> latest)
{
    /// <summary>Cardinality limit for instruments labelled by network, which have three series per network.</summary>
    public const int NetworkSeriesMax = 15_000;

    /// <summary>Cardinality limit for instruments labelled by peer. Every path that a peer has had since the start counts.</summary>
    public const int PeerSeriesMax = 2_000;

    /// <summary>Cardinality limit per instrument; the excess is summed into one series. OpenTelemetry preallocates memory for all of them.</summary>
    private const int SeriesMax = 200;

    private readonly Dictionary<string, int> _limits = [];

    /// <summary>Raises the cardinality limit of these instruments.</summary>
    public void AllowSeries(int limit, params string[] names) => Array.ForEach(names, name => _limits[name] = limit);

    public int SeriesMaxOf(string name) => _limits.GetValueOrDefault(name, SeriesMax);

    public void Gauge(string name, string help, Func<Figures, Values> read) =>
        meter.CreateObservableGauge(name, () => read(latest()), unit: null, help);

    /// <param name="read">Gives microseconds, which are exported as seconds.</param>
    public void Duration(string name, string help, Func<Figures, Values> read) =>
        meter.CreateObservableGauge(name, () => read(latest()).Select(time => new Measurement<double>(time.Value / 1e6, time.Tags)), "s", help);

    public void Counter(string name, string help, Func<Figures, Values> read, string? unit = null) =>
        meter.CreateObservableCounter(name, () => read(latest()), unit, help);
}

/// <summary>The values of one instrument, each with its labels. What is not known is left out.</summary>
public sealed class Values : List<Measurement<long>>
{
    /// <summary>Concatenates the values of all items.</summary>
    public static Values Of<T>(IEnumerable<T>? items, Func<T, Values> read)
    {
        Values all = new();
        all.AddRange((items ?? []).SelectMany(read));
        return all;
    }

    public void Add(bool? value) => Add(value is { } known ? known ? 1L : 0L : null);

    public void Add(long? value, params ReadOnlySpan<string> labels)
    {
        if (value is { } known)
        {
            KeyValuePair<string, object?>[] tags = new KeyValuePair<string, object?>[labels.Length / 2];
            for (int tag = 0; tag < tags.Length; tag++)
            {
                tags[tag] = new(labels[2 * tag], labels[(2 * tag) + 1]);
            }

            Add(new Measurement<long>(known, tags));
        }
    }
}

internal static class Label
{
    /// <summary>An enum value as a Prometheus label value, in snake_case: "foreign_cluster".</summary>
    public static string Of<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString());
}
