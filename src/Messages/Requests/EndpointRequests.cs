namespace MeshNet.Messages;

/// <summary>NetworkDriver.CreateEndpoint: binds a reserved address (R4) to an endpoint. Answer: <see cref="EndpointBound"/>.</summary>
/// <param name="Address">Null on a network that carries only IPv6.</param>
/// <param name="Mac">The MAC that the user asked for, or null.</param>
public sealed record BindAddress(string EngineNetworkId, EndpointId Endpoint, uint? Address, MacAddress? Mac) : IMeshRequest
{
    /// <summary>The IPv6 address that Docker has for it already, or null.</summary>
    public IPAddress? Ipv6 { get; init; }

    /// <summary>The container's <c>-p</c> bindings, unless another of its networks has published them.</summary>
    public ValueArray<PublishedPort> Ports { get; init; }
}

/// <summary>The endpoint has its address and its MAC.</summary>
/// <param name="Mac">The one asked for, or a new one.</param>
public sealed record EndpointBound(NetworkId Network, EndpointId Endpoint, uint Address, MacAddress Mac)
{
    /// <summary>Its IPv6 address with the prefix length; empty where the network carries only IPv4.</summary>
    public string Ipv6 { get; init; } = "";

    /// <summary>For messages; null if the network has just been removed.</summary>
    public string? NetworkName { get; init; }

    /// <summary>In the answer to <see cref="BindAddress"/>: the name that Docker sent with the address request.</summary>
    public string ContainerName { get; init; } = "";

    /// <summary>Its address for display: IPv4 if it has one.</summary>
    public string AddressText => Ipv6Subnet.AllOffsets.Contains(Address) ? Ipv6.Split('/')[0] : Ipv4.ToText(Address);
}

/// <summary>
/// NetworkDriver.Join: from here on the endpoint is replicated. Refused when its name is taken on the network:
/// <c>endpoint with name test1 already exists in network demo</c>. Answer: <see cref="EndpointBound"/>.
/// </summary>
/// <param name="Name">The container's name, or empty when the engine did not report it in time.</param>
/// <param name="ContainerId">64 hexadecimal digits, or empty when not known yet.</param>
public sealed record JoinEndpoint(EndpointId Endpoint, string Name, string ContainerId) : IMeshRequest
{
    /// <summary>Docker or Compose generated the name, so a container on another host may have it too.</summary>
    public bool IsNameGenerated { get; init; }

    /// <summary>The container's policy, which must hold before it runs; null if none is known.</summary>
    public ImmutableArray<AllowRule>? Allow { get; init; }
}

/// <summary>
/// The policy of an endpoint whose container the engine has not named yet, as at a boot. Answer:
/// <see cref="Acknowledged"/>.
/// </summary>
/// <param name="Allow">Null for none.</param>
public sealed record RestrictEndpoint(EndpointId Endpoint, ImmutableArray<AllowRule>? Allow) : IMeshRequest;

/// <summary>Sets <see cref="ContainerLabels.EgressToHosts"/>. Answer: <see cref="Acknowledged"/>.</summary>
/// <param name="List">Null if its container has none.</param>
public sealed record DescribeEgress(EndpointId Endpoint, string? List) : IMeshRequest;

/// <summary>Details of a joined endpoint, from the engine's events and inspections. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DescribeEndpoint(
    EndpointId Endpoint,
    string Name,
    string ContainerId,
    ImmutableArray<string> Aliases,
    EndpointHealth Health) : IMeshRequest
{
    /// <inheritdoc cref="JoinEndpoint.IsNameGenerated"/>
    public bool IsNameGenerated { get; init; }

    /// <inheritdoc cref="EndpointRecord.Ports"/>
    public ImmutableArray<PortRange> Ports { get; init; } = [];

    /// <inheritdoc cref="EndpointRecord.Allow"/>
    public ImmutableArray<AllowRule>? Allow { get; init; }

    /// <summary>Its ingress ports; the mesh state machine fills in <see cref="IngressPort.Since"/>.</summary>
    public ImmutableArray<IngressPort> Ingress { get; init; } = [];

    /// <inheritdoc cref="EndpointRecord.Labels"/>
    public ContainerLabels Labels { get; init; }

    /// <inheritdoc cref="EndpointKind.Job"/>
    public bool IsJob { get; init; }
}

/// <summary>All containers that run in the network stack of an endpoint's container. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DescribeSharers(EndpointId Endpoint, ImmutableArray<StackSharer> Sharers) : IMeshRequest;

/// <summary>These containers have no process any more, whatever Docker last said of them. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record ReportExits(ImmutableArray<EndpointUser> Exited) : IMeshRequest;

/// <summary>A container that uses an endpoint: its own, or that of the container whose network stack it shares.</summary>
public readonly record struct EndpointUser(EndpointId Endpoint, string ContainerId)
{
    /// <summary>Those that an endpoint's record says are running.</summary>
    public static IEnumerable<EndpointUser> Of(EndpointView endpoint) => endpoint.Record is { ContainerId.Length: > 0, Health: not EndpointHealth.Exited } record
        ? record.Sharers.Select(sharer => sharer.ContainerId).Prepend(record.ContainerId).Select(container => new EndpointUser(endpoint.Id, container))
        : [];
}

/// <summary>NetworkDriver.DeleteEndpoint, or the end of a labelled container: the address is held, then free (R4). Answer: <see cref="Acknowledged"/>.</summary>
public sealed record DeleteEndpoint(EndpointId Endpoint) : IMeshRequest;

/// <summary>A container labelled <c>meshnet.network=NAME</c>: address and endpoint at once. Answer: <see cref="EndpointBound"/>.</summary>
/// <param name="Endpoint">Derived from the container's id and network, so that a retry finds the same endpoint.</param>
/// <param name="Address">The address that the label <c>meshnet.ip</c> asks for, or null.</param>
public sealed record AttachContainer(
    string NetworkName,
    EndpointId Endpoint,
    string Name,
    string ContainerId,
    ImmutableArray<string> Aliases,
    uint? Address,
    MacAddress? Mac = null) : IMeshRequest
{
    /// <summary>Its health until <see cref="DescribeEndpoint"/> follows.</summary>
    public EndpointHealth Health { get; init; }

    /// <inheritdoc cref="EndpointKind.Job"/>
    public bool IsJob { get; init; }

    /// <inheritdoc cref="JoinEndpoint.IsNameGenerated"/>
    public bool IsNameGenerated { get; init; }

    /// <inheritdoc cref="EndpointRecord.Allow"/>
    public ImmutableArray<AllowRule>? Allow { get; init; }
}
