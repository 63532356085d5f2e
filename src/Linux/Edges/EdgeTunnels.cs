using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Devices;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Paths;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Transit;
using MeshNet.Linux.WireGuard;
using MeshNet.Protocol.Edges;

namespace MeshNet.Linux.Edges;

/// <summary>
/// One namespace for each edge, with a WireGuard device and a veth to the host, where it is one more transit peer.
/// Disposing of this object leaves them working (I3).
/// </summary>
public sealed class EdgeTunnels(OverlayHost host) : IDisposable
{
    /// <summary>TCP's segments are clamped, and a large datagram travels in fragments of WireGuard's packet.</summary>
    internal const int Mtu = TransitPlan.EdgeMtu;

    /// <summary>The veth's end in the namespace.</summary>
    internal const string InnerLink = "mnhost0";

    private static readonly IPNetwork s_everywhere = new(IPAddress.Any, 0);

    private readonly Dictionary<string, MountedNamespace> _held = [];

    public KernelResult Ensure(EdgePlan plan, WireGuardSecret? key)
    {
        KernelResult result = KeepOnly(plan.Tunnels.Select(tunnel => DeviceOf(tunnel.Edge)), EdgeRules.HostBody(plan));
        foreach (EdgeTunnel tunnel in plan.Tunnels)
        {
            result.Try(KernelObject.Link, tunnel.Edge.Name, () => Ensure(plan, tunnel, key, result));
        }

        return result;
    }

    public KernelResult Remove() => KeepOnly([], hostRules: null);

    /// <exception cref="IOException">The device cannot be read.</exception>
    public WireGuardPeer? ReadPeer(EdgeRecord edge) =>
        host.WireGuard.Read(Inside(edge).Namespace, DeviceOf(edge)).Peers.FirstOrDefault();

    /// <summary>WireGuard starts a handshake at once only for a new peer.</summary>
    /// <exception cref="IOException">The device refused.</exception>
    public void Dial(EdgeRecord edge, IPEndPoint server)
    {
        WireGuardPeer peer = PeerOf(edge) with { Endpoint = server };
        host.WireGuard.Apply(Inside(edge).Namespace, DeviceOf(edge), new(null, null, [], [edge.Key]));
        host.WireGuard.Apply(Inside(edge).Namespace, DeviceOf(edge), new(null, null, [peer], []));
    }

    /// <summary>Each ping has its own socket, so that no conntrack entry on the server stands in for a rule.</summary>
    public async Task<TimeSpan?> PingAsync(EdgeRecord edge, IPAddress target)
    {
        Echo echo = new(Inside(edge).Namespace) { Timeout = EdgeHealth.Interval * EdgeHealth.LeaseTicks };
        return (await echo.SendAsync(target, [0], CancellationToken.None))[0];
    }

    /// <exception cref="IOException">Conntrack cannot be read.</exception>
    public bool HasVisitor(EdgeTunnel tunnel, ushort port)
    {
        using ConntrackOperations connections = ConntrackOperations.Open(Inside(tunnel.Edge).Namespace);
        return connections.List((protocol, to) => protocol == (byte)ProtocolType.Tcp && to == port)
            .Any(entry => entry.Destination.Equals(EdgeAddresses.Of(tunnel.Own)));
    }

    /// <exception cref="IOException">nftables cannot be queried.</exception>
    public EdgeArrivals TakeArrivals(EdgeRecord edge)
    {
        ILookup<bool, CountedElement> byIsPing = CounterSets
            .Take(Inside(edge).Namespace, EdgeRules.TunnelTable, element => element)
            .ToLookup(element => element.What == "ping");
        return new(byIsPing[true].Any(), [.. byIsPing[false].Select(element => element.Port)]);
    }

    public Task<EdgePortState> ProbeAsync(IPEndPoint port) => EdgeProbes.ConnectAsync(host.Namespace, port);

    /// <inheritdoc cref="EdgeProbes.Announce"/>
    public void Announce(EdgeRecord edge, string protocol, IPEndPoint port) =>
        EdgeProbes.Announce(Inside(edge).Namespace, protocol, port);

    public void Dispose()
    {
        foreach (MountedNamespace inside in _held.Values)
        {
            inside.Dispose();
        }

        _held.Clear();
    }

    /// <summary>The WireGuard device, and the file on which its namespace is mounted.</summary>
    internal static string DeviceOf(EdgeRecord edge) => $"{OverlayNames.EdgeDevicePrefix}{edge.Id:x6}";

    public static string LinkOf(EdgeRecord edge) => $"{OverlayNames.EdgeLinkPrefix}{edge.Id:x6}";

    /// <summary>The keepalive holds the NAT's mapping open while the daemon is down.</summary>
    private static WireGuardPeer PeerOf(EdgeRecord edge) =>
        new(edge.Key) { Allowed = [s_everywhere], Keepalive = WireGuardPeer.NatKeepalive };

    private MountedNamespace Inside(EdgeRecord edge) => _held.GetValueOrDefault(DeviceOf(edge))
        ?? throw new IOException($"the namespace of edge {edge.Name} is missing");

    private string PathOf(string device) => Path.Combine(host.NamespaceDirectory, device);

