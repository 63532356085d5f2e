using System.Net.Sockets;

namespace MeshNet.Messages;

/// <summary>The underlay MTUs from which this host derives those of its containers, routes and tunnels: a pure function of the replica (ADR 94).</summary>
/// <param name="view">It has this host's node record.</param>
public sealed class MeshMtus(MeshView view)
{
    private readonly HostPaths _paths = new(view);

    /// <summary>The smallest path MTU of this host, the open hosts and those on its LAN. It applies where no route can limit a single path.</summary>
    public int Smallest =>
        view.Nodes.Where(host => host.Key == view.Self || _paths.IsOpen(host.Key) || _paths.IsPlain(view.Self, host.Key)).Min(host => host.Value.UnderlayMtu);

    /// <summary>
    /// What the containers' MTU is derived from. A narrow host uses it too, because its containers must accept the packets that reach it in fragments. A host of an
    /// earlier version gives its containers the smallest MTU, and so all hosts do while there is one.
    /// </summary>
    public int Common => view.Nodes.Values.All(host => host.PathMtus is not null) ? Majority : Smallest;

    /// <summary>The most that this host sends to any other.</summary>
    public int Own => Math.Min(Common, Of(view.Self).Widest);

    /// <summary>The largest MTU that more than half of the open hosts have. Linux does not fragment VXLAN over IPv6, so there it is the smallest.</summary>
    private int Majority
    {
        get
        {
            int[] mtus = [.. view.Nodes.Where(host => host.Value.PathMtus is not null && _paths.IsOpen(host.Key)).Select(host => host.Value.PathMtus!.Widest).Order()];
            return mtus.Length > 0 && IsIpv4(view.Nodes[view.Self].Vtep) ? mtus[(mtus.Length - 1) / 2] : Smallest;
        }
    }

    /// <summary>The MTU of the plain path to a host: the lower of what its two ends have measured.</summary>
    public int To(NodeId peer) => Math.Min(Of(view.Self).To(peer), Of(peer).To(view.Self));

    /// <summary>The MTU of the paths to tunnelled hosts. Any open host may relay them, so none is wider than <see cref="Smallest"/>.</summary>
    public IEnumerable<(NodeId Peer, int Mtu)> Tunnelled(IEnumerable<NodeId> peers)
    {
        int smallest = Smallest;
        return peers.Select(peer => (peer, Math.Min(smallest, view.Nodes[peer].UnderlayMtu)));
    }

    /// <summary>
    /// The plain paths that need a route with their MTU. All do while a host of an earlier version lowers <see cref="Common"/>, because running containers still
    /// send IPv6 packets of their former size.
    /// </summary>
    /// <param name="isEncrypted">The paths of encrypted networks.</param>
    public ImmutableArray<(IPAddress Destination, int Mtu)> Narrow(bool isEncrypted)
    {
        (int majority, int common, IPAddress own) = (Majority, Common, view.Nodes[view.Self].Vtep);
        return
        [
            .. from peer in view.Nodes.Keys
               let mtu = Math.Min(To(peer), common)
               where peer != view.Self && mtu < majority
               let vtep = (_paths.To(peer, isEncrypted) as HostPath.Plain)?.Vtep
               where vtep is not null && IsIpv4(own) && IsIpv4(vtep) && !vtep.Equals(own)
               group mtu by vtep into path
               select (path.Key, path.Min()),
        ];
    }

    private static bool IsIpv4(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork;

    private MeasuredMtus Of(NodeId host) => view.Nodes[host].PathMtus ?? new(view.Nodes[host].UnderlayMtu);
}
