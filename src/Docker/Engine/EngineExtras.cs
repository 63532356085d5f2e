using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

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

    /// <summary>
    /// Whether the prune that is running is one of containers. Both kinds share one lock, and no call or event tells
    /// them apart before their end, so this looks for that function in the stacks of dockerd's goroutines.
    /// </summary>
    /// <returns>False if it is not known.</returns>
    internal async Task<bool> IsPruningContainersAsync(CancellationToken cancellationToken)
    {
        Uri path = new("/debug/pprof/goroutine?debug=1", UriKind.Relative);
        using HttpResponseMessage response = await http.GetAsync(path, cancellationToken);
        return ContainerPrune().IsMatch(await response.Content.ReadAsStringAsync(cancellationToken));
    }

    [GeneratedRegex(@"\(\*Daemon\)\.Containers?Prune\b")]
    private static partial Regex ContainerPrune();

    private sealed record Platform(string Os, string Architecture, string Variant);

    private sealed record Image(Descriptor? Descriptor, Labelled? Config);

    private sealed record Descriptor(string? Digest);

    private sealed record Labelled(Dictionary<string, string>? Labels);

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Platform))]
    [JsonSerializable(typeof(Image))]
    private sealed partial class ExtrasJson : JsonSerializerContext;
}
