using MeshNet.Actors.Ingress;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Ingress;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Ports;

namespace MeshNet.Features.Ports;

/// <summary>
/// The one owner of the ports that MeshNet serves on this host. The gateway bridge and ingress each reserve their ports
/// here, and have the stale flows deleted once their rules stand. Their actors call from different threads.
/// </summary>
public sealed class HostPorts : IDisposable
{
    /// <limit of="Containers" beyond="further ones are not reserved, and serve only the network's address families">
    /// Ports that MeshNet publishes for a container
    /// </limit>
    private const int PublishedMax = 64;

    private readonly Lock _lock = new();
    private readonly GatewayHost _host;
    private readonly PortSockets _sockets;
    private readonly PortFlows _flows;
    private PortTable _table;

    /// <summary>Starts from the ports that the previous daemon published, so that ingress cannot take one.</summary>
    public HostPorts(GatewayHost host)
    {
        ImmutableArray<GatewayLease> leases = new LeaseDirectory(host.Directory).Read().Leases;
        _table = PortTable.Empty.WithPublished(
            new(default, leases.ToImmutableSortedDictionary(lease => lease.Endpoint, lease => lease)));
        _host = host;
        _sockets = new(host.Namespace, Clients);
        _flows = new(host, _table);
    }

    public ClientCheck Clients { get; } = new();

    /// <summary>The addresses at which ingress ports open; none for all.</summary>
    public ImmutableArray<IPAddress> IngressAddresses { get; init; } = [];

    /// <summary>Ingress ranges leave out these ports, which MeshNet binds only once it needs them.</summary>
    public ImmutableArray<int> OwnUdpPorts { get; init; } = [];

    /// <summary>Why a port that no other lease has cannot be published.</summary>
    /// <returns>Null if it can; otherwise the rest of a sentence that starts with the port.</returns>
    public string? FindRefusal(PublishedPort port)
    {
        lock (_lock)
        {
            return _sockets.UseOf(port) switch
            {
                PortUse.Ingress => "is in use on this host, as an ingress port: see 'meshnet ingress ls'",
                PortUse.Published => null,
                _ => _sockets.TestBind(port),
            };
        }
    }

    /// <summary>Reserves exactly the ports that the plan publishes.</summary>
    public void Reserve(GatewayPlan plan, KernelResult result)
    {
        lock (_lock)
        {
            _table = _table.WithPublished(plan);
            (PortSocket Socket, IngressRoute Route)[] wanted = [.. plan.Leases.Values.SelectMany(SocketsOf)];
            HashSet<PortSocket> kept = [.. wanted.Select(one => one.Socket)];
            _sockets.Close(one => one.Use == PortUse.Published ? !kept.Contains(one) : PublisherOf(one) is not null);
            foreach ((PortSocket socket, IngressRoute route) in wanted)
            {
                if (_sockets.Bind(socket, route) is { } error)
                {
                    result.Failed(KernelObject.Port, $"{route.Ports}", $"published port {route.Ports} {error}");
                }
            }
        }
    }

    /// <summary>Reserves the ingress ports that are free, and releases those that no service uses any more.</summary>
    /// <returns>All routes, because other hosts forward to this one whether or not a port is open here.</returns>
    public ImmutableArray<IngressRoute> Reserve(ImmutableArray<IngressRoute> routes, KernelResult result)
    {
        lock (_lock)
        {
            HashSet<PortRange> kept = [.. routes.Where(route => route.Exclusion is null).Select(route => route.Ports)];
            _sockets.Close(one => one.Use == PortUse.Ingress && !kept.Contains(one.Range));
            ImmutableArray<IngressRoute> reserved =
                [.. routes.Select(route => route.Exclusion is null ? Reserve(route, result) : route)];
            _table = _table.WithIngress(reserved, IngressAddresses);
            return reserved;
        }
    }

    /// <inheritdoc cref="PortFlows.Follow(PortTable)"/>
    public void DeleteStaleFlows(GatewayPlan plan)
    {
        lock (_lock)
        {
            _flows.Follow(plan);
        }
    }

    /// <inheritdoc cref="PortFlows.Follow(PortTable)"/>
    public void DeleteStaleFlows(ImmutableArray<IngressRoute> routes, bool wereRulesRepaired)
    {
        lock (_lock)
        {
            _flows.DeleteProxyReplies(_sockets.IngressPorts(range => range.Protocol == "udp"));
            _flows.Follow(_flows.Table.WithIngress(routes, IngressAddresses));
            _flows.DeleteHiddenCalls(routes);
            if (wereRulesRepaired)
            {
                _flows.RecheckIngress();
            }
        }
    }

