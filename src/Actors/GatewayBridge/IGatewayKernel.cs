namespace MeshNet.Actors.GatewayBridge;

/// <summary>The gateway bridges in this host's kernel. Operations are idempotent; kernel errors are reported, not thrown.</summary>
public interface IGatewayKernel : IBlockingAdapter
{
    InheritedGateway Read();

    /// <summary>This host's IPv4 routes, except the default route. No gateway bridge may overlap them.</summary>
    ImmutableArray<Block> Routes();

    /// <summary>The inode of a process's network namespace, or null when there is no such process.</summary>
    ulong? NamespaceOf(int processId);

    /// <summary>Whether the process's namespace has a default route already.</summary>
    /// <param name="except">A gateway whose default route does not count, since it is ours.</param>
    bool HasDefaultRoute(int processId, uint? except);

    bool IsForwardingIpv6();

    /// <summary>Whether IPv6 forwarding is off, and the host has an IPv6 uplink that would outlast it.</summary>
    bool CanEnableIpv6Forwarding();

    /// <summary>Why the port cannot be bound on this host, as the end of a message about it; null if it can.</summary>
    string? PortError(PublishedPort port);

    /// <summary>Applies the plan to the bridge, its veths and rules, assuming that the rules have not drifted since the last call.</summary>
    KernelResult Apply(GatewayPlan plan);

    /// <summary>Applies the plan and also checks for drift.</summary>
    KernelResult Reconcile(GatewayPlan plan);

    /// <summary>Calls back, from any thread, with the name of our bridge or of a veth of it that was deleted.</summary>
    /// <exception cref="IOException">The kernel's events cannot be read.</exception>
    IDisposable WatchDeletions(Action<string> deleted);

    /// <summary>Removes our bridge with all that belongs to it: it tries everything and reports all that failed.</summary>
    KernelResult Remove();

    /// <summary>Isolates the containers on Docker's gateway bridge, lets hairpin NAT pass, and restores a missing masquerade rule.</summary>
    KernelResult ReconcileEngineGateway(EngineGateway gateway);

    /// <summary>Isolates them by what the kernel knows of that bridge, once for each link of that name.</summary>
    KernelResult IsolateEngineGateway();
}
