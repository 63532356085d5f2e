using MeshNet.Actors.Docker;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Ingress;

/// <summary>
/// Reconciles this host's ingress ports from the mesh view, member liveness and the local containers' addresses. Rules left by a previous daemon stay until all three are
/// known.
/// </summary>
public sealed class IngressActor : ReconcilerActor
{
    /// <summary>The resync interval: repairs drift, and binds a port that another program has freed.</summary>
    private static readonly TimeSpan ResyncInterval = TimeSpan.FromSeconds(5);

    private readonly IIngressKernel _kernel;
    private readonly IContainerProcesses _processes;
    private readonly IActorRef _membership;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly RepairLog _repairs;

    /// <summary>The addresses of local containers; null during a lookup.</summary>
    private readonly SortedDictionary<EndpointId, (string Container, IngressLocation? Place)> _locations = [];
    private ImmutableSortedSet<NodeId>? _unreachable;
    private readonly IngressServices _known = new();
    private ImmutableArray<IngressService> _services = [];
    private ImmutableArray<IngressRoute>? _routes;
    private IngressReport _report = IngressReport.Nothing;
    private ImmutableArray<PortRange>? _reported;

    /// <param name="mesh">Answers <see cref="GetMeshView"/> and <see cref="DescribeIngress"/>.</param>
    /// <param name="membership">Answers <see cref="GetMembershipView"/>.</param>
    public IngressActor(IIngressKernel kernel, IContainerProcesses processes, IActorRef mesh, IActorRef membership)
        : base(mesh, ResyncInterval)
    {
        _kernel = kernel;
        _processes = processes;
        _membership = membership;
        _repairs = new("the ingress rules", _log);
        Receive<MembershipView>(OnMembers);
        Receive<Found>(OnFound);
        Receive<GetIngressStatus>(_ => Sender.Tell(Status()));
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _reported = null);
    }

    protected override void PreStart()
    {
        base.PreStart();
        Context.System.EventStream.Subscribe<MembershipView>(Self);
        _membership.Tell(new GetMembershipView());
    }

    protected override void OnView(MeshView? former, MeshView view)
    {
        _known.Follow(view);
        // A host that has left the mesh forwards nothing.
        ImmutableArray<IngressService> services = view.Nodes.ContainsKey(view.Self) ? _known.All : [];
        bool hasChanged = former is null || former.IsSynced != view.IsSynced || services != _services
            || !ReferenceEquals(former.Nodes, view.Nodes) || !ReferenceEquals(former.Ingress, view.Ingress);
        _services = services;
        if (hasChanged)
        {
            Locate(again: false);
            Follow(skipDriftCheck: true);
        }
    }

    private void OnMembers(MembershipView members)
    {
        ImmutableSortedSet<NodeId> unreachable = [.. members.Members.Values.Where(member => member.Status != MemberStatus.Alive).Select(member => member.Id)];
        if (_unreachable?.SetEquals(unreachable) != true)
        {
            _unreachable = unreachable;
            Follow(skipDriftCheck: true);
        }
    }

    protected override void OnRound()
    {
        if (View is not null)
        {
            Locate(again: true);
            Follow(skipDriftCheck: false);
        }
    }

    /// <param name="again">Also refresh known ones: a container may have restarted with a new address under the same endpoint.</param>
    private void Locate(bool again)
    {
        IngressMember[] here = [.. _services.SelectMany(service => service.Members).Where(member => member.Host == View!.Self)];
        foreach (EndpointId gone in _locations.Keys.Except(here.Select(member => member.Endpoint.Id)).ToArray())
        {
            _locations.Remove(gone);
        }

        foreach (IngressMember member in here.DistinctBy(member => member.Endpoint.Id))
        {
            EndpointId endpoint = member.Endpoint.Id;
            string container = member.Container.Id;
            if (_locations.TryAdd(endpoint, (container, null)) || (again && _locations[endpoint].Place is not null))
            {
                Await(
                    _processes.FindAsync(container, CancellationToken.None),
                    process => new Found(endpoint, process, ""),
                    failure => new Found(endpoint, 0, failure.Message));
            }
        }
    }

    private void OnFound(Found found)
    {
        if (!_locations.TryGetValue(found.Endpoint, out (string Container, IngressLocation? Place) known))
        {
            return;
        }

        IngressLocation place = found.Process != 0 ? _kernel.Locate(found.Process)
            : new(null, $"has no process that can be found{(found.Reason.Length > 0 ? $": {found.Reason}" : "")}");
        if (place != known.Place)
        {
            _locations[found.Endpoint] = (known.Container, place);
            Follow(skipDriftCheck: true);
        }
    }

    private void Follow(bool skipDriftCheck)
    {
        bool isKnown = _routes is not null || _locations.Values.All(known => known.Place is not null);
        if (View is not { IsSynced: true } view || _unreachable is not { } unreachable || !isKnown)
        {
            return;
        }

        SortedDictionary<string, uint> places = new(StringComparer.Ordinal);
        foreach ((string container, IngressLocation? place) in _locations.Values.Where(known => known.Place?.Address is not null))
        {
            places[container] = place!.Address!.Value;
        }

        ImmutableArray<IngressRoute> routes = [.. _services.Select(service => IngressRoute.Of(service, view, unreachable, places))];
        bool wasInSync = _routes is { } last && last.SequenceEqual(routes) && _report.Faults.IsEmpty;
        if (wasInSync && (skipDriftCheck || routes.IsEmpty))
        {
            return;
        }

        _routes = routes;
        Take(skipDriftCheck ? _kernel.Apply(routes) : _kernel.Reconcile(routes), isResync: wasInSync);
    }

    private void Take(IngressReport report, bool isResync)
    {
        if (isResync && !report.Edits.IsEmpty)
        {
            _repairs.Add(report.Edits);
            Context.System.EventStream.Publish(new MeshEvent(
                EventKind.Repaired, "ingress", $"the ingress rules were changed outside meshnet; repaired: {_repairs.Last}"));
        }

        foreach (string message in report.Faults.Except(_report.Faults).Select(fault => $"{fault.Key} {fault.Message}"))
        {
            _log.Warning("ingress: {0}", message);
        }

        _report = report;
        if (_reported is not { } reported || !reported.SequenceEqual(report.Open))
        {
            // A host that never had ingress ports has nothing to report.
            if (_reported is not null || !report.Open.IsEmpty || View!.Ingress.ContainsKey(View.Self))
            {
                Mesh.Tell(new DescribeIngress(report.Open));
            }

            _reported = report.Open;
        }
    }

    private IngressStatus Status() => View is { } view && _routes is { } routes && routes.Length == _services.Length
        ? IngressStatus.Of(view, _services, routes, Errors(), _report, _repairs)
        : IngressStatus.Empty;

    private Dictionary<string, string> Errors() => _locations.Values
        .Where(known => known.Place is { Address: null })
        .DistinctBy(known => known.Container)
        .ToDictionary(known => known.Container, known => known.Place!.Error, StringComparer.Ordinal);

    private sealed record Found(EndpointId Endpoint, int Process, string Reason);
}
