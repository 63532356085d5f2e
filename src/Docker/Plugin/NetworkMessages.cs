using System.Text.Json;
using System.Text.Json.Serialization;

namespace MeshNet.Docker.Plugin;

/// <summary>The base of all requests about a network.</summary>
public closed record NetworkReference : IPluginRequest
{
    /// <summary>This engine's own id for the network.</summary>
    [JsonPropertyName("NetworkID")]
    public string NetworkId { get; init => field = value ?? ""; } = "";

    string? IPluginRequest.MissingField => NetworkId.Length == 0 ? "NetworkID" : Missing;

    /// <summary>The first missing required field other than the network's id.</summary>
    private protected virtual string? Missing => null;
}

/// <summary>Request of <c>NetworkDriver.CreateNetwork</c>. It does not include the network's name or labels.</summary>
public sealed record CreateNetworkRequest : NetworkReference
{
    /// <summary>Read with <see cref="NetworkOptions.From"/>.</summary>
    public JsonElement Options { get; init; }

    public IReadOnlyList<IpamData> IPv4Data { get; init => field = Tolerant.Items(value); } = [];

    public IReadOnlyList<IpamData> IPv6Data { get; init => field = Tolerant.Items(value); } = [];
}

/// <summary>One subnet of a network, as Docker passes it to the network driver.</summary>
public sealed record IpamData
{
    /// <summary>The IPAM driver's address space; Docker's own IPAM has <c>LocalDefault</c>.</summary>
    public string AddressSpace { get; init => field = value ?? ""; } = "";

    /// <summary>CIDR.</summary>
    public string Pool { get; init => field = value ?? ""; } = "";

    /// <summary>The gateway's address with the pool's prefix length; empty when there is none.</summary>
    public string Gateway { get; init => field = value ?? ""; } = "";

    /// <summary>Reserved addresses, with prefix length, by the name the user gave them.</summary>
    public IReadOnlyDictionary<string, string> AuxAddresses { get; init => field = Tolerant.Values(value); } = Tolerant.NoStrings;
}

/// <summary>Request of <c>NetworkDriver.DeleteNetwork</c>.</summary>
public sealed record DeleteNetworkRequest : NetworkReference;

/// <summary>Request of <c>NetworkDriver.AllocateNetwork</c>.</summary>
public sealed record AllocateNetworkRequest : NetworkReference
{
    public IReadOnlyDictionary<string, string> Options { get; init => field = Tolerant.Values(value); } = Tolerant.NoStrings;

    public IReadOnlyList<IpamData> IPv4Data { get; init => field = Tolerant.Items(value); } = [];

    public IReadOnlyList<IpamData> IPv6Data { get; init => field = Tolerant.Items(value); } = [];
}

/// <summary>Answer to <c>NetworkDriver.AllocateNetwork</c>.</summary>
public sealed record AllocateNetworkResponse
{
    /// <summary>Handed to every node's <c>CreateNetwork</c>.</summary>
    public IReadOnlyDictionary<string, string> Options { get; init; } = Tolerant.NoStrings;
}

/// <summary>Request of <c>NetworkDriver.FreeNetwork</c>.</summary>
public sealed record FreeNetworkRequest : NetworkReference;

/// <summary>Request of <c>NetworkDriver.GwAllocCheck</c>.</summary>
public sealed record GatewayAllocationRequest : IPluginRequest
{
    /// <summary>Read with <see cref="NetworkOptions.From"/>.</summary>
    public JsonElement Options { get; init; }

    string? IPluginRequest.MissingField => null;
}

/// <summary>Answer to <c>NetworkDriver.GwAllocCheck</c>: whether Docker should not ask IPAM for a gateway.</summary>
public sealed record GatewayAllocationResponse
{
    public bool SkipIPv4 { get; init; }

    public bool SkipIPv6 { get; init; }
}
