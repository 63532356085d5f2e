using MeshNet.Contracts;
using MeshNet.Diagnostics.Firewall;
using MeshNet.Diagnostics.Probes;
using MeshNet.Linux.Addresses;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Devices;
using MeshNet.Linux.Dns;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Host;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.OverlayRules;
using MeshNet.Linux.Paths;
using MeshNet.Linux.RtNetlink;
using MeshNet.Linux.WireGuard;
using MeshNet.Protocol.Paths;

namespace MeshNet.Diagnostics.Trace;

/// <summary>Reads a path's kernel state and probes the path. Changes nothing.</summary>
/// <param name="host">This host.</param>
/// <param name="vxlanPort">The UDP port of VXLAN.</param>
/// <param name="prober">Pings the other host.</param>
public sealed class TraceReader(OverlayHost host, ushort vxlanPort, ProberClient prober)
{
    private const int SmallPacketBytes = 84;

    private const string PingSwitch = "ipv4/icmp_echo_ignore_all";
    private const string PingSwitchIPv6 = "ipv6/icmp/echo_ignore_all";

    private static readonly TimeSpan TunnelTimeout = TimeSpan.FromSeconds(1);

    /// <param name="path">The expected path.</param>
    /// <param name="processId">The local container's pid; 0 if it is not running.</param>
    /// <exception cref="IOException">A kernel call failed; the message says which.</exception>
    public async Task<TraceHalf> ReadAsync(TracePath path, int processId, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(path);
        (TraceOverlay overlay, Link? port) = ReadOverlay(path);
        using ContainerSide? inside = processId == 0 ? null : ContainerSide.Open(processId);
        TraceContainer container = inside is null ? TraceContainer.Bare : ReadContainer(inside, path, port) with { ProcessId = processId };
        Task<TraceUnderlay?> underlay = ReadUnderlayAsync(path, cancellation);
        Task<TraceProbe?> probe = ProbeAsync(inside, path, container, PacketBytesMax(path, overlay.IsDirect), cancellation);
        await Task.WhenAll(underlay, probe);
        OverlayPlan plan = path.Plan;
        Block? own = plan.Subnets.Holding(path.Own.Address);
        Block? peer = plan.Subnets.Holding(path.Peer.Address);
        return new(
            path.Node,
            new(plan.Network.ToString(), plan.Name, plan.HasIpv4 ? $"{own}" : $"{plan.Ipv6}", plan.Vni, plan.Mtu, plan.AllowsSpoofing)
            {
                PeerSubnet = peer == own ? "" : $"{peer}",
            },
            path.OwnTraceEndpoint,
            path.PeerTraceEndpoint,
            container,
            overlay,
            await underlay,
            await probe);
    }

    /// <summary>The containers' MTU exceeds what fits through a tunnel, a relay or a narrow path, and in direct mode through VXLAN; such packets get a "too big" error.</summary>
    private int PacketBytesMax(TracePath path, bool isDirect) =>
        path.PeerVtep is not { } vtep || isDirect
            ? path.Plan.Mtu
            : (host.Tunnel.RelayedMtuTo(vtep) ?? path.TunnelMtu ?? (path.UnderlayBytesMax - (path.Plan.IsEncrypted ? OverlayPlan.TunnelOverhead : 0)))
                - OverlayPlan.Overhead(vtep);

