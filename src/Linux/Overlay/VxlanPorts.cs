using MeshNet.Linux.Devices;
using MeshNet.Linux.Names;
using MeshNet.Linux.Neighbours;

namespace MeshNet.Linux.Overlay;

/// <summary>
/// An overlay's VXLAN devices: the first for plain hosts, and perhaps a second for tunnelled ones. A remote endpoint has its entries on one of them. With two,
/// the bridge has every remote MAC pinned: learning would follow the path that the other host chose, which changes at another moment.
/// </summary>
/// <exception cref="NetlinkException">From every operation, when the kernel's tables cannot be read.</exception>
internal sealed class VxlanPorts(RoutingNetlink netlink, int plain, int? tunnel)
{
    private int? _tunnel = tunnel;

    /// <summary>The entries of both devices; null if there is no first one.</summary>
    public static OverlayTables? Read(RoutingNetlink netlink)
    {
        if (netlink.Links.Find(OverlayNames.Vxlan) is not { } first)
        {
            return null;
        }

        OverlayTables tables = Read(netlink, first.Index);
        return netlink.Links.Find(OverlayNames.TunnelVxlan) is { } second && Read(netlink, second.Index) is var more
            ? new([.. tables.Neighbours, .. more.Neighbours], [.. tables.Fdb, .. more.Fdb])
            : tables;
    }

    /// <summary>Reconciles all entries, then removes a second device that is no longer planned.</summary>
    /// <param name="redirect">See <see cref="Program"/>.</param>
    public void Apply(OverlayPlan plan, KernelResult result, Action<OverlayEdits, OverlayEdits> redirect)
    {
        Program((device, isTunnel) => OverlayDiff.Full(Read(netlink, device), plan, isTunnel), result, (first, second) =>
        {
            if (PinsRemotes(plan))
            {
                Steer(plan, direct: null, result);
            }

            redirect(first, second);
        });
        if (_tunnel is { } unwanted && plan is { TunnelSource: null, KeepsUnknown: false })
        {
            Report(netlink.Fdb.Unpin(plan.Direct is null ? netlink.Fdb.ListPinned(plain) : []), result);
            netlink.Links.Delete(unwanted);
            _tunnel = null;
            result.Edited($"removed {OverlayNames.TunnelVxlan}");
        }
    }

    /// <summary>Edits only the entries of added and removed endpoints.</summary>
    /// <param name="redirect">See <see cref="Program"/>.</param>
    public void Change(OverlayPlan plan, OverlayChange change, KernelResult result, Action<OverlayEdits, OverlayEdits> redirect) =>
        Program((_, isTunnel) => OverlayDiff.Incremental(plan, change, isTunnel), result, (first, second) =>
        {
            if (PinsRemotes(plan))
            {
                PortMac[] added = Pins(plan, change.Added, direct: null);
                Report(netlink.Fdb.Pin(added), result);
                Report(netlink.Fdb.Unpin(Pins(plan, change.Removed, direct: null).ExceptBy(added.Select(pin => pin.Mac), pin => pin.Mac)), result);
            }

            redirect(first, second);
        });

    /// <summary>Pins each remote container's MAC to the bridge port that reaches its host.</summary>
    /// <param name="direct">The port of the direct path; null if there is none.</param>
    public void Steer(OverlayPlan plan, int? direct, KernelResult result)
    {
        PortMac[] wanted = Pins(plan, plan.Remotes.Values, direct);
        // Only the uplinks are listed: a container that has just moved to this host is pinned to its own port.
        PortMac[] present = [.. new[] { plain, _tunnel, direct }.OfType<int>().SelectMany(netlink.Fdb.ListPinned)];
        PortMac[] missing = [.. wanted.Except(present)];
        PortMac[] unknown = plan.KeepsUnknown ? [] : [.. present.ExceptBy(wanted.Select(pin => pin.Mac), pin => pin.Mac)];
        Report(netlink.Fdb.Pin(missing).Concat(netlink.Fdb.Unpin(unknown)), result);
        result.Programmed += missing.Length;
        result.Removed += unknown.Length;
    }

    private static OverlayTables Read(RoutingNetlink netlink, int device) => new(netlink.Neighbours.List(device), netlink.Fdb.List(device));

    private static void Report(IEnumerable<BatchFailure<PortMac>> failures, KernelResult result) => result.Faults.AddRange(failures.Select(failure => failure.ToFault()));

    /// <summary>In direct mode, the direct path calls <see cref="Steer"/> itself.</summary>
    private bool PinsRemotes(OverlayPlan plan) => plan.Direct is null && (_tunnel is not null || plan.TunnelSource is not null);

    private PortMac[] Pins(OverlayPlan plan, IEnumerable<RemoteEndpoint> remotes, int? direct)
    {
        HashSet<IPAddress> onLink = direct is null ? [] : [.. plan.Direct!.Peers.Where(peer => peer.IsReached).Select(peer => peer.Vtep)];
        return
        [
            .. from remote in remotes.ExceptBy(plan.Locals.Select(local => local.Mac), remote => remote.Mac)
               let port = plan.IsTunnelled(remote.Vtep) ? _tunnel : onLink.Contains(remote.Vtep) ? direct : plain
               where port is not null
               select new PortMac(port.Value, remote.Mac),
        ];
    }

    /// <param name="redirect">Gets both devices' edits between the additions and the removals, while an endpoint that moves is on both and loses no packet.</param>
    private void Program(Func<int, bool, OverlayEdits> diff, KernelResult result, Action<OverlayEdits, OverlayEdits> redirect)
    {
        OverlayEdits first = diff(plain, false), second = new();
        first.Add(netlink, plain, result);
        OnTunnel(device => (second = diff(device, true)).Add(netlink, device, result));
        redirect(first, second);
        first.Remove(netlink, plain, result);
        OnTunnel(device => second.Remove(netlink, device, result));

        void OnTunnel(Action<int> edit)
        {
            if (_tunnel is { } device)
            {
                result.Try(KernelObject.Link, OverlayNames.TunnelVxlan, () => edit(device));
            }
        }
    }
}