    /// <summary>Releases the ports. The nftables and iptables rules stay (I3).</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _sockets.Close(_ => true);
        }
    }

    /// <summary>As with docker-proxy, a <c>-p</c> also takes IPv6 clients for a container without IPv6.</summary>
    private static IEnumerable<(PortSocket, IngressRoute)> SocketsOf(GatewayLease lease) =>
        from port in lease.Ports.Where(one => one.Protocol != "sctp").Take(PublishedMax)
        let takesIpv6 = lease.Kind is EndpointLease or LabelLease { Nat.Ipv6Address: not null }
        let address = port.HostAddress ?? (takesIpv6 ? null : IPAddress.Any)
        let target = new IngressTarget(Ipv4.ToAddress(lease.Address), port.ContainerPort, Members: 1, IsHere: true)
        select (
            new PortSocket(PortUse.Published, port.OnHost, address, port.HostPort),
            new IngressRoute(port.Protocol, port.HostPort, [target]));

    private string? PublisherOf(PortSocket socket) =>
        _table.OwnerOf(socket.Range.Protocol, socket.Address, socket.Port) is { Use: PortUse.Published } owner
            ? EndpointRecord.ShortId(owner.ContainerId)
            : null;

    /// <summary>A large range has one socket, which keeps its port as long as it can.</summary>
    private IngressRoute Reserve(IngressRoute route, KernelResult result)
    {
        bool isLarge = RangeRules.IsLarge(route);
        HashSet<ushort> former = _sockets.IngressPorts(range => range == route.Ports);
        SortedSet<ushort> taken = isLarge ? [.. FindUsed(route.Ports).Except(former)] : [];
        if (route is { Protocol: "udp", Further: > 0 })
        {
            taken.UnionWith(OwnUdpPorts.Select(port => (ushort)port).Where(port => route.Ports.Contains("udp", port)));
        }

        string error = PortSockets.InUse;
        ushort[] candidates = [.. former.Union(route.Ports.Each()).Except(taken).Take(RangeRules.ReservedMax)];
        List<ushort> held = [];
        foreach (ushort port in candidates.TakeWhile(_ => !isLarge || held.Count == 0))
        {
            if (Bind(route, port) is { } refusal)
            {
                error = refusal;
                taken.Add(port);
            }
            else
            {
                held.Add(port);
            }
        }

        string place = route.Ports.ToString();
        if (held.Count == 0)
        {
            result.Failed(KernelObject.Port, place, error);
            return route with { Exclusion = "it is in use" };
        }

        if (taken.Count > 0)
        {
            string ports = Printable.List([.. taken.Select(port => $"{port}")]);
            result.Faults.Add(new(KernelObject.Port, place, $"is open except for {ports}, which this host already uses")
            {
                Problem = IngressProblems.RangeIncomplete.Raise(place, (place, ports)),
            });
        }

        return route with { Taken = [.. taken], ProxyPort = held.Min() };
    }

    private IEnumerable<ushort> FindUsed(PortRange range)
    {
        IEnumerable<ushort> published = _table.Claims
            .Where(claim => claim.Use == PortUse.Published && claim.Ports.Overlaps(range) && IsShared(claim.Address))
            .Select(claim => claim.Ports.First);
        return ListeningSockets.Of(_host.Namespace, range.Protocol)
            .Where(socket => ListeningSockets.IsWildcard(socket) || IsShared(socket.Address))
            .Select(socket => (ushort)socket.Port)
            .Where(port => range.Contains(range.Protocol, port))
            .Concat(published);

        bool IsShared(IPAddress? other) => IngressAddresses.DefaultIfEmpty().Any(own => PortClaim.Overlap(own, other));
    }

    /// <summary>Binds an ingress port at all of its addresses, or at none.</summary>
    /// <returns>Null if the port is now bound; otherwise the rest of a sentence that starts with the port.</returns>
    private string? Bind(IngressRoute route, ushort port)
    {
        PortSocket[] sockets =
            [.. IngressAddresses.DefaultIfEmpty().Select(at => new PortSocket(PortUse.Ingress, route.Ports, at, port))];
        foreach (PortSocket socket in sockets)
        {
            string? refusal = PublisherOf(socket) is { } container
                ? $"is published by container {container}: publish that one on another port"
                : _sockets.Bind(socket, route);
            if (refusal is not null)
            {
                _sockets.Close(sockets.Contains);
                return refusal;
            }
        }

        return null;
    }
}
