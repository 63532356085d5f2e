using MeshNet.Actors.Docker;
using MeshNet.Actors.Firewall;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Transit;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Ingress;

/// <summary>
/// Reconciles this host's ingress ports from the mesh view, member liveness and the local containers' addresses. Rules left by a previous daemon stay until all three are
/// known. The stored view is enough, because a host that is alone never syncs.
/// </summary>
public sealed class IngressActor : Reconciler<IngressRoute[]>
{
    /// <summary>How many lookups of a container that does not listen yet follow each other quickly.</summary>
    private const int RechecksMax = 10;

    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Of resyncs, and of attempts to bind a port that another program has.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>How long refused connections stay a problem: longer than the usual interval of a scrape.</summary>
    private static readonly TimeSpan RefusalsLinger = TimeSpan.FromMinutes(2);

    private readonly IIngressKernel _kernel;
    private readonly IContainerProcesses _processes;
    private readonly IActorRef _mesh;
    private readonly IActorRef _membership;
    private readonly IActorRef? _transit;
    private readonly IngressLimits _limits;
    private readonly IngressServices _known = new();

    /// <summary>This host's containers that serve a port, by id.</summary>
    private readonly SortedDictionary<string, Backend> _backends = new(StringComparer.Ordinal);
    private ImmutableSortedSet<NodeId>? _unreachable;
    private MembershipView? _members;
    private ImmutableArray<IngressService> _services = [];
    private MeshView? _followed;
    private TransitState? _links;
    private bool _hasApplied;
    private IngressRecord? _announced;

    /// <summary>Read once in a resync, and only if some container accepts IPv6.</summary>
    private Ipv6Forwarding? _ipv6;

    /// <summary>Why IPv6 clients of an open port are proxied although its containers accept IPv6; null if there is no such port.</summary>
    private string? _whyProxied;
    private (long Count, int Limit) _refusals;

