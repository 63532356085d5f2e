namespace MeshNet.Messages;

/// <summary>One container's egress through MeshNet's gateway bridge.</summary>
/// <param name="Endpoint">The first that asked for it, which names its veth and its file as long as it lasts.</param>
/// <param name="Address">The container's address as the host sees it, in the bridge's subnet.</param>
/// <param name="Ports">Host ports are resolved: none is 0.</param>
public sealed record GatewayLease(
    EndpointId Endpoint, string ContainerId, uint Address, LeaseKind Kind, ValueArray<PublishedPort> Ports)
{
    /// <summary>The container's endpoints that need egress, in order; it ends with the last.</summary>
    public ValueArray<EndpointId> Users { get; init; } = [Endpoint];
}

/// <summary>Where a lease's veth ends, who writes the container's routes, and what ends the lease.</summary>
public closed record LeaseKind;

/// <summary>
/// The veth ends in the namespace of a single-interface network, which translates (docs/internals/design/egress.md).
/// </summary>
public interface INatLease
{
    NatEndpoint Nat { get; }
}

/// <summary>
/// Docker has joined the container to a single-interface network, and writes its routes. The lease begins before the
/// container has a process, and ends with its endpoint.
/// </summary>
public sealed record EndpointLease(NatEndpoint Nat) : LeaseKind, INatLease;

/// <summary>MeshNet writes the routes of a running container. The lease ends with the container's namespace.</summary>
/// <param name="ProcessId">The container's first process when it was connected.</param>
/// <param name="Namespace">The inode of its network namespace, which detects reuse of the process id.</param>
public closed record ProcessLease(int ProcessId, ulong Namespace) : LeaseKind
{
    public LeaseRole Role { get; init; }
}

/// <summary>The veth is the container's second interface: by label, or with <c>gateway = meshnet</c>.</summary>
public sealed record InterfaceLease(int ProcessId, ulong Namespace) : ProcessLease(ProcessId, Namespace)
{
    /// <inheritdoc cref="ConnectGatewayBridge.FirstInterface"/>
    public int FirstInterface { get; init; } = 1;
}

/// <summary>A label has attached the container to a single-interface network.</summary>
public sealed record LabelLease(int ProcessId, ulong Namespace, NatEndpoint Nat)
    : ProcessLease(ProcessId, Namespace), INatLease;

public enum LeaseRole
{
    DefaultRoute,

    /// <summary>The container has another default route, so its ports need SNAT to get the replies back.</summary>
    PortsOnly,
}
