using System.Text.Json;
using System.Text.Json.Serialization;

namespace MeshNet.Docker.Plugin;

/// <summary>Request of <c>NetworkDriver.CreateEndpoint</c>. It does not include the container's id or name.</summary>
public sealed record CreateEndpointRequest : EndpointReference
{
    /// <summary>The addresses that IPAM gave or the user chose.</summary>
    public EndpointInterface Interface { get; init => field = value ?? new(); } = new();

    /// <summary>Read with <see cref="EndpointOptions.From"/>.</summary>
    public JsonElement Options { get; init; }
}

/// <summary>Answer to <c>NetworkDriver.CreateEndpoint</c>.</summary>
public sealed record CreateEndpointResponse
{
    /// <summary>Only the fields that the request left empty and the driver chose.</summary>
    public EndpointInterface Interface { get; init; } = new();
}

/// <summary>In a request, the values already chosen. In a response, only those that the driver chose; Docker rejects any others.</summary>
public sealed record EndpointInterface
{
    /// <summary>IPv4 with prefix length.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Address { get; init; }

    /// <summary>IPv6 with prefix length.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? AddressIPv6 { get; init; }

    /// <summary>Colon-separated.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MacAddress { get; init; }
}

/// <summary>Request of <c>DeleteEndpoint</c>, <c>EndpointOperInfo</c>, <c>Leave</c> and <c>RevokeExternalConnectivity</c>.</summary>
public record EndpointReference : NetworkReference
{
    [JsonPropertyName("EndpointID")]
    public string EndpointId { get; init => field = value ?? ""; } = "";

    private protected override string? Missing => EndpointId.Length == 0 ? "EndpointID" : null;
}

/// <summary>Answer to <c>NetworkDriver.EndpointOperInfo</c>.</summary>
public sealed record EndpointOperInfoResponse
{
    /// <summary>Arbitrary driver-specific data.</summary>
    public IReadOnlyDictionary<string, string> Value { get; init; } = Tolerant.NoStrings;
}

/// <summary>Request of <c>NetworkDriver.ProgramExternalConnectivity</c>.</summary>
public sealed record ExternalConnectivityRequest : EndpointReference
{
    /// <summary>The port map: read with <see cref="EndpointOptions.From"/>.</summary>
    public JsonElement Options { get; init; }
}

/// <summary>Request of <c>NetworkDriver.DiscoverNew</c> and <c>DiscoverDelete</c>.</summary>
public sealed record DiscoveryNotification : IPluginRequest
{
    /// <summary>1: a node of the Swarm. No other type is sent to plugins.</summary>
    public int DiscoveryType { get; init; }

    /// <summary>For a node: Address, BindAddress and Self.</summary>
    public JsonElement DiscoveryData { get; init; }

    string? IPluginRequest.MissingField => null;
}