    private (TraceOverlay Overlay, Link? Port) ReadOverlay(TracePath path)
    {
        using OverlayNetwork network = host.Open(path.Plan.Network.ToString());
        string file = network.NamespacePath;
        if (!NamespaceFile.IsNamespace(file))
        {
            return (new(file, null, null, null, false, "", ""), null);
        }

        using NetworkNamespace hidden = NetworkNamespace.Open(file);
        using RoutingNetlink netlink = RoutingNetlink.Open(hidden);
        IReadOnlyList<Link> links = netlink.Links.List();
        Link? bridge = links.FirstOrDefault(link => link.Name == OverlayNames.Bridge);
        Link? port = links.FirstOrDefault(link => link.Name == path.Own.Name);
        Link? vxlan = links.FirstOrDefault(link => link.Name == (path.TunnelMtu is null ? OverlayNames.Vxlan : OverlayNames.TunnelVxlan));
        OverlayTables? tables = network.ReadTables();
        IPAddress peer = path.Plan.AddressOf(path.Peer.Address);
        FastPackets fast = network.TakesFastPath(path.Plan, path.Own, path.Peer.Mac);
        TraceOverlay overlay = new(
            file,
            Show(bridge, bridge),
            Show(port, bridge),
            Show(vxlan, bridge),
            network.PassesSpoofingFilter(path.Plan, path.Own),
            tables?.Neighbours.FirstOrDefault(entry => entry.Address.Equals(peer))?.Mac?.ToString() ?? "",
            vxlan is null ? "" : $"{netlink.Fdb.List(vxlan.Index).FirstOrDefault(entry => entry.Mac == path.Peer.Mac)?.Vtep}",
            BaseChain.List(hidden).FirstOrDefault(chain => !chain.IsOwn)?.Table ?? "",
            links.FirstOrDefault(link => link.Name == OverlayNames.DirectPort) is { } direct
                && netlink.Fdb.ListPinned(direct.Index).Any(entry => entry.Mac == path.Peer.Mac),
            fast != FastPackets.None,
            network.UsesFlowCache(path.Plan.Vni, path.Peer.Mac),
            fast == FastPackets.EstablishedTcp);
        return (overlay, port);
    }

    private static TraceLink? Show(Link? link, Link? bridge) =>
        link is null ? null : new(link.Name, link.IsUp, link == bridge || (bridge is not null && link.MasterIndex == bridge.Index), link.Mtu);

    private static TraceContainer ReadContainer(ContainerSide inside, TracePath path, Link? port)
    {
        IReadOnlyList<Link> links = inside.Netlink.Links.List();
        // Match by veth peer first: the MAC may have been changed inside the container.
        Link? link = links.FirstOrDefault(link => link.Index == port?.PeerIndex && link.PeerIndex == port.Index)
            ?? links.FirstOrDefault(link => link.Mac == path.Own.Mac);
        if (link is null)
        {
            return TraceContainer.Bare;
        }

        IPAddress peer = path.Plan.AddressOf(path.Peer.Address);
        IReadOnlyList<InterfaceAddress> addresses = inside.Netlink.Addresses.List();
        RouteView routeView = RouteView.Take(inside.Netlink, peer);
        return new(
            ProcessId: 0,
            link.Name,
            link.IsUp,
            link.Mac?.ToString() ?? "",
            [
                .. addresses.Where(address => address.LinkIndex == link.Index && address.Address.AddressFamily == peer.AddressFamily)
                    .Select(address => address.ToString()),
            ],
            port is null ? link.Mtu : Math.Min(link.Mtu, RouteLimit.EffectiveMtu(port)),
            routeView.Interface,
            LinkMtu: link.Mtu,
            Detour: routeView.Detour,
            Usurped: addresses.FirstOrDefault(address => address.Address.Equals(peer)) is { } usurped
                ? $"{usurped} dev {links.First(link => link.Index == usurped.LinkIndex).Name}"
                : "",
            FixedMac: routeView.Fixed?.Mac?.ToString() ?? "",
            IgnoresPings: Sysctl.Read(
                inside.Namespace,
                peer.AddressFamily == AddressFamily.InterNetworkV6 ? PingSwitchIPv6 : PingSwitch) != "0",
            Rules: FirewallRemedy.Read(inside.Namespace),
            VirtualIps: [.. VirtualIpRules.Read(inside.Namespace).Select(vip => new TraceVirtualIpRule(Ipv4.ToText(vip.Address), [.. vip.Containers.Select(Ipv4.ToText)]))]);
    }

