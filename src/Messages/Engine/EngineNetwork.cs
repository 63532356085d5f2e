namespace MeshNet.Messages;

/// <summary>A network as the local engine has it.</summary>
/// <param name="Id">This engine's own id, 64 hexadecimal digits.</param>
/// <param name="Subnets">CIDR, as the engine prints them.</param>
/// <param name="Gateways">Without prefix length; one for each subnet, empty where none was given.</param>
/// <param name="Attachments">Its endpoints, including those being created; empty in a list result.</param>
public sealed record EngineNetwork(
    string Id,
    string Name,
    string Driver,
    string IpamDriver,
    bool Internal,
    ImmutableArray<string> Subnets,
    ImmutableArray<string> Gateways,
    ImmutableSortedDictionary<string, string> IpamOptions,
    ImmutableSortedDictionary<string, string> Options,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableArray<EngineAttachment> Attachments)
{
    /// <summary><c>--attachable</c>.</summary>
    public bool Attachable { get; init; }

    /// <summary><c>--ipv6</c>.</summary>
    public bool EnablesIpv6 { get; init; }

    /// <summary>Its auxiliary addresses by name, without prefix length. Two subnets can use the same name.</summary>
    public ImmutableArray<KeyValuePair<string, string>> Auxiliary { get; init; } = [];

    /// <summary><c>--ip-range</c>, CIDR; empty: none was given.</summary>
    public string Range { get; init; } = "";

    /// <summary>Each subnet with its own gateway, range and auxiliary addresses.</summary>
    public ImmutableArray<EnginePool> Pools { get; init; } = [];

    /// <summary><c>local</c>; <c>swarm</c> for one of Swarm's; <c>global</c> for one that a key-value store shares.</summary>
    public string Scope { get; init; } = "";

    /// <summary>Swarm's own network for the published ports of its services.</summary>
    public bool Ingress { get; init; }
}

/// <summary>An endpoint as network inspect lists it.</summary>
/// <param name="EndpointId">64 hexadecimal digits.</param>
/// <param name="ContainerId">Empty while the endpoint is being made.</param>
/// <param name="ContainerName">Without a slash.</param>
/// <param name="Address">IPv4 without prefix length; empty when it has none.</param>
public sealed record EngineAttachment(string EndpointId, string ContainerId, string ContainerName, string Address);

/// <summary>A subnet of a network, with its options.</summary>
/// <param name="Subnet">CIDR.</param>
/// <param name="Gateway">Without prefix length; empty: not given.</param>
/// <param name="Range"><c>--ip-range</c>, CIDR; empty: not given.</param>
/// <param name="Auxiliary">Auxiliary addresses by name.</param>
public sealed record EnginePool(string Subnet, string Gateway, string Range, ImmutableSortedDictionary<string, string> Auxiliary);

/// <summary>A MeshNet network to create in the local engine.</summary>
/// <param name="Subnet">CIDR; empty: one from the automatic pool.</param>
/// <param name="Gateway">Without prefix length; empty: not given.</param>
public sealed record EngineNetworkSpec(
    string Name,
    bool Internal,
    string Subnet,
    string Gateway,
    ImmutableSortedDictionary<string, string> Options,
    ImmutableSortedDictionary<string, string> Labels)
{
    /// <summary><c>--attachable</c>.</summary>
    public bool Attachable { get; init; }

    /// <summary><c>--ipv4=false</c>: there is no <see cref="Subnet"/>.</summary>
    public bool LeavesOutIpv4 { get; init; }

    /// <summary><c>--ipv6</c>, with or without a subnet.</summary>
    public bool EnablesIpv6 { get; init; }

    /// <summary>CIDR; empty: one from the automatic pool, if it carries IPv6 at all.</summary>
    public string Ipv6Subnet { get; init; } = "";

    /// <summary>Without prefix length; empty: not given.</summary>
    public string Ipv6Gateway { get; init; } = "";

    /// <summary><c>--ip-range</c>, CIDR; empty: not given.</summary>
    public string Range { get; init; } = "";

    /// <summary>Auxiliary addresses by name.</summary>
    public ImmutableSortedDictionary<string, string> Auxiliary { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Its other IPv4 subnets.</summary>
    public ImmutableArray<EnginePool> Further { get; init; } = [];

    public ImmutableArray<string> Ipv4Subnets => [Subnet, .. Further.Select(part => part.Subnet)];
}
