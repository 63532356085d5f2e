using System.Net.Sockets;

namespace MeshNet.Messages;

/// <summary>
/// The underlay MTUs from which this host derives those of its containers, routes and tunnels: a pure function of the
/// replica (docs/internals/design/probes.md).
/// </summary>
/// <param name="view">It has this host's node record, except for <see cref="NarrowPeers"/>.</param>
public sealed class MeshMtus(MeshView view)
{
    private readonly HostPaths _paths = new(view);
    private int? _smallest;
    private int? _smallestToRelays;

    /// <summary>The smallest path MTU of this host, the open hosts and those on its LAN. It applies where no route can limit a single path.</summary>
    public int Smallest => _smallest ??=
        view.Nodes.Where(host => host.Key == view.Self || _paths.IsOpen(host.Key) || _paths.IsPlain(view.Self, host.Key)).Min(host => host.Value.UnderlayMtu);

    /// <summary>
    /// What the containers' MTU is derived from: the largest MTU that more than half of the open hosts have. A narrow
    /// host uses it too, because its containers must accept the packets that reach it in fragments. Linux does not
    /// fragment VXLAN over IPv6, so there it is the smallest.
    /// </summary>
    public int Common
    {
        get
        {
            int[] mtus = [.. view.Nodes.Keys.Where(_paths.IsOpen).Select(host => Of(host).Widest).Order()];
            return mtus.Length > 0 && IsIpv4(view.Nodes[view.Self].Vtep) ? mtus[(mtus.Length - 1) / 2] : Smallest;
        }
    }

    /// <summary>The most that this host sends to any other.</summary>
    public int Own => Math.Min(Common, Of(view.Self).Widest);

    /// <summary>A neighbour on this host's LAN that is not open relays nothing, so its uplink does not count.</summary>
    private int SmallestToRelays => _smallestToRelays ??=
        view.Nodes.Where(host => host.Key == view.Self || _paths.IsOpen(host.Key)).Min(host => host.Value.UnderlayMtu);

    /// <summary>The effective MTU of the pair that this host forms with a peer, on the path that their containers' packets take.</summary>
    /// <param name="isEncrypted">For an encrypted network.</param>
    public PairMtu To(NodeId peer, bool isEncrypted = false) => To(peer, _paths.To(peer, isEncrypted) is VxlanRoute.Tunnelled, isEncrypted);

    /// <summary>
    /// A pair has the lower of what its two ends have measured. Any open host may relay a tunnel, so none is wider than <see cref="SmallestToRelays"/>, or than either end's
    /// tunnel to an open host.
    /// </summary>
    /// <param name="isTunnelled">To the peer's tunnel address, which a relay also uses for a peer that it has a plain path to.</param>
    public PairMtu To(NodeId peer, bool isTunnelled, bool isEncrypted)
    {
        int underlay = isTunnelled
            ? Math.Min(Math.Min(SmallestToRelays, view.Nodes[peer].UnderlayMtu), Math.Min(InTunnel(view.Self, peer), InTunnel(peer, view.Self)))
            : Math.Min(Of(view.Self).To(peer), Of(peer).To(view.Self));
        int vxlan = underlay - (isTunnelled || isEncrypted ? OverlayPlan.TunnelOverhead : 0);
        return new(underlay, vxlan, vxlan - OverlayPlan.Overhead(isTunnelled ? TunnelAddresses.Sources.BaseAddress : view.Nodes[view.Self].Vtep));
    }

    /// <summary>The hosts whose path is narrower than <see cref="Common"/>, each with the largest packet of a container that fits it on an unencrypted network.</summary>
    public ImmutableSortedDictionary<NodeId, int> NarrowPeers()
    {
        if (!view.Nodes.ContainsKey(view.Self))
        {
            return ImmutableSortedDictionary<NodeId, int>.Empty;
        }

        int common = Common;
        return view.Nodes.Keys.Where(peer => peer != view.Self && _paths.To(peer) is not VxlanRoute.None).Select(peer => (Peer: peer, Mtu: To(peer)))
            .Where(path => path.Mtu.Underlay < common).ToImmutableSortedDictionary(path => path.Peer, path => path.Mtu.Container);
    }

    /// <summary>The plain paths that need a route with their MTU.</summary>
    /// <param name="isEncrypted">The paths of encrypted networks.</param>
    public ImmutableArray<(IPAddress Destination, int Mtu)> Narrow(bool isEncrypted)
    {
        (int common, IPAddress own) = (Common, view.Nodes[view.Self].Vtep);
        MeasuredMtus ours = Of(view.Self);
        return
        [
            .. from host in view.Nodes
               where host.Key != view.Self && (ours.To(host.Key) < common || host.Value.PathMtus.To(view.Self) < common)
               let peer = host.Key
               let mtu = Math.Min(To(peer, isTunnelled: false, isEncrypted).Underlay, common)
               let vtep = (_paths.To(peer, isEncrypted) as VxlanRoute.Plain)?.Vtep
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

    private MeasuredMtus Of(NodeId host) => view.Nodes[host].PathMtus;
}

/// <summary>The largest packets between two hosts, in bytes.</summary>
/// <param name="Underlay">On the network between the hosts.</param>
/// <param name="Vxlan">A VXLAN packet, inside WireGuard if the path has that.</param>
/// <param name="Container">A container's packet.</param>
public readonly record struct PairMtu(int Underlay, int Vxlan, int Container);