    private async Task<TraceUnderlay?> ReadUnderlayAsync(TracePath path, CancellationToken cancellation)
    {
        if (path.PeerVtep is not { } vtep)
        {
            return null;
        }

        bool isInWireGuard = path.Plan.IsEncrypted || path.TunnelMtu is not null;
        WireGuardPeer? tunnel = isInWireGuard ? host.Tunnel.Read()?.Peers.FirstOrDefault(peer => peer.Allowed.Contains(TunnelEnd.Whole(vtep))) : null;
        Task<bool?> answers = AnswersInTunnelAsync();
        int port = tunnel?.Endpoint?.Port ?? vxlanPort;
        IPAddress own = path.OwnVtep ?? path.Plan.Vtep;
        string other = vtep.ToString() == path.PeerTraceEndpoint.Vtep ? "" : vtep.ToString();
        if (path.TunnelMtu is { } mtu)
        {
            // Nothing is sent to the other host's own address, which may be that of some other machine at this site.
            TraceTunnel state = new(tunnel?.LastHandshake, await answers);
            return new(own.ToString(), port, TunnelEnd.Device, "", "", LetsPeerIn: true, mtu + OverlayPlan.TunnelOverhead, null, Paths: null)
            {
                Tunnel = state,
                PeerVtep = other,
                IsTunnelled = true,
            };
        }

        RouteView routeView = RouteView.Take(host.Netlink, vtep);
        int wanted = path.UnderlayBytesMax;
        UnderlayTable guard = new(host, vxlanPort, noteFile: "");
        using PingWatch watch = new(host.Namespace, own, vtep);
        int? passing = routeView.Path is null
            ? null
            : await prober.PingAsync(PingPath.Underlay(path.PeerNode, vtep, source: null, wanted), cancellation);
        return new(
            own.ToString(), port, routeView.Interface, routeView.Path?.Source.ToString() ?? "", routeView.Path?.Gateway?.ToString()
                ?? "", guard.Accepts(vtep), wanted, passing, null)
        {
            LetsOut = ProbePackets.MayLeave(host.Namespace, new(vtep, port)),
            Detour = routeView.Detour,
            FixedNeighbour = routeView.Fixed is { } entry ? $"{entry.Address} dev {routeView.Interface}" : "",
            Rules = InputFilter.Read(host.Namespace, [new IptablesCommand()], routeView.Interface).For(vtep),
            DownInterface = DownInterface(own),
            Heard = watch.Heard,
            Tunnel = path.Plan.IsEncrypted ? new(tunnel?.LastHandshake, await answers) : null,
            PeerVtep = other,
        };

        async Task<bool?> AnswersInTunnelAsync() =>
            tunnel is null ? null : await prober.AnswersInTunnelAsync(path.PeerNode, vtep, TunnelTimeout, cancellation);
    }

    private string DownInterface(IPAddress own)
    {
        int? index = host.Netlink.Addresses.List().FirstOrDefault(address => address.Address.Equals(own))?.LinkIndex;
        return index is { } found && host.Netlink.Links.Find(found) is { IsUp: false } link ? link.Name : "";
    }

    private static async Task<TraceProbe?> ProbeAsync(ContainerSide? inside, TracePath path, TraceContainer container, int packetBytesMax, CancellationToken cancellation)
    {
        if (inside is null || container.Route.Length == 0)
        {
            return null;
        }

        IPAddress peer = path.Plan.AddressOf(path.Peer.Address);
        using PingWatch watch = new(inside.Namespace, path.Plan.AddressOf(path.Own.Address), peer);
        Echo echo = new(inside.Namespace);
        Task theirs = Task.Delay(Echo.Longest, cancellation);
        TimeSpan? small = await echo.TryAsync(peer, SmallPacketBytes, cancellation);
        if (small is null)
        {
            // A blocked ping fails at once, but the peer's pings must still be captured.
            await theirs;
        }

        int fullBytes = Math.Min(Math.Min(container.Mtu, packetBytesMax), path.PeerTraceEndpoint.IsClient ? ClientsPlan.Mtu : int.MaxValue);
        TimeSpan? full = small is null ? null : await echo.TryAsync(peer, fullBytes, cancellation);
        return new(new(SmallPacketBytes, small?.TotalMilliseconds), new(fullBytes, full?.TotalMilliseconds), watch.Heard);
    }
}
