using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Ingress;

/// <summary>Where a host sends new connections to a service's port.</summary>
/// <param name="Targets">For the port on this host itself. Empty if no backend that asks for it is reachable.</param>
public sealed record IngressRoute(string Protocol, ushort Port, ValueArray<IngressTarget> Targets)
{
    /// <summary>How many ports follow <see cref="Port"/> in a range; 0 for a single port.</summary>
    public ushort Further { get; init; }

    public PortRange Ports => new(Protocol, Port, (ushort)(Port + Further));

    /// <summary>The ports of a range that other programs on this host have, and keep.</summary>
    public ValueArray<ushort> Taken { get; init; } = [];

    /// <summary>The lowest port at which this host's proxy listens; 0 until it is bound.</summary>
    public ushort ProxyPort { get; init; }

    /// <summary>Why this host does not open the port, and only takes the connections that other hosts forward; null if it opens it.</summary>
    public string? Exclusion { get; init; }

    /// <summary>Those of the targets that the kernel forwards IPv6 clients to, by their IPv6 addresses. Without any, the daemon proxies IPv6.</summary>
    public ValueArray<IngressTarget> Ipv6Targets { get; init; } = [];

    /// <summary>IPv6 clients that are proxied nevertheless, because the replies to them would not return through this host.</summary>
    public ValueArray<IPNetwork> ProxiedClients { get; init; } = [];

    /// <summary>This host's containers of the service, also those that only finish their open connections.</summary>
    public ValueArray<IngressContainer> Containers { get; init; } = [];

    /// <summary>For the connections that other hosts and edges forward.</summary>
    public ValueArray<IngressEntry> Entries { get; init; } = [];

    /// <summary>The rules of the service's containers on all hosts that accept only some clients.</summary>
    public ValueArray<GuardedPort> Guarded { get; init; } = [];

    /// <summary>It is TCP, and the service has another container for a connection that one refuses.</summary>
    public bool MayRetry { get; init; }

    public IEnumerable<IngressTarget> AllTargets => Targets.Union(Entries.SelectMany(entry => entry.Targets));

    public IEnumerable<IngressTarget> AllIpv6Targets =>
        Ipv6Targets.Union(Entries.SelectMany(entry => entry.Ipv6Targets));

    /// <param name="silent">Hosts that membership calls dead, or that have left.</param>
    /// <param name="places">The addresses at which this host reaches its own containers, by id.</param>
    public static IngressRoute Of(
        IngressService service, MeshView view, IReadOnlySet<NodeId> silent, IReadOnlyDictionary<string, uint> places)
    {
        NodeRecord? self = view.Nodes.GetValueOrDefault(view.Self);
        ValueArray<IngressTarget> targets = Among(service.Members.Where(member => member.AsksFor(self)));
        return new(service.Protocol, service.Port, targets)
        {
            Further = service.Members[0].Port.Further,
            MayRetry = service.Protocol == "tcp" && service.Members.Length > 1,
            Entries = service.Members.All(member => member is { IsEverywhere: true, ClosedOn.IsEmpty: true })
                ? [new(Peer: null, IsOfEdge: false, targets)]
                : [.. IngressEntry.AllOf(service, view, Among)],
        };

        ValueArray<IngressTarget> Among(IEnumerable<IngressMember> asking) =>
            Choose(service, IngressService.Eligible([.. asking], view), view, silent, places);
    }

    /// <summary>
    /// Prefers local containers, which saves a hop, and then those of hosts on the same private network.
    /// Unhealthy containers and those on unresponsive or, worst, dead hosts are used only if
    /// there are no others; a host whose daemon is down may still serve (I2, I3). Other hosts are reached by a transit link.
    /// A host without one is reached at its own port.
    /// </summary>
    private static ValueArray<IngressTarget> Choose(
        IngressService service,
        IngressMember[] asking,
        MeshView view,
        IReadOnlySet<NodeId> silent,
        IReadOnlyDictionary<string, uint> places)
    {
        HostPaths paths = new(view);
        IngressMember[] usable =
        [
            .. asking
                .Where(member => member.Host == view.Self ? places.ContainsKey(member.Container.Id) : IsLinked(member.Host) || MayUsePortOf(member.Host))
                .GroupBy(member => (
                    NamedEndpoints.RankOf(member.Endpoint),
                    IsSilent: silent.Contains(member.Host),
                    IsFar: member.Host != view.Self && !paths.IsNear(view.Self, member.Host)))
                .MinBy(group => group.Key) ?? Enumerable.Empty<IngressMember>(),
        ];
        IngressTarget[] here =
        [
            .. usable.Where(member => member.Host == view.Self)
                .Select(member => new IngressTarget(Ipv4.ToAddress(places[member.Container.Id]), member.Port.ContainerPort, 1, IsHere: true)),
        ];
        IEnumerable<IngressTarget> targets = here.Length > 0 ? here
            : usable.GroupBy(member => member.Host).Select(host => OnHost(host.Key, host.Count()));
        return [.. targets];

        // At its own port, a host cannot tell this host's clients from its own.
        bool MayUsePortOf(NodeId host) => IsOpen(service, host, view, paths)
            && (asking.Length == service.Members.Length
                || !service.Members.Except(asking).Any(other => other.AsksFor(view.Nodes[host])));

        bool IsLinked(NodeId host) => TransitPlan.VtepOf(host, view, paths) is not null;

        IngressTarget OnHost(NodeId host, int members)
        {
            IPAddress underlay = (paths.IsDirect(view.Self, host) ? paths.LinkBetween(view.Self, host)?.Remote.Address : null) ?? view.Nodes[host].Vtep;
            return IsLinked(host)
                ? new(paths.AddressesOf(host).Source, service.Port, members, IsHere: false) { Transit = new(view.Nodes[view.Self].Vtep, underlay) }
                : new(underlay, service.Port, members, IsHere: false);
        }
    }

    /// <summary>The targets of one port of a range.</summary>
    public ImmutableArray<IngressTarget> TargetsOf(ushort port) => port == Port
        ? Targets
        : [.. Targets.Select(target => target with { Port = (ushort)(target.Port + port - Port) })];

    private static bool IsOpen(IngressService service, NodeId host, MeshView view, HostPaths paths) =>
        view.Nodes.ContainsKey(host) && paths.IsPlain(view.Self, host)
        && view.Ingress.TryGetValue(host, out IngressRecord? ports)
        && ports.Open.Any(port => port.Contains(service.Ports));
}

/// <summary>A local container, or another host that has backends.</summary>
/// <param name="Members">The number of containers behind it, which is its load-balancing weight.</param>
public readonly record struct IngressTarget(IPAddress Address, ushort Port, int Members, bool IsHere)
{
    /// <summary>Only the daemon's proxy connects to it.</summary>
    public bool IsProxied { get; init; }

    /// <summary>For one client of the proxy: its containers accept only some clients, and this is one.</summary>
    public bool AdmitsClient { get; init; }

    /// <summary>Null unless <see cref="Address"/> is that of a host on a transit link.</summary>
    public TransitHop? Transit { get; init; }
}

/// <summary>The underlay addresses of the two ends of a hop over a transit link.</summary>
public sealed record TransitHop(IPAddress From, IPAddress To);
