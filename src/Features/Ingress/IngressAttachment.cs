using MeshNet.Actors.Ingress;
using MeshNet.Linux.Addresses;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Host;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Names;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Routes;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Ipam;

namespace MeshNet.Features.Ingress;

/// <summary>
/// Gives one container its ingress link, and decides where its connections enter: by that link, unless the container
/// expects them on its egress interface.
/// </summary>
/// <exception cref="IOException">The container has ended, or the kernel refused.</exception>
internal sealed class IngressAttachment(GatewayHost host, ContainerSide container, IngressBackend backend)
{
    private readonly IngressEnd _end = new(container.Namespace, container.Netlink);
    private readonly IReadOnlyList<InterfaceAddress> _addresses = container.Netlink.Addresses.List();
    private readonly string[] _filtered = ContainerFirewallProbe.FilteredHooks(container.Namespace);
    private readonly Dictionary<IngressPort, (bool Request, bool Reply)> _drops = [];

    private readonly Dictionary<string, ImmutableArray<IPEndPoint>> _sockets = backend.Ports
        .Select(port => port.Protocol)
        .Distinct()
        .ToDictionary(protocol => protocol, protocol => ListeningSockets.Of(backend.ProcessId, protocol));

    public IngressLocation Ensure(ContainerRuleset ruleset)
    {
        Route? egress = container.Netlink.Routes.List()
            .FirstOrDefault(route => route is { IsDefault: true, Gateway.AddressFamily: AddressFamily.InterNetwork });
        if (egress?.LinkIndex is not { } index || container.Netlink.Links.Find(index) is not { } egressLink)
        {
            return new(null, "has no default route: also connect it to a network without --internal");
        }

        if (_sockets.ContainsKey("udp"))
        {
            _end.EnsureUdpRules();
        }

        int mtu = Math.Min(egressLink.Mtu, backend.MtuMax);
        IPAddress? egressIpv6 = FindIpv6Egress();
        bool listensForIpv6 = backend.Ports.Any(port => Listens(port, IPAddress.IPv6Any));
        bool hasIpv6 = listensForIpv6 && egressIpv6 is not null && mtu >= Ipv6Subnets.MtuMin;
        IPAddress onLink = new IngressLinks(host.Netlink).Ensure(backend.Id, _end, mtu, hasIpv6);
        IngressContainer linked = new(backend.Id, onLink, [.. OwnAddresses()]);
        if (SourceOn(egress) is { } egressIpv4)
        {
            string? obstacle = ruleset.FindDependence(container.Namespace, egressLink, egressIpv4)
                ?? FindObstacle(onLink, egressIpv4, egressIpv6);
            if (obstacle is not null)
            {
                return At(egressIpv4, egressIpv6) with
                {
                    Container = linked,
                    LinkObstacle = obstacle,
                    Findings = Check(port => CheckListener(port, egressIpv4) ?? CheckEgress(port, index, egressIpv4)),
                };
            }
        }

        return At(onLink, hasIpv6 ? TransitPlan.Ipv6Of(onLink) : null) with
        {
            Container = linked,
            Findings = Check(port => CheckListener(port, onLink) ?? CheckLink(port, onLink)),
        };
    }

    private ImmutableArray<IngressFinding> Check(Func<IngressPort, IngressFinding?> check) =>
        [.. backend.Ports.Select(check).OfType<IngressFinding>()];

    private IngressFinding? CheckListener(IngressPort port, IPAddress address)
    {
        if (ListeningSockets.FindMismatch(_sockets[port.Protocol], port.ContainerPorts, address) is not { } reason)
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

        bool isIdle = !_sockets[port.Protocol].Any(ListeningSockets.IsServer);
        return new(port.Ports, backend.Id, isIdle ? IngressVerdict.Idle : IngressVerdict.Broken, reason);
    }

    private IngressFinding? CheckLink(IngressPort port, IPAddress onLink) => FindDrops(port, onLink) switch
    {
        { Request: true } => Unverified(port, "has a firewall that drops a test packet"),
        { Reply: true } => Broken(port, $"has a firewall that blocks its replies on {OverlayNames.IngressEnd}"),
        _ when port.Protocol == "udp" && _filtered.Contains("output") =>
            Unverified(port, "has a firewall that may block its replies"),
        _ => null,
    };

