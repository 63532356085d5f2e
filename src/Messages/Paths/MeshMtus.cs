using System.Net.Sockets;

namespace MeshNet.Messages;

/// <summary>The underlay MTUs from which this host derives those of its containers, routes and tunnels: a pure function of the replica (ADR 94).</summary>
/// <param name="view">It has this host's node record, except for <see cref="NarrowPeers"/>.</param>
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

    /// <summary>
    /// The MTU of the paths to tunnelled hosts: the lower of what the two ends have measured inside the tunnel. Any open host may relay them, so none is wider than
    /// <see cref="Smallest"/>, or than either end's tunnel to an open host.
    /// </summary>
    public IEnumerable<(NodeId Peer, int Mtu)> Tunnelled(IEnumerable<NodeId> peers)
    {
        int smallest = Smallest;
        return peers.Select(peer => (peer, Math.Min(Math.Min(smallest, view.Nodes[peer].UnderlayMtu), Math.Min(InTunnel(view.Self, peer), InTunnel(peer, view.Self)))));
    }

    /// <summary>The hosts whose path is narrower than <see cref="Common"/>, each with the largest packet of a container that fits it on an unencrypted network.</summary>
    public ImmutableSortedDictionary<NodeId, int> NarrowPeers()
    {
        if (!view.Nodes.TryGetValue(view.Self, out NodeRecord? self))
        {
            return ImmutableSortedDictionary<NodeId, int>.Empty;
        }

        (int common, int overhead) = (Common, OverlayPlan.Overhead(self.Vtep));
        NodeId[] peers = [.. view.Nodes.Keys.Where(peer => peer != view.Self)];
        return peers.Where(peer => _paths.To(peer) is HostPath.Plain && To(peer) < common).Select(peer => (Peer: peer, Mtu: To(peer) - overhead))
            .Concat(
                from path in Tunnelled(peers.Where(peer => _paths.To(peer) is HostPath.Tunnelled))
                where path.Mtu < common
                select (path.Peer, Mtu: path.Mtu - OverlayPlan.TunnelOverhead - OverlayPlan.Overhead(TunnelAddresses.Sources.BaseAddress)))
            .ToImmutableSortedDictionary(path => path.Peer, path => path.Mtu);
    }

    /// <summary>
    /// The plain paths that need a route with their MTU. All do while a host of an earlier version lowers <see cref="Common"/>, because running containers still
    /// send IPv6 packets of their former size.
    /// </summary>
    /// <param name="isEncrypted">The paths of encrypted networks.</param>
    public ImmutableArray<(IPAddress Destination, int Mtu)> Narrow(bool isEncrypted)
    {
        (int majority, int common, IPAddress own) = (Majority, Common, view.Nodes[view.Self].Vtep);
        MeasuredMtus ours = Of(view.Self);
        return
        [
            .. from host in view.Nodes
               where host.Key != view.Self && (common < majority || ours.To(host.Key) < majority || Of(host.Value).To(view.Self) < majority)
               let peer = host.Key
               let mtu = Math.Min(To(peer), common)
               let vtep = (_paths.To(peer, isEncrypted) as HostPath.Plain)?.Vtep
               where vtep is not null && IsIpv4(own) && IsIpv4(vtep) && !vtep.Equals(own)
               group mtu by vtep into path
               select (path.Key, path.Min()),
        ];
    }

    private static bool IsIpv4(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork;

    private int InTunnel(NodeId host, NodeId peer)
    {
        MeasuredMtus measured = _paths.RecordOf(host).TunnelMtus;
        return measured.Narrow.Where(path => path.Key == peer || _paths.IsOpen(path.Key)).Select(path => path.Value).Append(measured.Widest).Min();
    }

    private static MeasuredMtus Of(NodeRecord host) => host.PathMtus ?? new(host.UnderlayMtu);

    private MeasuredMtus Of(NodeId host) => Of(view.Nodes[host]);
}
