using MeshNet.Linux.Bpf;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using Tmds.Linux;

namespace MeshNet.Linux.FastPath;

/// <summary>Chooses the hook by which a link of an overlay's namespace has its program.</summary>
/// <param name="hook">Null for the newest that the kernel has.</param>
internal sealed class OverlayHooks(NetworkNamespace hidden, RoutingNetlink netlink, ILinkHook? hook = null)
{
    private ILinkHook? _hook = hook;

    /// <summary>This kernel's hook. Call it, and use the result, on a thread in the namespace.</summary>
    public ILinkHook Supported(Link link) => _hook ??= ILinkHook.Of(netlink.Clsact, link.Index);

    /// <summary>
    /// A link keeps the hook that it got its program by. One without a program may be in use, and clsact would lose
    /// its packets.
    /// </summary>
    public ILinkHook InUse(Link link)
    {
        using BpfProgram? filter = ((ILinkHook)netlink.Clsact).Find(link.Index, FastPathTables.IsOurs);
        return filter is null ? Supported(link) : netlink.Clsact;
    }

    /// <summary>Our program on a link; null if it has none. Call it on a thread in the namespace.</summary>
    public BpfProgram? Find(Link link) => InUse(link).Find(link.Index, FastPathTables.IsOurs);

    /// <summary>
    /// Prefers clsact: deleting a link with a tcx program holds the RTNL lock for an RCU grace period, in which Docker
    /// and runc can touch no link.
    /// </summary>
    public void AttachToNew(Link port, BpfProgram program)
    {
        try
        {
            netlink.Clsact.Attach(port.Index, program);
        }
        catch (NetlinkException refusal) when (refusal.Errno == LibC.ENOENT || refusal.Errno == LibC.EOPNOTSUPP)
        {
            // The kernel lacks sch_ingress or cls_bpf.
            hidden.Run(() => Supported(port).Put(port.Index, program, FastPathTables.IsOurs));
        }
    }
}
