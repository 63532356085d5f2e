using System.Text.Json;
using System.Text.Json.Serialization;

namespace MeshNet.Docker.Plugin;

/// <summary>The options of an endpoint in <c>CreateEndpoint</c>, <c>Join</c> and <c>ProgramExternalConnectivity</c>.</summary>
public sealed record EndpointOptions
{
    private const string DockerPrefix = "com.docker.network.";
    private const string PortMapKey = DockerPrefix + "portmap";

    /// <summary>A user option that Docker leaves to the driver, although the plugin protocol has no field to apply it.</summary>
    private const string InterfaceNameKey = DockerPrefix + "endpoint.ifname";

    /// <summary><c>-p</c>.</summary>
    public required IReadOnlyList<PortMapping> PortMap { get; init; }

    /// <summary><c>--network name=…,driver-opt=key=value</c>.</summary>
    public required IReadOnlyDictionary<string, string> DriverOptions { get; init; }

    /// <summary>Parses the options; missing ones get their defaults.</summary>
    /// <exception cref="PluginRequestException">An option has a value of the wrong kind.</exception>
    public static EndpointOptions From(JsonElement options) =>
        OptionReader.Read(options, reader => new EndpointOptions
        {
            PortMap = reader.List(PortMapKey, PluginJson.Default.PortMappingArray),
            DriverOptions = reader.StringsExcept(DockerPrefix, InterfaceNameKey),
        });
}

/// <summary>One published port.</summary>
public sealed record PortMapping
{
    /// <summary>IP protocol number: 6 TCP, 17 UDP, 132 SCTP.</summary>
    [JsonPropertyName("Proto")]
    public byte Protocol { get; init; }

    /// <summary>The container's address; Docker leaves it empty.</summary>
    [JsonPropertyName("IP")]
    public string Address { get; init => field = value ?? ""; } = "";

    /// <summary>The container's port.</summary>
    public ushort Port { get; init; }

    /// <summary>The host's address to publish on; empty: every one.</summary>
    [JsonPropertyName("HostIP")]
    public string HostAddress { get; init => field = value ?? ""; } = "";

    /// <summary>First port of the range on the host; 0: any free one.</summary>
    public ushort HostPort { get; init; }

    /// <summary>Last port of the range on the host; 0: the same as the first.</summary>
    public ushort HostPortEnd { get; init; }
}
