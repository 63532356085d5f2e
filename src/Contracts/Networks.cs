using System.Text.Json.Serialization;

namespace MeshNet.Contracts;

/// <summary>One line of <c>meshnet network ls</c>.</summary>
public sealed record NetworkRow(string Id, string Name, string Subnet, uint Vni, int Endpoints, bool Internal, string State, string CreatedOn)
{
    private static readonly ImmutableSortedDictionary<string, string> s_none = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Its other IPv4 subnets, if it has several.</summary>
    public ImmutableArray<string> FurtherSubnets { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Empty for an IPv4-only network.</summary>
    public string IPv6Subnet { get; init => field = value ?? ""; } = "";

    /// <summary>The ranges for automatic addresses, separated by commas; empty if that is all of each subnet.</summary>
    public string IPRange { get; init => field = value ?? ""; } = "";

    /// <summary>The gateway of each IPv4 subnet, separated by commas.</summary>
    public string Gateway { get; init => field = value ?? ""; } = "";

    public ImmutableSortedDictionary<string, string> Labels { get; init => field = value ?? s_none; } = s_none;

    public ImmutableSortedDictionary<string, string> Options { get; init => field = value ?? s_none; } = s_none;

    public ImmutableSortedDictionary<string, string> AuxiliaryAddresses { get; init => field = value ?? s_none; } = s_none;
}

/// <summary>The result of <c>meshnet network rm</c>.</summary>
/// <param name="Message">The network's name.</param>
public sealed record RemovedNetwork(string Message)
{
    /// <summary>The WireGuard clients that lose this network and keep others.</summary>
    public ImmutableArray<string> DetachedClients { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The WireGuard clients that are removed, because this was their only network.</summary>
    public ImmutableArray<string> RemovedClients { get; init => field = value.IsDefault ? [] : value; } = [];
}

/// <summary>One line of <c>meshnet endpoint ls</c>.</summary>
public sealed record EndpointRow(string Id, string Network, string Name, string Address, string Mac, string Node, string Container, string Health)
{
    /// <summary>Empty on an IPv4-only network.</summary>
    public string IPv6Address { get; init => field = value ?? ""; } = "";

    /// <summary>Its host has been declared dead, so <see cref="Health"/> is the last known value.</summary>
    public bool NodeDead { get; init; }

    /// <summary>The name that tells it from its replicas on other hosts: NAME.HOST.</summary>
    public string QualifiedName { get; init => field = value ?? ""; } = "";

    /// <summary>It is the host's own address on an exposed network, not a container's.</summary>
    public bool IsHost { get; init; }

    /// <summary>It is a WireGuard client's address, not a container's.</summary>
    public bool IsClient { get; init; }

    /// <summary>The ports that it, or a container that shares its network, exposes, such as "80/tcp".</summary>
    public ImmutableArray<string> Ports { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Its host's ports that lead to it by <c>-p</c> or <c>meshnet.publish</c>.</summary>
    public ImmutableArray<string> PublishedPorts { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The ports of its label <c>meshnet.ingress</c>.</summary>
    public ImmutableArray<string> IngressPorts { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Where its published and ingress ports lead.</summary>
    public ImmutableArray<MappingRow> Mappings { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Its Compose project; empty if it has none.</summary>
    public string Project { get; init => field = value ?? ""; } = "";

    /// <summary>The virtual IPs of its names on this network.</summary>
    public ImmutableArray<string> VirtualIps { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Its services on this network, in lower case: from <c>meshnet.service</c>, Compose, <c>--network-alias</c> or <c>names=shared</c>.</summary>
    public ImmutableArray<string> Services { get; init => field = value.IsDefault ? [] : value; } = [];
}

/// <summary>Ports of a host that lead to a container.</summary>
/// <param name="Address">The address of the container's host, such as "0.0.0.0"; empty for an ingress port.</param>
/// <param name="HostPorts">Such as "8080" or "8000-8100".</param>
/// <param name="ContainerPorts">Such as "80/tcp".</param>
public sealed record MappingRow(string Address, string HostPorts, string ContainerPorts);

/// <summary>One line of <c>meshnet address-space</c>.</summary>
public sealed record BlockRow(
    string Block, string Node, ulong Addresses, ulong Used, [property: JsonPropertyName("Resting")] ulong RecentlyReleased, ulong Version, ImmutableArray<string> Reserved);
