using System.Text.Json;
using System.Text.Json.Serialization;
using Docker.DotNet.Models;
using MeshNet.Protocol.Policy;

namespace MeshNet.Docker.Engine;

/// <summary>
/// Reads a container's config.v2.json. During a start, nothing else has its aliases: the container list leaves them
/// out, and an inspection waits until the start is over.
/// </summary>
internal static partial class ContainerConfigFile
{
    public static string PathOf(string engineRoot, string containerId) =>
        $"{engineRoot}/containers/{containerId}/config.v2.json";

    public static ImmutableArray<string> ListIds(string engineRoot)
    {
        try
        {
            // A DirectoryInfo would cost a system call for each.
            return [.. Directory.EnumerateDirectories($"{engineRoot}/containers").Select(one => Path.GetFileName(one))];
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new IOException(denied.Message, denied);
        }
    }

    /// <returns>Null if the container has been removed.</returns>
    public static StoredContainer? Read(string path) => Read(path, Parse);

    /// <returns>The default if the container has been removed.</returns>
    public static T? Read<T>(string path, Func<byte[], T> parse)
    {
        try
        {
            return parse(File.ReadAllBytes(path));
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return default;
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new IOException(denied.Message, denied);
        }
    }

    /// <exception cref="IOException">It is not what Docker writes.</exception>
    public static StoredContainer Parse(byte[] json)
    {
        try
        {
            Container stored = JsonSerializer.Deserialize(json, ConfigJson.Default.Container)
                ?? throw new JsonException("it is null");
            IEnumerable<string> labels = stored.Config?.Labels?.Keys.AsEnumerable() ?? [];
            Dictionary<string, Endpoint?> networks = stored.NetworkSettings?.Networks ?? [];
            return new(
                $"{stored.Name}".TrimStart('/'),
                stored.State is { Running: true, Restarting: false },
                stored.State.Error ?? "",
                [.. networks.Select(network => ToNetwork(network.Key, network.Value))])
            {
                NetworkIds = [.. networks.Values.Select(network => network?.NetworkID ?? "")],
                HasEgressLabel = labels.Any(label => LabelSpelling.Means(label, EgressList.Label)),
                HasAllowLabel = labels.Any(label => LabelSpelling.Means(label, AllowLabel.Name)),
                IsStoppedByUser = stored.HasBeenManuallyStopped,
            };
        }
        catch (JsonException wrong)
        {
            throw new IOException($"config.v2.json has an unknown format: {wrong.Message}", wrong);
        }
    }

    /// <summary>With the labels that include its image's. The file tells only the network mode <c>none</c>.</summary>
    /// <inheritdoc cref="Parse"/>
    public static (EngineContainer Row, string Image) RowOf(string id, byte[] json)
    {
        StoredContainer stored = Parse(json);
        Container whole = JsonSerializer.Deserialize(json, ConfigJson.Default.Container)!;
        ImmutableSortedDictionary<string, string> labels = (whole.Config?.Labels ?? [])
            .ToImmutableSortedDictionary(label => label.Key, label => label.Value ?? "", StringComparer.Ordinal);
        string mode = stored.Networks is [{ Name: EngineNames.NoneMode }] ? EngineNames.NoneMode : "";
        EngineContainer row = new(id, stored.Name, Running: false, mode, labels, []) { IsFromFile = true };
        return (row, whole.Image ?? "");
    }

    /// <summary>The variant of its image that a container runs, if that is another platform's.</summary>
    public static ImageVariant? ReadVariant(string path)
    {
        try
        {
            Container? stored = Read(path, json => JsonSerializer.Deserialize(json, ConfigJson.Default.Container));
            Platform? platform = stored?.ImageManifest?.Platform ?? stored?.ImagePlatform;
            return ImageVariant.Of(
                stored?.Image ?? "",
                stored?.ImageManifest?.Digest,
                platform?.Os,
                platform?.Architecture,
                platform?.Variant);
        }
        catch (JsonException)
        {
            // A Docker with an unknown format is newer than 28, so its API names the manifest if there is one.
            return null;
        }
    }

    public static EndpointSettings ToSettings(ConfiguredNetwork network) => new()
    {
        Aliases = [.. network.ValuesOf("--alias")],
        Links = [.. network.ValuesOf("--link")],
        IPAMConfig = new()
        {
            IPv4Address = network.ValuesOf("--ip").FirstOrDefault(""),
            IPv6Address = network.ValuesOf("--ip6").FirstOrDefault(""),
            LinkLocalIPs = [.. network.ValuesOf("--link-local-ip")],
        },
        DriverOpts = network.ValuesOf("--driver-opt").Select(option => option.Split('=', 2))
            .ToDictionary(parts => parts[0], parts => parts[^1]),
        GwPriority = long.Parse(network.ValuesOf("--gw-priority").FirstOrDefault("0"), CultureInfo.InvariantCulture),
        MacAddress = network.MacAddress,
    };

    private static ConfiguredNetwork ToNetwork(string name, Endpoint? settings)
    {
        ValueArray<string> options =
        [
            .. Flags("--alias", settings?.Aliases),
            .. Flags("--link", settings?.Links),
            .. Flags("--ip", settings?.IPAMConfig?.IPv4Address),
            .. Flags("--ip6", settings?.IPAMConfig?.IPv6Address),
            .. Flags("--link-local-ip", settings?.IPAMConfig?.LinkLocalIPs),
            .. Flags("--driver-opt", settings?.DriverOpts?.Select(one => $"{one.Key}={one.Value}")),
            .. Flags("--gw-priority", settings is { GwPriority: not 0 } ? $"{settings.GwPriority}" : ""),
        ];
        return new(name, options) { MacAddress = settings?.DesiredMacAddress ?? "" };
    }

    private static IEnumerable<string> Flags(string flag, params IEnumerable<string?>? values) =>
        values?.Where(value => !string.IsNullOrEmpty(value)).Select(value => $"{flag}={value}") ?? [];

    // Go leaves an empty field out, or writes it as null.
    private sealed record Container(
        [property: JsonRequired] Status State,
        string? Name,
        string? Image,
        Manifest? ImageManifest,
        Platform? ImagePlatform,
        Labelled? Config,
        Connected? NetworkSettings,
        bool HasBeenManuallyStopped);

    private sealed record Manifest(
        [property: JsonPropertyName("digest")] string? Digest,
        [property: JsonPropertyName("platform")] Platform? Platform);

    private sealed record Platform(
        [property: JsonPropertyName("os")] string? Os,
        [property: JsonPropertyName("architecture")] string? Architecture,
        [property: JsonPropertyName("variant")] string? Variant);

    private sealed record Status(bool Running, bool Restarting, string? Error);

    private sealed record Labelled(Dictionary<string, string?>? Labels);

    private sealed record Connected(Dictionary<string, Endpoint?>? Networks);

    private sealed record Endpoint(
        string? NetworkID,
        string?[]? Aliases,
        string?[]? Links,
        Addresses? IPAMConfig,
        Dictionary<string, string?>? DriverOpts,
        long GwPriority,
        string? DesiredMacAddress);

    private sealed record Addresses(string? IPv4Address, string? IPv6Address, string?[]? LinkLocalIPs);

    [JsonSourceGenerationOptions(RespectNullableAnnotations = true)]
    [JsonSerializable(typeof(Container))]
    private sealed partial class ConfigJson : JsonSerializerContext;
}
