namespace MeshNet.Contracts;

/// <summary>
/// The format of <c>docker network inspect</c> (Engine API, GET /networks/{id}), with the containers of all hosts. Fields that Docker does not have are under
/// <see cref="Mesh"/>.
/// </summary>
public sealed record NetworkInspection(
    string Name,
    string Id,
    string Scope,
    string Driver,
    bool EnableIPv6,
    InspectionIpam IPAM,
    bool Internal,
    bool Attachable,
    bool Ingress,
    ImmutableSortedDictionary<string, InspectedContainer> Containers,
    ImmutableSortedDictionary<string, string> Options,
    ImmutableSortedDictionary<string, string> Labels,
    InspectedMesh Mesh);

public sealed record InspectionIpam(string Driver, ImmutableSortedDictionary<string, string> Options, ImmutableArray<InspectionSubnet> Config);

public sealed record InspectionSubnet(string Subnet, string Gateway, ImmutableSortedDictionary<string, string> AuxiliaryAddresses);

/// <param name="Node">The container's host. Docker's format lacks this and the following fields.</param>
public sealed record InspectedContainer(
    string Name,
    string EndpointID,
    string MacAddress,
    string IPv4Address,
    string IPv6Address,
    string Node,
    string Vtep)
{
    /// <summary>Its host has been declared dead.</summary>
    public bool NodeDead { get; init; }
}

/// <param name="Encrypted">Also true if the settings encrypt all networks, which the options do not show.</param>
public sealed record InspectedMesh(uint Vni, string CreatedOn, string State, bool Encrypted)
{
    /// <summary>The virtual IPs that the label meshnet.vip asks for, by service.</summary>
    public ImmutableSortedDictionary<string, string> VirtualIPs
    {
        get => field ?? ImmutableSortedDictionary<string, string>.Empty;
        init;
    }

    /// <summary>The hosts that have an address on the network. Each is also among the containers, as host.HOST.</summary>
    public ImmutableArray<string> ExposedOn { get; init => field = value.IsDefault ? [] : value; } = [];
}
