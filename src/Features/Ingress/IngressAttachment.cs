using MeshNet.Actors.Ingress;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Ipam;

namespace MeshNet.Features.Ingress;

/// <summary>
/// Prepares one container for its ingress connections, and checks whether it serves them. The checks only inform the
/// user: they do not change where connections enter.
/// </summary>
/// <param name="sockets">The container's listening sockets, by protocol.</param>
/// <exception cref="IOException">The container has ended, or the kernel refused.</exception>
internal sealed class IngressAttachment(
    GatewayHost host,
    ContainerSide container,
    IngressBackend backend,
    Dictionary<string, ImmutableArray<IPEndPoint>> sockets)
{
    private readonly ContainerEntries _entries =
        new(host.Netlink, container.Netlink, NatLink.Of(host, backend.Endpoints));
    private readonly ContainerReplies _replies = new(container.Netlink);
    private readonly IngressLinks _links = new(host.Netlink);
    private readonly string[] _filtered = ContainerFirewallProbe.FilteredHooks(container.Namespace);

    public IngressLocation Ensure()
    {
        if ((_entries.Find(TransitAddresses.V4) ?? EnsureLink()) is not { } ipv4)
        {
            return new(null, "has no default route: also connect it to a network with -o egress=none");
        }

        ContainerEntry? ipv6 = backend.MtuMax >= Ipv6Subnets.MtuMin ? _entries.Find(TransitAddresses.V6) : null;
        ContainerEntry[] entries = ipv6 is null ? [ipv4] : [ipv4, ipv6];
        bool isGuarded = _replies.Ensure(
            entries,
            backend.MtuMax,
            mayLoosen: () => !RuntimeSpec.Of(backend.ProcessId).TurnsOn("ipv4", ipv4.Interface.Name, "rp_filter"));
        IEnumerable<IngressVeth> veths = entries.Select(entry => entry.Veth).OfType<IngressVeth>();
        IEnumerable<IngressFinding?> findings =
            backend.Ports.Select(port => CheckListener(port, ipv4.Own.Address) ?? CheckPath(port, ipv4));
        return new(Ipv4.ToUnit(ipv4.Target))
        {
            Container = new(backend.Id, [.. veths], [.. _entries.OwnAddresses()]) { OnLink = _links.Find(backend.Id) },
            Listeners = ipv6 is null ? [] : [.. Ipv6Listeners(ipv4, ipv6)],
            MayReplyInClear = !isGuarded,
            Findings = [.. findings.OfType<IngressFinding>()],
        };
    }

    private ContainerEntry? EnsureLink() => _entries.OutboundLinks(TransitAddresses.V4).FirstOrDefault() is { } outbound
        ? _links.Ensure(backend.Id, container.Netlink, outbound.Mtu)
        : null;

    private IngressFinding? CheckListener(IngressPort port, IPAddress address)
    {
        if (ListeningSockets.FindMismatch(sockets[port.Protocol], port.ContainerPorts, address) is not { } reason)
        {
            return null;
        }

        if (port.Further > 0 && !SocketsOf(port).Any())
        {
            // FTP and voice servers open a port of their range only for a transfer or a call.
            return Unverified(port, "listens on none of these ports now");
        }

        if (BaseChain.List(container.Namespace, "nat").Any(chain => chain is { Hook: "prerouting", IsOwn: false }))
        {
            return Unverified(port, $"{reason}; its own NAT rules may forward the port");
        }

        bool isIdle = !sockets[port.Protocol].Any(ListeningSockets.IsServer);
        return new(port.Ports, backend.Id, isIdle ? IngressVerdict.Idle : IngressVerdict.Broken, reason);
    }

    /// <summary>A firewall may admit only some clients on purpose, so a lost probe does not prove a fault.</summary>
    private IngressFinding? CheckPath(IngressPort port, ContainerEntry entry)
    {
        if (_replies.FiltersRequests(entry))
        {
            return Unverified(port, "has rp_filter=1, which drops clients that it routes elsewhere: set it to 2");
        }

        if (_replies.MayBeDiverted(entry))
        {
            return Unverified(port, "routes replies to the internet elsewhere, perhaps into a VPN");
        }

        if (_filtered.Length == 0)
        {
            return null;
        }

        IPEndPoint target = new(entry.Target, SocketsOf(port).FirstOrDefault()?.Port ?? port.ContainerPort);
        return ContainerFirewallProbe.FindDrops(host.Namespace, container.Namespace, port.Protocol, target) switch
        {
            { Request: true } => Unverified(port, "has a firewall that drops a test packet"),
            { Reply: true } => Unverified(port, "has a firewall that blocks its reply to a test packet"),
            _ when port.Protocol == "udp" && _filtered.Contains("output") =>
                Unverified(port, "has a firewall that may block its replies"),
            _ => null,
        };
    }

    private IngressFinding Unverified(IngressPort port, string reason) =>
        new(port.Ports, backend.Id, IngressVerdict.Unverified, reason);

    /// <summary>An IPv6 address is not enough: many servers listen only on 0.0.0.0, and need the proxy.</summary>
    private IEnumerable<Ipv6Listener> Ipv6Listeners(ContainerEntry ipv4, ContainerEntry ipv6) => backend.Ports
        .Where(port => Listens(port, IPAddress.IPv6Any, ipv6.Own.Address))
        .Select(port => new Ipv6Listener(ipv4.Target, ipv6.Target, port.Protocol, port.ContainerPort));

    /// <summary>In a range, every port that listens at 0.0.0.0 must listen at one of the addresses too.</summary>
    private bool Listens(IngressPort port, params IPAddress[] addresses) =>
        PortsAt(port, addresses) is { Count: > 0 } ports && ports.IsSupersetOf(PortsAt(port, IPAddress.Any));

    private HashSet<int> PortsAt(IngressPort port, params IPAddress[] addresses) =>
        [.. SocketsOf(port).Where(socket => addresses.Contains(socket.Address)).Select(socket => socket.Port)];

    private IEnumerable<IPEndPoint> SocketsOf(IngressPort port) => sockets[port.Protocol]
        .Where(socket => port.ContainerPorts.Contains(port.Protocol, (ushort)socket.Port))
        .Where(ListeningSockets.IsServer);
}
