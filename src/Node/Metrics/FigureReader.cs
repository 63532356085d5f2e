using System.Diagnostics.Metrics;
using System.Text.Json;

namespace MeshNet.Node.Metrics;

/// <summary>Creates observable instruments that read the latest statistics.</summary>
internal sealed class FigureReader(Meter meter, Func<Figures> latest)
{
    public void Gauge(string name, string help, Func<Figures, Values> read) =>
        meter.CreateObservableGauge(name, () => read(latest()), unit: null, help);

    /// <param name="read">Gives microseconds, which are exported as seconds.</param>
    public void Duration(string name, string help, Func<Figures, Values> read) =>
        meter.CreateObservableGauge(name, () => read(latest()).Select(time => new Measurement<double>(time.Value / 1e6, time.Tags)), "s", help);

    public void Counter(string name, string help, Func<Figures, Values> read, string? unit = null) =>
        meter.CreateObservableCounter(name, () => read(latest()), unit, help);
}

/// <summary>The values of one instrument, each with its labels. What is not known is left out.</summary>
internal sealed class Values : List<Measurement<long>>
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
