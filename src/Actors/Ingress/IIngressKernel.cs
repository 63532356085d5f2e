using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Ingress;

/// <summary>
/// This host's ingress ports, which forward to services. Operations are idempotent; kernel errors are reported, not
/// thrown.
/// </summary>
public interface IIngressKernel : IBlockingAdapter
{
    /// <summary>The key of a fault that leaves IPv6 to the proxy.</summary>
    const string Ipv6Rules = "IPv6";

    /// <summary>
    /// Finds a container's address, and writes its rules for replies. Those stay while a route lists the container.
    /// </summary>
    IngressLocation Attach(IngressBackend backend);

    Ipv6Forwarding ReadIpv6();

    /// <summary>Calls back, from any thread, when IP forwarding is switched; null if it cannot be.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    IDisposable? WatchForwarding(Action changed);

    /// <summary>Why another program's NAT may take an open port, as the end of a message; null if none can.</summary>
    string? FindEarlierRules();

    /// <summary>
    /// Forwards new connections as planned, assuming that the rules have not drifted. A port that cannot be bound is
    /// the key of its fault.
    /// </summary>
    KernelResult Apply(ImmutableArray<IngressRoute> routes);

    /// <summary>Applies the routes and also checks for drift.</summary>
    KernelResult Reconcile(ImmutableArray<IngressRoute> routes);

    /// <summary>How many connections the userspace proxy has refused since the last call, and its limit.</summary>
    (long Count, int Limit) TakeRefusals();
}

/// <summary>A container of this host that serves ingress ports.</summary>
/// <param name="ProcessId">Any process of the container.</param>
/// <param name="MtuMax">The largest reply that the container may send.</param>
public sealed record IngressBackend(string Id, int ProcessId, ValueArray<IngressPort> Ports, int MtuMax)
{
    /// <summary>The container's endpoints on single-interface networks.</summary>
    public ValueArray<EndpointId> Endpoints { get; init; } = [];

    /// <summary>The last location holds, unless the container's listening sockets or nftables have changed.</summary>
    public bool IsRoutine { get; init; }
}

/// <summary>The address at which this host reaches a container.</summary>
/// <param name="Address">Null if it is unreachable.</param>
/// <param name="Error">Why it is unreachable, as the end of a message about the container.</param>
public sealed record IngressLocation(uint? Address, string Error = "")
{
    /// <summary>Empty unless its IPv6 egress leads through this host.</summary>
    public ValueArray<Ipv6Listener> Listeners { get; init; } = [];

    /// <summary>Null if the container is unreachable.</summary>
    public IngressContainer? Container { get; init; }

    /// <summary>The container's replies are not dropped while the host's firewall is flushed.</summary>
    public bool MayReplyInClear { get; init; }

    /// <summary>A finding for each port that the container is not known to serve.</summary>
    public ValueArray<IngressFinding> Findings { get; init; } = [];
}

/// <summary>Whether this host's kernel can forward IPv6 clients.</summary>
/// <param name="Obstacle">Why it cannot, as the end of a message; null if it can.</param>
/// <param name="Addresses">The host's IPv6 addresses.</param>
public sealed record Ipv6Forwarding(string? Obstacle, ImmutableArray<IPAddress> Addresses);
