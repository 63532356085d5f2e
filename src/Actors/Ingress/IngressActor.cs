using MeshNet.Actors.Firewall;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Transit;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Ingress;

/// <summary>
/// Reconciles this host's ingress ports from the mesh view, member liveness and the local containers' addresses. Rules left by a previous daemon stay until all three are
/// known. The stored view is enough, because a host that is alone never syncs.
/// </summary>
public sealed class IngressActor : Reconciler<IngressRoute[]>
{
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Of resyncs, and of attempts to bind a port that another program has.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>How long refused connections stay a problem: longer than the usual interval of a scrape.</summary>
    private static readonly TimeSpan RefusalsLinger = TimeSpan.FromMinutes(2);

    private readonly IIngressKernel _kernel;
    private readonly IActorRef _mesh;
    private readonly IActorRef _membership;
    private readonly IActorRef? _transit;
    private readonly IngressLimits _limits;
    private readonly IngressServices _known = new();
    private readonly LocalBackends _backends;
    private ImmutableSortedSet<NodeId>? _unreachable;
    private MembershipView? _members;
    private ImmutableArray<IngressService> _services = [];
    private MeshView? _followed;
    private TransitState? _links;
    private IDisposable? _forwarding;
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
        IActorRef mesh,
        IActorRef membership,
        IngressLimits? limits = null,
        IActorRef? transit = null)
        : base(new("ingress", Interval) { Retry = new(Interval, Interval), FollowsFirewall = true }, mesh)
    {
        _kernel = kernel;
        _mesh = mesh;
        _membership = membership;
        _limits = limits ?? IngressLimits.None;
        _transit = transit;
        _backends = new(kernel);
        Receive<TransitState>(OnTransit);
        Receive<Recheck>(_ => Find(_backends.Starting));
        ReceiveNewest<MembershipView>(OnMembers);
        Receive<LocalContainers>(containers => Find(_backends.Follow(containers)));
        Receive<Lookup>(lookup => lookup.Containers.ForEach(container => OnLookup(container, lookup.IsPeriodic)));
        Receive<GetIngressStatus>(_ => OnGetStatus());
        Receive<RefusalsEnded>(_ => _refusals = default);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _announced = null);
    }

    public static FeatureActor Feature(IIngressKernel kernel, IngressLimits? limits = null) =>
        FeatureActor.Of("ingress", (_, parts) => new IngressActor(
            kernel,
            parts.Mesh,
            parts.Membership,
            limits,
            parts.Features.GetValueOrDefault(typeof(TransitActor))));

    protected override string Title => "ingress ports";

    protected override bool IsReady => _followed is { } view
        && (view.IsSynced || view.Nodes.ContainsKey(view.Self) || _hasApplied)
        && _unreachable is not null
        && (_links is not null || _transit is null || _services.IsEmpty)
        && (_hasApplied || _backends.AreLocated);

    private bool HasIpv6Transit => _links is { CarriesIpv6: true };

    private IngressDiagnosis Diagnosis => new(View!, _backends, Faults);

    protected override void PreStart()
    {
        base.PreStart();
        Context.System.EventStream.Subscribe<MembershipView>(Self);
        _membership.Tell(new GetMembershipView());
        Context.System.EventStream.Subscribe<TransitState>(Self);
        _transit?.Tell(new GetTransitState());
        Context.SubscribeToContainers();
    }

    protected override IngressRoute[]? Desire()
    {
        SortedDictionary<string, uint> places = _backends.Addresses();
        _whyProxied = null;
        Ipv6Listener[] listeners = [.. _backends.Listeners];
        return _services.IsEmpty ? null : [.. _services.Select(service => WithIpv6(RouteOf(service), listeners))];

        IngressRoute RouteOf(IngressService service) => IngressRoute.Of(service, View!, _unreachable!, places) with
        {
            Exclusion = ExclusionOf(service),
            Containers = [.. _backends.ContainersOf(service)],
            Guarded = [.. GuardedPortsOf(service).Distinct()],
        };
    }

    protected override bool IsSame(IngressRoute[] applied, IngressRoute[] desired) => applied.SequenceEqual(desired);

    /// <summary>Until Docker turns IP forwarding on, visitors are proxied and lose their addresses.</summary>
    protected override KernelResult Apply(IngressRoute[] desired)
    {
        IActorRef self = Self;
        KernelResult result = new();
        result.Try(KernelObject.Setting, Title, () =>
            _forwarding ??= _kernel.WatchForwarding(() => self.Tell(new KernelChanged(), ActorRefs.NoSender)));
        return result.Add(_kernel.Reconcile([.. desired]));
    }

    protected override void PostStop()
    {
        _forwarding?.Dispose();
        base.PostStop();
    }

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
        bool hasChanged = _followed?.IsSynced != view.IsSynced || services != _services || _followed.Edges != view.Edges
            || !HostPaths.AreSame(_followed, view) || !ReferenceEquals(_followed.Ingress, view.Ingress)
            || (!services.IsEmpty && NetworkView.HaveServicesChanged(_followed, view));
        (_followed, _services) = (view, services);
        if (hasChanged || pass != Pass.Change)
        {
            bool isPeriodic = pass == Pass.Periodic;
            Find(_backends.Follow(view.Self, services, refreshesAll: isPeriodic), isPeriodic);
            Follow(pass);
        }
    }

    protected override Problem? Explain(KernelFault fault) => fault.Problem ?? (_services.FirstOrDefault(service => service.Place == fault.Key) is { } service
        ? IngressProblems.PortUnavailable.Raise(service.Place, (port: service.Place, service: service.Name, reason: fault.Message))
        : null);

    protected override IEnumerable<Problem> Problems() => _services
        .SelectMany(Diagnosis.ProblemsOf)
        .Distinct()
        .Concat(_refusals.Count == 0 ? [] : [IngressProblems.ConnectionLimit.Raise(
            "", (limit: _refusals.Limit.ToString(CultureInfo.InvariantCulture), count: _refusals.Count.ToString(CultureInfo.InvariantCulture)))])
        .Concat(_whyProxied is null ? [] : [IngressProblems.Ipv6Proxied.Raise("", _whyProxied)]);

    private static IEnumerable<GuardedPort> GuardedPortsOf(IngressService service) =>
        from member in service.Members
        let outside = OutsideRules.Of(member.Endpoint.Record.Allow)
        where outside is not null
        select new GuardedPort(outside.Rules, member.Port.ContainerPort);

    private IngressRoute WithIpv6(IngressRoute route, Ipv6Listener[] listeners)
    {
        IngressRoute extended = Ipv6Ingress.Extend(route, View!, listeners);
        if (!extended.AllIpv6Targets.Any())
        {
            return route;
        }

        _ipv6 ??= _kernel.ReadIpv6();
        string? obstacle = _ipv6.Obstacle;
        if (!HasIpv6Transit && extended.Ipv6Targets.Any(target => !target.IsHere))
        {
            obstacle ??= "a path to another host has no room for IPv6 packets of 1280 bytes";
        }

        _whyProxied ??= route.Exclusion is null && !_ipv6.Addresses.IsEmpty ? obstacle : null;
        return obstacle is null ? extended : route;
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

    /// <summary>With another network, Docker may move a container's default route to another interface.</summary>
    private void OnTransit(TransitState links)
    {
        _links = links;
        Follow(Pass.Change);
    }

    /// <summary>A server may have begun to listen since the last lookup, so its sockets are read again.</summary>
    private void OnGetStatus()
    {
        foreach (string container in _backends.Starting)
        {
            Attach(container, isPeriodic: false);
        }

        IngressPortStatus[] ports = [.. Ports().Select(port => Diagnosis.WithFindings(port, _members))];
        string? earlier = ports.Any(port => port.IsOpen) ? _kernel.FindEarlierRules() : null;
        Sender.Tell(new IngressStatus([.. ports.Select(port => port with { Doubt = port.IsOpen ? earlier : null })]));
    }

    /// <summary>A lookup may reconcile, which must not happen within a pass.</summary>
    private void Find(List<string> containers, bool isPeriodic = false)
    {
        if (containers.Count > 0)
        {
            Self.Tell(new Lookup(containers, isPeriodic));
        }
    }

    private void OnLookup(string container, bool isPeriodic)
    {
        if (!_backends.TryBeginLookup(container))
        {
            return;
        }

        Attach(container, isPeriodic);
        if (_backends.IsStarting(container))
        {
            StartOnce(nameof(Recheck), new Recheck(), RecheckInterval);
            Follow(Pass.Change);
        }
    }

    private void Attach(string container, bool isPeriodic)
    {
        if (_backends.Attach(container, View!, isPeriodic))
        {
            Follow(Pass.Change);
        }
    }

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
            .. ports.Where(port => takesIpv6 && Ipv6Ingress.IsServedHere(port.Route))
                .Select(port => port.Route.Ports),
        ];

        IEnumerable<IngressFinding> findings = _backends.Rechecked.Select(Diagnosis.ReportOn).OfType<IngressFinding>();

        // A host without a transit link would hide its clients' addresses behind its own.
        IEnumerable<PortRange> guarded = ports.Where(one => !one.Route.Guarded.IsEmpty).Select(one => one.Route.Ports);
        return new(isAtAdvertised ? [.. open.Except(guarded)] : [])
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

    private string ErrorOf(string place) => string.Join("; ", Faults.Where(fault => fault.Key == place).Select(fault => fault.Message));

    private sealed record Recheck;

    private sealed record RefusalsEnded;

    /// <summary>One message for many containers, because the problems of all ports are derived after each.</summary>
    private sealed record Lookup(List<string> Containers, bool IsPeriodic);
}