    /// <summary>A probe would come from the gateway, which a VPN's firewall treats better than real clients.</summary>
    private IngressFinding? CheckEgress(IngressPort port, int link, IPAddress address)
    {
        if (!_end.RepliesBy(link, address))
        {
            return Unverified(port, "routes replies to the internet elsewhere, perhaps into a VPN");
        }

        return _filtered.Length > 0 ? Unverified(port, "has a firewall that may block clients") : null;
    }

    private IngressFinding Unverified(IngressPort port, string reason) =>
        new(port.Ports, backend.Id, IngressVerdict.Unverified, reason);

    private IngressFinding Broken(IngressPort port, string reason) =>
        new(port.Ports, backend.Id, IngressVerdict.Broken, reason);

    private (bool Request, bool Reply) FindDrops(IngressPort port, IPAddress onLink)
    {
        if (!_drops.TryGetValue(port, out (bool, bool) drops) && _filtered.Length > 0)
        {
            IPEndPoint target = new(onLink, SocketsOf(port).FirstOrDefault()?.Port ?? port.ContainerPort);
            drops = ContainerFirewallProbe.FindDrops(host.Namespace, container.Namespace, port.Protocol, target);
            _drops[port] = drops;
        }

        return drops;
    }

    /// <summary>An IPv6 address is not enough: many servers listen only on 0.0.0.0, and need the proxy.</summary>
    private IngressLocation At(IPAddress ipv4, IPAddress? ipv6) => new(Ipv4.ToUnit(ipv4))
    {
        Listeners = ipv6 is null ? [] :
        [
            .. backend.Ports.Where(port => Listens(port, IPAddress.IPv6Any, ipv6))
                .Select(port => new Ipv6Listener(ipv4, ipv6, port.Protocol, port.ContainerPort)),
        ],
    };

    /// <returns>Why connections cannot enter by the link; null if they can.</returns>
    private string? FindObstacle(IPAddress onLink, params IPAddress?[] egress)
    {
        foreach (IngressPort port in backend.Ports)
        {
            string name = $"{port.ContainerPorts}";
            if (PortsAt(port, egress).Except(PortsAt(port, IPAddress.Any, IPAddress.IPv6Any)).Any())
            {
                return $"its port {name} listens at single addresses, not at 0.0.0.0";
            }

            if (FindDrops(port, onLink).Request)
            {
                return $"its own firewall does not accept port {name} on {OverlayNames.IngressEnd}";
            }
        }

        return _end.FindOverride(onLink) is { } rules ? $"{rules} in the container come before MeshNet's" : null;
    }

    /// <summary>In a range, every port that listens at 0.0.0.0 must listen at one of the addresses too.</summary>
    private bool Listens(IngressPort port, params IPAddress?[] addresses) =>
        PortsAt(port, addresses) is { Count: > 0 } ports && ports.IsSupersetOf(PortsAt(port, IPAddress.Any));

    private HashSet<int> PortsAt(IngressPort port, params IPAddress?[] addresses) =>
        [.. SocketsOf(port).Where(socket => addresses.Contains(socket.Address)).Select(socket => socket.Port)];

    private IEnumerable<IPEndPoint> SocketsOf(IngressPort port) => _sockets[port.Protocol]
        .Where(socket => port.ContainerPorts.Contains(port.Protocol, (ushort)socket.Port))
        .Where(ListeningSockets.IsServer);

    private IEnumerable<IPAddress> OwnAddresses() => _addresses.Select(own => own.Address)
        .Where(address => !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal)
        .Where(address => !TransitPlan.Ipv6Addresses.Contains(address))
        .Take(IngressContainer.AddressesMax);

    /// <summary>On a routed network, a container has routes to wide prefixes instead of a default route.</summary>
    private IPAddress? FindIpv6Egress() => container.Netlink.Routes
        .ListTo(HostNetwork.Anywhere(AddressFamily.InterNetworkV6))
        .Where(route => route.Gateway is not null)
        .Select(SourceOn)
        .FirstOrDefault();

    /// <returns>The container's address on a route; null unless the route's gateway is this host.</returns>
    private IPAddress? SourceOn(Route route)
    {
        if (!host.Netlink.Addresses.List().Any(own => own.Address.Equals(route.Gateway)))
        {
            return null;
        }

        return _addresses.Where(own => own.LinkIndex == route.LinkIndex && !own.Address.IsIPv6LinkLocal)
            .Select(own => own.Address)
            .FirstOrDefault(address => address.AddressFamily == route.Gateway!.AddressFamily);
    }
}
