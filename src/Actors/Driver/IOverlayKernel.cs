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
    OverlayReport Reconcile(NetworkPlan plan);

    /// <summary>Applies an incremental change in one batch: neighbours, then FDB entries, then removals.</summary>
    OverlayReport Change(NetworkPlan plan, NetworkChange change);

    /// <summary>Looks up the routes to other hosts. Read-only.</summary>
    Segment Survey(NodeRecord self, ImmutableArray<NodeRecord> hosts);

    /// <summary>Lists a network's ports; needs no plan.</summary>
    OverlayReport Inspect(NetworkId network);

    /// <summary>Creates a veth whose free end stays in the host namespace, down and under a MeshNet name.</summary>
    OverlayReport PrepareLink(NetworkPlan plan, OverlayLink link);

    /// <summary>Makes a veth whose other end is the first free eth0, eth1, … of a process's namespace, with its address, and up.</summary>
    OverlayReport AttachLink(NetworkPlan plan, OverlayLink link, int processId);

    /// <summary>Sets the MTU of a link's container end, found by its process, to the overlay's.</summary>
    OverlayReport FitLink(NetworkPlan plan, OverlayLink link, int processId);

    /// <param name="name">A port's name, <see cref="OverlayLinks.NameOf"/>.</param>
    OverlayReport RemoveLink(NetworkId network, string name);

    /// <summary>Removes all of an overlay from this host: it tries everything and reports all that failed.</summary>
    OverlayReport Delete(NetworkId network);

    /// <summary>Atomically restricts the VXLAN port to the members. The rules stay until the host is reset.</summary>
    OverlayReport Guard(UnderlayGuard guard);

    /// <summary>The packets dropped since the rules were created.</summary>
    /// <exception cref="IOException">The packet filter cannot be read.</exception>
    RefusedPackets CountRefused();

    /// <summary>Calls back, from any thread, when an overlay object is deleted or changed. Events may be late, duplicated or, under load, lost.</summary>
    /// <param name="deleted">In direct mode, also called when the result of <see cref="Survey"/> may have changed.</param>
    /// <param name="unguarded">Called when the VXLAN port's rules are deleted or changed.</param>
    IDisposable Watch(Action<NetworkId> deleted, Action unguarded);
}
