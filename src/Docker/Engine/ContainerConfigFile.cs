using System.Text.Json;
using Docker.DotNet.Models;
using MeshNet.Actors.Docker;
using MeshNet.Protocol.Policy;

namespace MeshNet.Docker.Engine;

/// <summary>
/// Reads a container's config.v2.json. During a start, nothing else has its aliases: the container list leaves them
/// out, and an inspection waits until the start is over.
/// </summary>
internal static class ContainerConfigFile
{
    public static string PathOf(string engineRoot, string containerId) =>
        $"{engineRoot}/containers/{containerId}/config.v2.json";

    public static ImmutableArray<string> ListIds(string engineRoot)
    {
        try
        {
            DirectoryInfo containers = new($"{engineRoot}/containers");
            return containers.Exists ? [.. containers.EnumerateDirectories().Select(one => one.Name)] : [];
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new IOException(denied.Message, denied);
        }
    }

    /// <returns>Null if the container has been removed.</returns>
    public static StoredContainer? Read(string path)
    {
        try
        {
            return Parse(File.ReadAllBytes(path));
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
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
            using JsonDocument document = JsonDocument.Parse(json);
            JsonElement root = document.RootElement;
            JsonElement state = root.GetProperty("State");
            JsonProperty[] labels = Members(Field(root, "Config"), "Labels");
            return new(
                Text(root, "Name").TrimStart('/'),
                state.GetProperty("Running").GetBoolean() && !state.GetProperty("Restarting").GetBoolean(),
                Text(state, "Error"),
                [.. Members(Field(root, "NetworkSettings"), "Networks").Select(ToNetwork)])
            {
                HasEgressLabel = labels.Any(label => LabelSpelling.Means(label.Name, EgressList.Label)),
                HasAllowLabel = labels.Any(label => LabelSpelling.Means(label.Name, AllowLabel.Name)),
                IsStoppedByUser = Field(root, "HasBeenManuallyStopped")?.GetBoolean() == true,
            };
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            throw new IOException($"config.v2.json has an unknown format: {wrong.Message}", wrong);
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

    private static ConfiguredNetwork ToNetwork(JsonProperty network)
    {
        JsonElement settings = network.Value;
        JsonElement? ipam = Field(settings, "IPAMConfig");
        string priority = Text(settings, "GwPriority");
        ValueArray<string> options =
        [
            .. Flags("--alias", Texts(settings, "Aliases")),
            .. Flags("--link", Texts(settings, "Links")),
            .. Flags("--ip", Text(ipam, "IPv4Address")),
            .. Flags("--ip6", Text(ipam, "IPv6Address")),
            .. Flags("--link-local-ip", Texts(ipam, "LinkLocalIPs")),
            .. Flags("--driver-opt", Members(settings, "DriverOpts").Select(one => $"{one.Name}={one.Value}")),
            .. Flags("--gw-priority", priority == "0" ? "" : priority),
        ];
        return new(network.Name, options) { MacAddress = Text(settings, "DesiredMacAddress") };
    }

    private static IEnumerable<string> Flags(string flag, params IEnumerable<string> values) =>
        values.Where(value => value.Length > 0).Select(value => $"{flag}={value}");

    /// <summary>Go leaves an empty field out, or writes it as null.</summary>
    private static JsonElement? Field(JsonElement? parent, string name) =>
        parent is { } known && known.TryGetProperty(name, out JsonElement value)
            && value.ValueKind != JsonValueKind.Null
            ? value
            : null;

    private static string Text(JsonElement? parent, string name) => $"{Field(parent, name)}";

    private static IEnumerable<string> Texts(JsonElement? parent, string name) =>
        Field(parent, name)?.EnumerateArray().Select(item => $"{item}") ?? [];

    private static JsonProperty[] Members(JsonElement? parent, string name) =>
        Field(parent, name)?.EnumerateObject().ToArray() ?? [];
}