    /// <param name="mesh">Answers <see cref="GetMeshView"/> and <see cref="DescribeIngress"/>.</param>
    /// <param name="membership">Answers <see cref="GetMembershipView"/>.</param>
    /// <param name="transit">Answers <see cref="GetTransitState"/>; null on a host without transit links.</param>
    public IngressActor(
        IIngressKernel kernel,
        IContainerProcesses processes,
        IActorRef mesh,
        IActorRef membership,
        IngressLimits? limits = null,
        IActorRef? transit = null)
        : base(new("ingress", Interval) { Retry = new(Interval, Interval), FollowsFirewall = true }, mesh)
    {
        (_kernel, _processes, _mesh, _membership) = (kernel, processes, mesh, membership);
        _limits = limits ?? IngressLimits.None;
        _transit = transit;
        Receive<TransitState>(OnTransit);
        Receive<Recheck>(_ => OnRecheck());
        ReceiveNewest<MembershipView>(OnMembers);
        Receive<Found>(OnFound);
        Receive<GetIngressStatus>(_ => OnGetStatus());
        Receive<RefusalsEnded>(_ => _refusals = default);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _announced = null);
    }

    public static FeatureActor Feature(IIngressKernel kernel, IContainerProcesses processes, IngressLimits? limits = null) =>
        FeatureActor.Of("ingress", (_, parts) => new IngressActor(
            kernel,
            processes,
            parts.Mesh,
            parts.Membership,
            limits,
            parts.Features.GetValueOrDefault(typeof(TransitActor))));

    protected override string Title => "ingress ports";

    protected override bool IsReady => _followed is { } view
        && (view.IsSynced || view.Nodes.ContainsKey(view.Self) || _hasApplied)
        && _unreachable is not null
        && (_links is not null || _transit is null || _services.IsEmpty)
        && (_hasApplied || _backends.Values.All(known => known.Place is not null));

    private bool HasIpv6Transit => _links is { CarriesIpv6: true };

    protected override void PreStart()
    {
        base.PreStart();
        Context.System.EventStream.Subscribe<MembershipView>(Self);
        _membership.Tell(new GetMembershipView());
        Context.System.EventStream.Subscribe<TransitState>(Self);
        _transit?.Tell(new GetTransitState());
    }

    protected override IngressRoute[]? Desire()
    {
        SortedDictionary<string, uint> places = new(StringComparer.Ordinal);
        foreach ((string container, Backend known) in _backends)
        {
            if (known.Place?.Address is { } address)
            {
                places[container] = address;
            }
        }

        _whyProxied = null;
        Ipv6Listener[] listeners = [.. _backends.Values.SelectMany(known => known.Place?.Listeners ?? [])];
        return _services.IsEmpty ? null : [.. _services.Select(service => WithIpv6(RouteOf(service), listeners))];

        IngressRoute RouteOf(IngressService service) => IngressRoute.Of(service, View!, _unreachable!, places) with
        {
            Exclusion = ExclusionOf(service),
            Containers = [.. service.Members.Select(member => PlaceOf(member)?.Container).OfType<IngressContainer>()],
        };
    }

    protected override bool IsSame(IngressRoute[] applied, IngressRoute[] desired) => applied.SequenceEqual(desired);

    protected override KernelResult Apply(IngressRoute[] desired) => _kernel.Reconcile([.. desired]);

    protected override KernelResult? Change(IngressRoute[] applied, IngressRoute[] desired) => Faults.IsEmpty ? _kernel.Apply([.. desired]) : null;

    protected override KernelResult Remove() => _kernel.Reconcile([]);

    protected override void OnDue(Pass pass)
    {
        if (View is not { } view)
        {
            return;
        }

        if (pass == Pass.Periodic && _kernel.TakeRefusals() is { Count: > 0 } latest)
        {
            _refusals = (_refusals.Count + latest.Count, latest.Limit);
            Timers.StartSingleTimer(nameof(RefusalsEnded), new RefusalsEnded(), RefusalsLinger);
        }

        _known.Follow(view);
        _ipv6 = pass == Pass.Change ? _ipv6 : null;

        // A host that has left the mesh forwards nothing.
        ImmutableArray<IngressService> services = view.Nodes.ContainsKey(view.Self) ? _known.All : [];
        bool hasChanged = _followed?.IsSynced != view.IsSynced || services != _services
            || !HostPaths.AreSame(_followed, view) || !ReferenceEquals(_followed.Ingress, view.Ingress);
        (_followed, _services) = (view, services);
        if (hasChanged || pass != Pass.Change)
        {
            Locate(again: pass == Pass.Periodic);
            Follow(pass);
        }
    }

    protected override Problem? Explain(KernelFault fault) => fault.Problem ?? (_services.FirstOrDefault(service => service.Place == fault.Key) is { } service
        ? IngressProblems.PortUnavailable.Raise(service.Place, (port: service.Place, service: service.Name, reason: fault.Message))
        : null);

    protected override IEnumerable<Problem> Problems() => _services.SelectMany(ProblemsOf).Distinct().Concat(_refusals.Count == 0 ? [] :
        [IngressProblems.ConnectionLimit.Raise(
            "", (limit: _refusals.Limit.ToString(CultureInfo.InvariantCulture), count: _refusals.Count.ToString(CultureInfo.InvariantCulture)))])
        .Concat(_whyProxied is null ? [] : [IngressProblems.Ipv6Proxied.Raise("", _whyProxied)]);

    private IngressRoute WithIpv6(IngressRoute route, Ipv6Listener[] listeners)
    {
        IngressRoute extended = Ipv6Ingress.Extend(route, View!, listeners);
        if (extended.Ipv6Targets.IsEmpty)
        {
            return route;
        }

        _ipv6 ??= _kernel.ReadIpv6();
        string? obstacle = _ipv6.Obstacle ?? (HasIpv6Transit || extended.Ipv6Targets[0].IsHere ? null : "a path to another host has no room for IPv6 packets of 1280 bytes");
        _whyProxied ??= route.Exclusion is null && !_ipv6.Addresses.IsEmpty ? obstacle : null;
        return obstacle is null ? extended : route;
    }

    private IEnumerable<Problem> ProblemsOf(IngressService service)
    {
        foreach (IngressMember member in service.Members)
        {
            if (PlaceOf(member) is { Address: null } place)
            {
                yield return IngressProblems.ContainerUnreachable.Raise(member.Endpoint.Name, (port: service.Place, container: member.Endpoint.Name, reason: place.Error));
            }
            else if (PlaceOf(member)?.LinkObstacle is { } obstacle)
            {
                yield return IngressProblems.LinkUnused.Raise(member.Endpoint.Name, (member.Endpoint.Name, obstacle));
            }

            if (member.IsHealthy && PlaceOf(member)?.Address is not null
                && FindingOf(member) is { Verdict: not IngressVerdict.Unverified } finding)
            {
                yield return IngressProblems.Of(finding, member.Endpoint.Name);
            }
        }

        foreach (string name in service.Members.Any(member => member.Host == View!.Self) ? service.Hosts ?? [] : [])
        {
            if (!View!.Nodes.Values.Any(host => IngressService.IsNamed(host, name)))
            {
                yield return IngressProblems.UnknownHost.Raise($"{service.Place} {name}", (port: service.Place, service: service.Name, host: name));
            }
        }

        if (ExclusionOf(service) is null && IngressRoute.NetworkToExpose(service, View!) is { } network)
        {
            yield return IngressProblems.AcrossNat.Raise(service.Place, (port: service.Place, service: service.Name, network: network.Record.Name));
        }

        foreach (IngressMember loser in service.Losers.Where(loser => loser.Host == View!.Self))
        {
            string name = loser.Endpoint.Name;
            yield return loser.Port.Ports == service.Ports
                ? IngressProblems.PortConflict.Raise(name, (service.Place, name, service.Name))
                : IngressProblems.Overlap.Raise(name, (loser.Port.Place, name, service.Place, service.Name));
        }
    }

    private string? ExclusionOf(IngressService service) => View!.Nodes.GetValueOrDefault(View.Self) is { } self ? _limits.FindExclusion(service, self) : null;

    /// <summary>A suspect keeps its share: most suspicions are refuted, and under load each would have every host rewrite its rules twice.</summary>
    private void OnMembers(MembershipView members)
    {
        _members = members;
        ImmutableSortedSet<NodeId> unreachable =
            [.. members.Members.Values.Where(member => member.Status is MemberStatus.Dead or MemberStatus.Left).Select(member => member.Id)];
        if (_unreachable?.SetEquals(unreachable) != true)
        {
            _unreachable = unreachable;
            Follow(Pass.Change);
        }
    }

    private void OnTransit(TransitState links)
    {
        _links = links;
        Follow(Pass.Change);
    }

    /// <summary>A server may have begun to listen since the last lookup, so its sockets are read again.</summary>
    private void OnGetStatus()
    {
        foreach ((string container, Backend known) in _backends.Where(pair => pair.Value.IsStarting))
        {
            Attach(new(container, known.Process, ""), known);
        }

        Sender.Tell(new IngressStatus([.. Ports().Select(WithFindings)]));
    }

    private void OnRecheck()
    {
        foreach (string container in _backends.Where(pair => pair.Value.IsStarting).Select(pair => pair.Key))
        {
            Find(container);
        }
    }

    private IngressLocation? PlaceOf(IngressMember member) =>
        member.Host == View!.Self ? _backends.GetValueOrDefault(member.Container.Id)?.Place : null;

    /// <param name="again">Also refresh known ones: a container may have restarted under the same endpoint.</param>
    private void Locate(bool again)
    {
        ILookup<string, IngressMember> here = _services.SelectMany(service => service.Members)
            .Where(member => member.Host == View!.Self)
            .ToLookup(member => member.Container.Id);
        foreach (string gone in _backends.Keys.Where(container => !here.Contains(container)).ToArray())
        {
            _backends.Remove(gone);
        }

        foreach (IGrouping<string, IngressMember> members in here)
        {
            string container = members.Key;
            _backends.TryAdd(container, new());
            Backend known = _backends[container];
            bool hasChanged = !known.Members.SequenceEqual(members);
            known.Members = [.. members];
            if (hasChanged || (again && known.Place is not null))
            {
                Find(container);
            }
        }
    }

    private void Find(string container) => Await(
        _processes.FindAsync(container, CancellationToken.None),
        process => new Found(container, process, ""),
        failure => new Found(container, 0, failure.Message));

    private void OnFound(Found found)
    {
        if (!_backends.TryGetValue(found.Container, out Backend? known))
        {
            return;
        }

        known.Lookups = known.Process == found.Process ? known.Lookups + 1 : 1;
        known.Process = found.Process;
        Attach(found, known);
        if (known.IsStarting)
        {
            StartOnce(nameof(Recheck), new Recheck(), RecheckInterval);
            Follow(Pass.Change);
        }
    }

    private void Attach(Found found, Backend known)
    {
        ImmutableArray<IngressPort> ports = [.. known.Members.Select(member => member.Port)];
        IngressLocation place = found.Process != 0 ? _kernel.Attach(new(found.Container, found.Process, ports, MtuMax()))
            : new(null, $"has no process that can be found{(found.Reason.Length > 0 ? $": {found.Reason}" : "")}");
        known.Failures = place.Address is null ? known.Failures + 1 : 0;

        // While Docker connects or disconnects a network, a container has no default route for a moment.
        bool mayRecover = known is { Failures: 1, Place: { Address: not null, LinkObstacle: null } };
        if (!mayRecover && place != known.Place)
        {
            known.Place = place;
            Follow(Pass.Change);
        }
    }

    /// <summary>Linux does not fragment VXLAN over IPv6, so there a container's replies must fit every path.</summary>
    private int MtuMax() => (TransitPlan.Of(View!, hasIngress: true)?.Peers ?? [])
        .Where(peer => peer.Vtep.AddressFamily == TransitAddresses.V6.Family)
        .Select(peer => peer.Mtu)
        .Append(int.MaxValue)
        .Min();

    /// <summary>Reconciles, and tells the other hosts which ports are open here.</summary>
    private void Follow(Pass pass)
    {
        if (!IsReady)
        {
            return;
        }

        Reconcile(pass);
        _hasApplied = true;
        IngressPortStatus[] ports = [.. Ports()];
        ImmutableArray<PortRange> open = [.. ports.Where(port => port.IsOpen).Select(port => port.Route.Ports)];
        Context.System.EventStream.Publish(new ProxiedPorts(open));
        IngressRecord record = Describe(ports, open);

        // A host that never had ingress ports has nothing to announce.
        bool isNeeded = _announced is not null
            || record != new IngressRecord([])
            || View!.Ingress.ContainsKey(View.Self);
        if (record != _announced && isNeeded)
        {
            _mesh.Tell(new DescribeIngress(record));
        }

        _announced = record;
    }

    private IngressRecord Describe(IngressPortStatus[] ports, ImmutableArray<PortRange> open)
    {
        IPAddress? advertised = View!.Nodes.GetValueOrDefault(View.Self)?.Vtep;
        bool isAtAdvertised = _limits.Addresses.IsEmpty || _limits.Addresses.Any(address => address.Equals(advertised));
        bool takesIpv6 = HasIpv6Transit && !Faults.Any(fault => fault.Key == IIngressKernel.Ipv6Rules);
        ImmutableArray<PortRange> ipv6 =
        [
            .. ports.Where(port => takesIpv6 && port.Route.Ipv6Targets.Any(target => target.IsHere))
                .Select(port => port.Route.Ports),
        ];

        // Few servers listen at their container's first lookup, and other hosts need not hear of that.
        IEnumerable<IngressFinding> findings = _backends.Values.Where(known => known.Lookups > 1)
            .SelectMany(known => known.Members.Select(FindingOf))
            .OfType<IngressFinding>();
        return new(isAtAdvertised ? open : [])
        {
            Ipv6Ports = ipv6,
            Ipv6Addresses = ipv6.IsEmpty ? [] : [.. _ipv6!.Addresses.Take(IngressRecord.AddressesMax)],
            Findings = [.. findings.Take(IngressRecord.FindingsMax)],
        };
    }

    private IEnumerable<IngressPortStatus> Ports() =>
        from service in _services
        join route in Applied ?? [] on service.Ports equals route.Ports
        select new IngressPortStatus(service, route, ErrorOf(service.Place));

    /// <summary>Adds what is known about the containers that this host's connections may go to.</summary>
    private IngressPortStatus WithFindings(IngressPortStatus port)
    {
        bool isHere = port.Route.Targets.Any(target => target.IsHere);
        IEnumerable<IngressMember> candidates = port.Service.Members
            .Where(member => isHere ? PlaceOf(member)?.Address is not null : member.Host != View!.Self);
        IngressMember[] used =
        [
            .. candidates.GroupBy(member => (member.Endpoint.IsOnDeadHost, !member.IsHealthy, IsSilent(member)))
                .OrderBy(group => group.Key)
                .Take(1)
                .SelectMany(best => best),
        ];
        return port with
        {
            AreHostsSilent = !isHere && used.All(IsSilent),
            RulesError = Faults.FirstOrDefault(IsOfIpv4Rules)?.Message,
            Findings =
                [.. from member in used let found = FindingOf(member) where found is not null select (member, found)],
        };

        static bool IsOfIpv4Rules(KernelFault fault) =>
            fault is { Object: KernelObject.Rules, Key: not IIngressKernel.Ipv6Rules };

        // A suspect host still gets connections, but nothing shows that they work.
        bool IsSilent(IngressMember member) => member.Endpoint.IsOnDeadHost
            || _members?.Members.GetValueOrDefault(member.Host) is { Status: not MemberStatus.Alive };
    }

    private IngressFinding? FindingOf(IngressMember member)
    {
        if (PlaceOf(member) is { Address: null } lost)
        {
            return new(member.Port.Ports, member.Container.Id, IngressVerdict.Broken, lost.Error);
        }

        ImmutableArray<IngressFinding>? known = member.Host == View!.Self
            ? PlaceOf(member)?.Findings
            : View.Ingress.GetValueOrDefault(member.Host)?.Findings;
        return known?.FirstOrDefault(one => one.Ports == member.Port.Ports && one.ContainerId == member.Container.Id);
    }

    private string ErrorOf(string place) => string.Join("; ", Faults.Where(fault => fault.Key == place).Select(fault => fault.Message));

    private sealed record Recheck;

    private sealed record RefusalsEnded;

    private sealed record Found(string Container, int Process, string Reason);

    private sealed class Backend
    {
        /// <summary>One member for each port that the container serves.</summary>
        public IngressMember[] Members { get; set; } = [];

        /// <summary>Null during the first lookup.</summary>
        public IngressLocation? Place { get; set; }

        /// <summary>How many lookups in a row have failed.</summary>
        public int Failures { get; set; }

        public int Process { get; set; }

        /// <summary>How many lookups have found <see cref="Process"/>.</summary>
        public int Lookups { get; set; }

        /// <summary>The container is new, and does not serve all of its ports yet.</summary>
        public bool IsStarting => Lookups <= RechecksMax && Place is { Findings.IsEmpty: false };
    }
}
