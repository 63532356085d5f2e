using System.Text;
using System.Text.Json;

namespace MeshNet.Linux.Nftables;

/// <summary>A table as the kernel has it.</summary>
/// <param name="Structure">Its rules, and its sets without their elements: equal for equivalent tables.</param>
/// <param name="Sets">The elements of each set and map, written as nft takes them.</param>
/// <param name="Counters">Packets and bytes of each named counter.</param>
public sealed record TableContents(
    string Structure,
    ImmutableSortedDictionary<string, ImmutableSortedSet<string>> Sets,
    ImmutableSortedDictionary<string, (long Packets, long Bytes)> Counters)
{
    public ImmutableSortedSet<string> ElementsOf(string set) => Sets.GetValueOrDefault(set) ?? [];

    /// <summary>The elements that have their own counters, with their packet counts.</summary>
    public ImmutableArray<(string Set, string Element, long Packets)> Counted { get; private init; } = [];

    public long PacketsOf(string counter) => Counters.GetValueOrDefault(counter).Packets;

    /// <summary>Parses the JSON output of "list table".</summary>
    /// <exception cref="NftablesException">The output has an unknown format.</exception>
    public static TableContents Parse(string json)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            return Parse(document.RootElement.GetProperty("nftables"));
        }
        catch (Exception failure) when (failure is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new NftablesException($"nftables listed a table in an unknown format: {failure.Message}", failure);
        }
    }

    private static TableContents Parse(JsonElement items)
    {
        StringBuilder structure = new();
        Dictionary<string, ImmutableSortedSet<string>> sets = [];
        Dictionary<string, (long, long)> counters = [];
        List<(string, string, long)> counted = [];
        foreach (JsonProperty item in items.EnumerateArray().SelectMany(entry => entry.EnumerateObject()).Where(item => item.Name != "metainfo"))
        {
            Write(structure, item);
            switch (item.Name)
            {
                case "set" or "map":
                    JsonElement[] elements = item.Value.TryGetProperty("elem", out JsonElement some) ? [.. some.EnumerateArray()] : [];
                    sets[Name(item.Value)] = [.. elements.Select(Text)];
                    counted.AddRange(elements.Where(HasCounter).Select(element => (Name(item.Value), Text(element), PacketsOf(element))));
                    break;
                case "counter":
                    counters[Name(item.Value)] = (item.Value.GetProperty("packets").GetInt64(), item.Value.GetProperty("bytes").GetInt64());
                    break;
            }
        }

        return new(
            structure.ToString(),
            sets.ToImmutableSortedDictionary(StringComparer.Ordinal),
            counters.ToImmutableSortedDictionary(StringComparer.Ordinal))
        {
            Counted = [.. counted],
        };
    }

    private static string Name(JsonElement item) => item.GetProperty("name").GetString()!;

    /// <summary>An element with a counter or a timeout is wrapped in an object that holds them.</summary>
    private static bool HasCounter(JsonElement element) =>
        element.ValueKind == JsonValueKind.Object && element.TryGetProperty("elem", out JsonElement wrapped) && wrapped.TryGetProperty("counter", out _);

    private static long PacketsOf(JsonElement element) => element.GetProperty("elem").GetProperty("counter").GetProperty("packets").GetInt64();

    private static string Text(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.String => element.GetString()!,
        // A map element: key and value.
        JsonValueKind.Array => string.Join(" : ", element.EnumerateArray().Select(Text)),
        JsonValueKind.Object when element.TryGetProperty("elem", out JsonElement wrapped) => Text(wrapped.GetProperty("val")),
        JsonValueKind.Object when element.TryGetProperty("prefix", out JsonElement prefix) =>
            $"{Text(prefix.GetProperty("addr"))}/{prefix.GetProperty("len").GetInt32()}",
        JsonValueKind.Object => string.Join(" . ", element.GetProperty("concat").EnumerateArray().Select(Text)),
        _ => element.GetRawText(),
    };

    /// <summary>Leaves out what differs between equivalent tables: handles, elements and counts.</summary>
    private static void Write(StringBuilder text, JsonProperty property)
    {
        if (property.Name is not ("handle" or "elem" or "packets" or "bytes"))
        {
            text.Append(property.Name).Append('=');
            if (property is { Name: "set", Value.ValueKind: JsonValueKind.Array })
            {
                // The kernel keeps no order within an anonymous set.
                text.AppendJoin(' ', property.Value.EnumerateArray().Select(element => element.GetRawText()).Order(StringComparer.Ordinal));
            }
            else
            {
                Write(text, property.Value);
            }
        }
    }

    private static void Write(StringBuilder text, JsonElement value)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                text.Append('{');
                foreach (JsonProperty property in value.EnumerateObject())
                {
                    Write(text, property);
                }

                text.Append('}');
                break;
            case JsonValueKind.Array:
                text.Append('[');
                foreach (JsonElement item in value.EnumerateArray())
                {
                    Write(text, item);
                }

                text.Append(']');
                break;
            default:
                text.Append(value.GetRawText()).Append(' ');
                break;
        }
    }
}
