using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using MeshNet.Actors.Docker;

namespace MeshNet.Docker.Engine;

/// <summary>The engine's calls that Docker.DotNet lacks. <see cref="EngineAdapter"/> translates their errors.</summary>
public sealed partial class EngineExtras(HttpClient http) : IDisposable
{
    public void Dispose() => http.Dispose();

    /// <returns>Null if the image is removed, or Docker is older than 28.1 and shows another variant.</returns>
    internal async Task<ImmutableSortedDictionary<string, string>?> ReadLabelsAsync(
        string image, ImageVariant variant, CancellationToken cancellationToken)
    {
        Platform wanted = new(variant.Os, variant.Architecture, variant.Variant);
        string platform = Uri.EscapeDataString(JsonSerializer.Serialize(wanted, ExtrasJson.Default.Platform));
        Uri path = new($"/images/{Uri.EscapeDataString(image)}/json?platform={platform}", UriKind.Relative);
        using HttpResponseMessage response = await http.GetAsync(path, cancellationToken);
        byte[] body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        Image? shown = response.IsSuccessStatusCode ? JsonSerializer.Deserialize(body, ExtrasJson.Default.Image) : null;
        return shown?.Descriptor?.Digest == variant.Digest ? EngineRecords.Sorted(shown.Config?.Labels) : null;
    }

    /// <summary>Looks for their functions in the stacks of dockerd's goroutines.</summary>
    internal async Task<EngineActivity?> ReadActivityAsync(CancellationToken cancellationToken)
    {
        Uri path = new("/debug/pprof/goroutine?debug=1", UriKind.Relative);
        using HttpResponseMessage response = await http.GetAsync(path, cancellationToken);
        MatchCollection stacks = Stack().Matches(await response.Content.ReadAsStringAsync(cancellationToken));
        int removals = Count("remote.(*driver).DeleteNetwork+");
        int prunes = Count("remote.(*driver).DeleteNetwork+", "Prune");
        return stacks.Count == 0 ? null : new(removals - prunes, prunes > 0, Count("(*Daemon).containerStop+"));

        int Count(params string[] functions) => stacks
            .Where(stack => functions.All(name => stack.Value.Contains(name, StringComparison.Ordinal)))
            .Sum(stack => int.Parse(stack.Groups["count"].ValueSpan, CultureInfo.InvariantCulture));
    }

    /// <summary>The number of goroutines with one stack, and a line for each of its functions.</summary>
    [GeneratedRegex(@"^(?<count>[0-9]{1,6}) @.*(\n#.*)+", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Stack();

    private sealed record Platform(string Os, string Architecture, string Variant);

    private sealed record Image(Descriptor? Descriptor, Labelled? Config);

    private sealed record Descriptor(string? Digest);

    private sealed record Labelled(Dictionary<string, string>? Labels);

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Platform))]
    [JsonSerializable(typeof(Image))]
    private sealed partial class ExtrasJson : JsonSerializerContext;
}
