using System.Runtime.InteropServices;
using System.Text.Json;
using MeshNet.Contracts;

namespace MeshNet.Docker.Api;

/// <summary>Writes the objects of Docker's Engine API. What is not replicated, such as image, command and mounts, is empty rather than absent where clients expect it.</summary>
internal static class DockerJson
{
    /// <summary>Recent enough for clients that refuse old engines. Every version gets the same answers.</summary>
    public const string ApiVersion = "1.47";

    public static void WriteVersion(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteStartObject("Platform");
        json.WriteString("Name", "MeshNet read-only Docker API");
        json.WriteEndObject();
        json.WriteString("Version", ProductVersion.Text);
        json.WriteString("ApiVersion", ApiVersion);
        json.WriteString("MinAPIVersion", "1.12");
        json.WriteString("Os", "linux");
        json.WriteString("Arch", RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? "arm64" : "amd64");
        json.WriteEndObject();
    }

    public static void WriteError(Utf8JsonWriter json, string message)
    {
        json.WriteStartObject();
        json.WriteString("message", message);
        json.WriteEndObject();
    }

    public static void WriteSummary(Utf8JsonWriter json, MeshContainer container)
    {
        json.WriteStartObject();
        WriteCommon(json, container);
        WriteTexts(json, "Names", [$"/{container.Name}"]);
        json.WriteString("ImageID", "");
        json.WriteString("Command", "");
        json.WriteString("State", container.State);
        json.WriteString("Status", container.Health switch
        {
            EndpointHealth.None => "Up",
            EndpointHealth.Starting => "Up (health: starting)",
            EndpointHealth.Paused => "Up (Paused)",
            _ => $"Up ({container.HealthStatus})",
        });
        WriteMap(json, "Labels", container.Labels);
        json.WriteStartArray("Ports");
        foreach ((int number, string protocol) in container.ListedPorts)
        {
            json.WriteStartObject();
            json.WriteNumber("PrivatePort", number);
            json.WriteString("Type", protocol);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteStartObject("NetworkSettings");
        WriteAttachments(json, container);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    public static void WriteInspection(Utf8JsonWriter json, MeshContainer container)
    {
        json.WriteStartObject();
        WriteCommon(json, container);
        json.WriteString("Name", $"/{container.Name}");
        json.WriteStartObject("State");
        json.WriteString("Status", container.State);
        json.WriteBoolean("Running", true);
        json.WriteBoolean("Paused", container.Health == EndpointHealth.Paused);
        if (container.Health != EndpointHealth.None)
        {
            json.WriteStartObject("Health");
            json.WriteString("Status", container.HealthStatus);
            json.WriteEndObject();
        }

        json.WriteEndObject();
        json.WriteStartObject("Config");
        json.WriteString("Image", "");
        WriteMap(json, "Labels", container.Labels);
        WritePorts(json, "ExposedPorts", container, "{}");
        json.WriteEndObject();
        json.WriteStartObject("NetworkSettings");
        WritePorts(json, "Ports", container, "null");
        WriteAttachments(json, container);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    public static void WriteNetwork(Utf8JsonWriter json, NetworkView network)
    {
        NetworkRecord record = network.Record;
        json.WriteStartObject();
        json.WriteString("Name", record.Name);
        json.WriteString("Id", network.Id.ToString());
        json.WriteString("Scope", DockerEvent.Scope);
        json.WriteString("Driver", EngineNames.Driver);
        json.WriteBoolean("EnableIPv4", record.HasIpv4);
        json.WriteBoolean("EnableIPv6", record.Ipv6 is not null);
        json.WriteBoolean("Internal", record.Internal);
        json.WriteBoolean("Attachable", record.Traits.HasFlag(NetworkTraits.Attachable));
        json.WriteBoolean("Ingress", false);
        json.WriteStartObject("IPAM");
        json.WriteString("Driver", EngineNames.Driver);
        json.WriteStartArray("Config");
        foreach (string subnet in record.Ipv4Texts.Concat(record.Ipv6 is { } ipv6 ? [ipv6.ToString()] : []))
        {
            json.WriteStartObject();
            json.WriteString("Subnet", subnet);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
        WriteMap(json, "Options", record.Options);
        WriteMap(json, "Labels", record.Labels);
        json.WriteEndObject();
    }

    public static void WriteEvent(Utf8JsonWriter json, DockerEvent happened)
    {
        json.WriteStartObject();
        if (happened.Type == "container")
        {
            // The fields of API versions before 1.22, which some clients still read.
            json.WriteString("status", happened.Action);
            json.WriteString("id", happened.ActorId);
        }

        json.WriteString("Type", happened.Type);
        json.WriteString("Action", happened.Action);
        json.WriteStartObject("Actor");
        json.WriteString("ID", happened.ActorId);
        WriteMap(json, "Attributes", happened.Attributes);
        json.WriteEndObject();
        json.WriteString("scope", DockerEvent.Scope);
        json.WriteNumber("time", happened.Time.ToUnixTimeSeconds());
        json.WriteNumber("timeNano", (happened.Time - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick);
        json.WriteEndObject();
    }

    private static void WriteCommon(Utf8JsonWriter json, MeshContainer container)
    {
        json.WriteString("Id", container.Id);
        json.WriteString("Image", "");
        WriteTexts(json, "Mounts", []);
        json.WriteStartObject("HostConfig");
        json.WriteString("NetworkMode", container.NetworkMode);
        json.WriteEndObject();
    }

    private static void WriteAttachments(Utf8JsonWriter json, MeshContainer container)
    {
        json.WriteStartObject("Networks");
        foreach ((NetworkId networkId, NetworkRecord network, EndpointId id, EndpointRecord endpoint) in container.Attachments)
        {
            json.WriteStartObject(network.Name);
            json.WriteString("NetworkID", networkId.ToString());
            json.WriteString("EndpointID", id.ToString());
            json.WriteString("MacAddress", endpoint.Mac.ToString());
            json.WriteString("IPAddress", network.HasIpv4 ? Ipv4.ToText(endpoint.Address) : "");
            json.WriteNumber("IPPrefixLen", network.HasIpv4 ? network.Ipv4Subnets.Holding(endpoint.Address)?.PrefixLength ?? 0 : 0);
            json.WriteString("GlobalIPv6Address", network.Ipv6Of(endpoint.Address)?.ToString() ?? "");
            json.WriteNumber("GlobalIPv6PrefixLen", network.Ipv6?.PrefixLength ?? 0);
            WriteTexts(json, "Aliases", endpoint.Aliases);
            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    /// <param name="value">The JSON that each port maps to.</param>
    private static void WritePorts(Utf8JsonWriter json, string name, MeshContainer container, string value)
    {
        json.WriteStartObject(name);
        foreach ((int number, string protocol) in container.ListedPorts)
        {
            json.WritePropertyName($"{number}/{protocol}");
            json.WriteRawValue(value);
        }

        json.WriteEndObject();
    }

    private static void WriteTexts(Utf8JsonWriter json, string name, ImmutableArray<string> texts)
    {
        json.WriteStartArray(name);
        foreach (string text in texts)
        {
            json.WriteStringValue(text);
        }

        json.WriteEndArray();
    }

    private static void WriteMap(Utf8JsonWriter json, string name, ImmutableSortedDictionary<string, string> map)
    {
        json.WriteStartObject(name);
        foreach ((string key, string value) in map)
        {
            json.WriteString(key, value);
        }

        json.WriteEndObject();
    }
}
