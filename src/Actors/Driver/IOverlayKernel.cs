namespace MeshNet.Actors.Driver;

/// <summary>
/// The overlays in this host's kernel. Every operation is idempotent and leaves correct state untouched, so a restarted daemon can replay everything. Kernel errors are
/// reported, not thrown. Operations on different networks may run concurrently; those on one network are sequential.
/// </summary>
public interface IOverlayKernel : IBlockingAdapter
{
    /// <summary>The networks that have any kernel state, from this run of the daemon or an earlier one.</summary>
    /// <exception cref="IOException">The directory that lists them cannot be read.</exception>
    ImmutableSortedSet<NetworkId> List();

    /// <summary>Applies the plan with few edits. Ports are reattached to the bridge, but neither created nor removed.</summary>
    KernelResult Reconcile(OverlayPlan plan);

    /// <summary>Applies an incremental change in one batch: neighbours, then FDB entries, then removals.</summary>
    KernelResult Change(OverlayPlan plan, OverlayChange change);

    /// <summary>Looks up the routes to other hosts. Read-only.</summary>
    Segment ReadSegment(NodeRecord self, ImmutableArray<NodeRecord> hosts);

    /// <summary>Reads a network's ports, groups and fast path; needs no plan.</summary>
    /// <exception cref="IOException">The kernel cannot be read.</exception>
    OverlayState Inspect(NetworkId network);

    /// <summary>Creates a veth whose free end stays in the host namespace, down and under a MeshNet name.</summary>
    KernelResult PrepareLink(OverlayPlan plan, OverlayLink link);

    /// <summary>Makes a veth whose other end is the first free eth0, eth1, … of a process's namespace, with its address, and up.</summary>
    KernelResult AttachLink(OverlayPlan plan, OverlayLink link, int processId);

    /// <summary>Sets the MTU of a link's container end, found by its process, to the overlay's.</summary>
    KernelResult FitLink(OverlayPlan plan, OverlayLink link, int processId);

    /// <param name="name">A port's name, <see cref="OverlayLink.Name"/>.</param>
    KernelResult RemoveLink(NetworkId network, string name);

    /// <summary>Removes all of an overlay from this host: it tries everything and reports all that failed.</summary>
    KernelResult Delete(NetworkId network);

    /// <summary>Atomically restricts the VXLAN port to the members, and limits the packets on narrow paths. The rules stay until the host is reset.</summary>
    KernelResult Guard(UnderlayGuard guard);

    /// <summary>The packets dropped since the rules were created.</summary>
    /// <exception cref="IOException">The packet filter cannot be read.</exception>
    RefusedPackets CountRefused();

    /// <summary>Calls back, from any thread, when an overlay object is deleted or changed. Events may be late, duplicated or, under load, lost.</summary>
    /// <param name="deleted">In direct mode, also called when the result of <see cref="ReadSegment"/> may have changed.</param>
    /// <param name="unguarded">Called when the VXLAN port's rules are deleted or changed, and when the route of a narrow path may have changed.</param>
    IDisposable Watch(Action<NetworkId> deleted, Action unguarded);
}

/// <summary>What an overlay's containers and the kernel have done to it.</summary>
/// <param name="Ports">Sorted by name.</param>
public sealed record OverlayState(ImmutableArray<OverlayPort> Ports)
{
    /// <summary>The sorted MACs of the multicast groups that local containers have joined.</summary>
    public ImmutableArray<MacAddress> Groups { get; init; } = [];

    /// <summary>Why the eBPF fast path is off; empty if it is on.</summary>
    public string FastPathError { get; init; } = "";
}

/// <summary>Finds a running container's namespace when its veth has been deleted behind our back.</summary>
public interface ISandboxLocator
{
    /// <returns>The process id of the container's first process, or null when the container does not run.</returns>
    Task<int?> FindProcessAsync(string containerId);
}
