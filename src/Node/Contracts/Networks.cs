using System.Text.Json.Serialization;

namespace MeshNet.Node.Contracts;

/// <summary>One line of <c>meshnet network ls</c>.</summary>
public sealed record NetworkRow(string Id, string Name, string Subnet, uint Vni, int Endpoints, bool Internal, string State, string CreatedOn)
{
    /// <summary>Its other IPv4 subnets, if it has several.</summary>
    public ImmutableArray<string> FurtherSubnets { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Empty for an IPv4-only network.</summary>
    public string IPv6Subnet { get; init => field = value ?? ""; } = "";
}

/// <summary>One line of <c>meshnet endpoint ls</c>.</summary>
public sealed record EndpointRow(string Id, string Network, string Name, string Address, string Mac, string Node, string Container, string Health)
{
    /// <summary>Empty on an IPv4-only network.</summary>
    public string IPv6Address { get; init => field = value ?? ""; } = "";

    /// <summary>Its host has been declared dead, so <see cref="Health"/> is the last known value.</summary>
    public bool NodeDead { get; init; }
}

/// <summary>One line of <c>meshnet address-space</c>.</summary>
public sealed record BlockRow(
    string Block, string Node, ulong Addresses, ulong Used, [property: JsonPropertyName("Resting")] ulong RecentlyReleased, ulong Version, ImmutableArray<string> Reserved);