    private KernelResult KeepOnly(IEnumerable<string> devices, string? hostRules)
    {
        KernelResult result = new();
        string[] files = Directory.Exists(host.NamespaceDirectory)
            ? Directory.GetFiles(host.NamespaceDirectory, $"{OverlayNames.EdgeDevicePrefix}*")
            : [];
        foreach (string gone in files.Select(file => Path.GetFileName(file)).Union([.. _held.Keys]).Except(devices))
        {
            result.TryEdit(KernelObject.Link, gone, () => Delete(gone));
        }

        NamespacePlan table = new() { Tables = [(EdgeRules.HostTable, hostRules)] };
        result.Try(KernelObject.Rules, EdgeRules.HostTable, () => PlanDiffer.Apply(host.Netlink, result, table));
        return result;
    }

    /// <summary>A ping's socket or wireguard-go would keep the namespace and its links alive.</summary>
    private string Delete(string device)
    {
        using MountedNamespace? inside = _held.GetValueOrDefault(device) ?? MountedNamespace.TryOpen(PathOf(device));
        _held.Remove(device);
        inside?.Netlink.Links.Delete(InnerLink);
        inside?.Netlink.Links.Delete(device);
        NamespaceFile.Delete(PathOf(device));
        return $"removed the edge's tunnel {device}";
    }

    /// <summary>The rules come first and the peer last, so the server never has access without them.</summary>
    private void Ensure(EdgePlan plan, EdgeTunnel tunnel, WireGuardSecret? key, KernelResult result)
    {
        string device = DeviceOf(tunnel.Edge);
        MountedNamespace inside = MountedNamespace.Ensure(_held.GetValueOrDefault(device), PathOf(device), result);
        _held[device] = inside;
        PlanDiffer.Apply(inside.Netlink, result, InnerPlan(plan, tunnel, inside));
        PlanDiffer.Apply(host.Netlink, result, HostPlan(plan, tunnel));
        WireGuardDevice actual = host.WireGuard.Read(inside.Namespace, device);
        WireGuardDevice wanted = new(key, actual.Port, [PeerOf(tunnel.Edge)]);
        if (actual.To(wanted, keepsUnknown: false, DateTimeOffset.UtcNow) is { IsEmpty: false } change)
        {
            host.WireGuard.Apply(inside.Namespace, device, change);
            result.Edited($"gave {device} {change}");
        }
    }

    private NamespacePlan InnerPlan(EdgePlan plan, EdgeTunnel tunnel, MountedNamespace inside)
    {
        string name = DeviceOf(tunnel.Edge);
        PlannedLink device = WireGuardLink.Plan(host.WireGuard, name, Mtu, host.Namespace, inside.Namespace) with
        {
            Addresses = [PlannedLink.Alone(EdgeAddresses.Of(tunnel.Own))],
            PrunesAddress = _ => true,
            Routes = [new(s_everywhere)],
        };
        PlannedLink veth = new(InnerLink)
        {
            Create = () => inside.Netlink.Links.CreateVeth(VethOf(tunnel)),
            Addresses = [PlannedLink.Alone(tunnel.Peer.Address)],
            Routes =
            [
                new(TunnelEnd.Whole(tunnel.HostAddress)),
                new(TunnelEnd.Whole(plan.Address)) { Gateway = tunnel.HostAddress, OnLink = true },
            ],
        };
        return new()
        {
            Tables = [(EdgeRules.TunnelTable, EdgeRules.TunnelBody(plan, tunnel))],
            Links = [device, veth],
            Sysctls = [("ipv4/ip_forward", "1"), ("ipv4/conf/all/rp_filter", "2"), AnswersArp(InnerLink)],
        };
    }

    /// <summary>Visitors' addresses arrive on the link although their route leads elsewhere.</summary>
    private NamespacePlan HostPlan(EdgePlan plan, EdgeTunnel tunnel)
    {
        string name = LinkOf(tunnel.Edge);
        int index = host.Netlink.Links.Get(name).Index;
        PlannedLink link = new(name)
        {
            Addresses = [PlannedLink.Alone(tunnel.HostAddress), PlannedLink.Alone(plan.Address)],
            PrunesAddress = _ => true,
            Routes =
            [
                TransitRoutes.To(tunnel.Peer.Address, index),
                TransitRoutes.ReturnPath(TransitAddresses.V4, tunnel.Peer, index) with { Mtu = null },
            ],
            PrunesRoute = route => route.IsOurs,
        };
        return new()
        {
            Links = [link],
            Sysctls = [($"ipv4/conf/{name}/rp_filter", "2"), AnswersArp(name), InterfaceIpv6.Off(name)],
        };
    }

    /// <summary>Linux uses the higher of this and the host's value, whose 2 ignores a neighbour of a /32.</summary>
    private static (string, string) AnswersArp(string link) => ($"ipv4/conf/{link}/arp_ignore", "3");

    private NewVeth VethOf(EdgeTunnel tunnel) => new()
    {
        Name = InnerLink,
        Mtu = Mtu,
        Mac = TransitPlan.MacOf(tunnel.Peer.Address),
        Group = OverlayNames.LinkGroup,
        Peer = new()
        {
            Name = LinkOf(tunnel.Edge),
            Mtu = Mtu,
            Mac = TransitPlan.MacOf(tunnel.HostAddress),
            Group = OverlayNames.LinkGroup,
            Namespace = host.Namespace,
        },
    };
}
