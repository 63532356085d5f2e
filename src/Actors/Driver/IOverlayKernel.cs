namespace MeshNet.Actors.Driver;

/// <summary>
/// The overlays in this host's kernel. Every operation is idempotent: what is right already is not touched and costs no edit, so that
/// a restarted daemon may say everything again. A refusal by the kernel throws nothing: it is in the report, in the kernel's words.
/// Operations on different networks may run at once, those on one network follow each other.
/// </summary>
public interface IOverlayKernel : IBlockingAdapter
{
    /// <summary>The networks that this kernel has anything of, from this run of the daemon or an earlier one.</summary>
    /// <exception cref="IOException">The place where they are kept cannot be read.</exception>
    ImmutableSortedSet<NetworkId> List();

    /// <summary>Makes the overlay as planned, in few edits. Ports are put back on the bridge, but neither made nor removed.</summary>
    OverlayReport Reconcile(NetworkPlan plan);

    /// <summary>Touches only what the change names, in one batch: neighbours, then FDB, then what is gone.</summary>
    OverlayReport Change(NetworkPlan plan, NetworkChange change);

    /// <summary>Looks where packets to other hosts go. It changes nothing.</summary>
    Segment Survey(NodeRecord self, ImmutableArray<NodeRecord> hosts);

    /// <summary>The ports of a network that need not be in any plan.</summary>
    OverlayReport Inspect(NetworkId network);

    /// <summary>Makes a veth whose free end waits in the host's namespace, down and under a name of our own.</summary>
    OverlayReport PrepareLink(NetworkPlan plan, OverlayLink link);

    /// <summary>Makes a veth whose other end is the first free eth0, eth1, … of a process's namespace, with its address, and up.</summary>
    OverlayReport AttachLink(NetworkPlan plan, OverlayLink link, int processId);

    /// <summary>Makes the container of a link, whose process is given, send what the overlay carries now.</summary>
    OverlayReport FitLink(NetworkPlan plan, OverlayLink link, int processId);

    /// <param name="name">A port's name, <see cref="OverlayLinks.NameOf"/>.</param>
    OverlayReport RemoveLink(NetworkId network, string name);

    /// <summary>Removes all of an overlay from this host: it tries everything and reports all that failed.</summary>
    OverlayReport Delete(NetworkId network);

    /// <summary>Lets the members' packets, and nobody else's, through to the VXLAN port: in one step, and until the host's reset.</summary>
    OverlayReport Guard(UnderlayGuard guard);

    /// <summary>What was refused since the rules were made.</summary>
    /// <exception cref="IOException">The packet filter cannot be asked.</exception>
    RefusedPackets CountRefused();

    /// <summary>Calls back, from any thread, when something of an overlay was deleted or set otherwise: late, twice or, under load, never.</summary>
    /// <param name="deleted">Called for a network in direct mode also when a <see cref="Survey"/> may find something else than before.</param>
    /// <param name="unguarded">Called when rules in front of the VXLAN port were.</param>
    IDisposable Watch(Action<NetworkId> deleted, Action unguarded);
}
