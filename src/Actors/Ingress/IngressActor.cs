using MeshNet.Actors.Docker;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Ingress;

/// <summary>
/// Keeps the ports of this host that lead to services: a function of the mesh's view, of who answers, and of where the containers here are.
/// What an earlier life of the daemon left stays until all of that is known.
/// </summary>
public sealed class IngressActor : KeeperActor
{
    /// <summary>By then drift is repaired, and a port that another program had is taken once it is free.</summary>
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(5);

    private readonly IIngressKernel _kernel;
    private readonly IContainerProcesses _processes;
    private readonly IActorRef _membership;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly RepairLog _repairs;

    /// <summary>Where containers of this host are; null while one is looked for.</summary>
    private readonly SortedDictionary<EndpointId, (string Container, IngressPlace? Place)> _concurrencyLimit = [];
    private ImmutableSortedSet<NodeId>? _silent;
    private readonly IngressServices _known = new();
    private ImmutableArray<IngressService> _services = [];
    private ImmutableArray<IngressRoute>? _routes;
    private IngressReport _report = IngressReport.Nothing;
    private ImmutableArray<PortRange>? _told;

    /// <param name="mesh">Answers <see cref="GetMeshView"/> and <see cref="DescribeIngress"/>.</param>
    /// <param name="membership">Answers <see cref="GetMembershipView"/>.</param>
    public IngressActor(IIngressKernel kernel, IContainerProcesses processes, IActorRef mesh, IActorRef membership)
        : base(mesh, Round)
    {
        _kernel = kernel;
        _processes = processes;
        _membership = membership;
        _repairs = new("the ports of services", _log);
        Receive<MembershipView>(OnMembers);
        Receive<Found>(OnFound);
        Receive<GetIngressStatus>(_ => Sender.Tell(Status()));
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _told = null);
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
        // A host that has left leads nowhere any more.
        ImmutableArray<IngressService> services = view.Nodes.ContainsKey(view.Self) ? _known.All : [];
        bool isNews = former is null || former.IsSynced != view.IsSynced || services != _services
            || !ReferenceEquals(former.Nodes, view.Nodes) || !ReferenceEquals(former.Ingress, view.Ingress);
        _services = services;
        if (isNews)
        {
            Locate(again: false);
            Follow(isTrusting: true);
        }
    }

    private void OnMembers(MembershipView members)
    {
        ImmutableSortedSet<NodeId> silent = [.. members.Members.Values.Where(member => member.Status != MemberStatus.Alive).Select(member => member.Id)];
        if (_silent?.SetEquals(silent) != true)
        {
            _silent = silent;
            Follow(isTrusting: true);
        }
    }

    protected override void OnRound()
    {
        if (View is not null)
        {
            Locate(again: true);
            Follow(isTrusting: false);
        }
    }

    /// <param name="again">Also those that have been found: a container may have come back at another address under its old endpoint.</param>
    private void Locate(bool again)
    {
        IngressMember[] here = [.. _services.SelectMany(service => service.Members).Where(member => member.Host == View!.Self)];
        foreach (EndpointId gone in _concurrencyLimit.Keys.Except(here.Select(member => member.Endpoint.Id)).ToArray())
        {
            _concurrencyLimit.Remove(gone);
        }

        foreach (IngressMember member in here.DistinctBy(member => member.Endpoint.Id))
        {
            EndpointId endpoint = member.Endpoint.Id;
            string container = member.Container.Id;
            if (_concurrencyLimit.TryAdd(endpoint, (container, null)) || (again && _concurrencyLimit[endpoint].Place is not null))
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
        if (!_concurrencyLimit.TryGetValue(found.Endpoint, out (string Container, IngressPlace? Place) known))
        {
            return;
        }

        IngressPlace place = found.Process != 0 ? _kernel.Locate(found.Process)
            : new(null, $"has no process that can be found{(found.Reason.Length > 0 ? $": {found.Reason}" : "")}");
        if (place != known.Place)
        {
            _concurrencyLimit[found.Endpoint] = (known.Container, place);
            Follow(isTrusting: true);
        }
    }

    private void Follow(bool isTrusting)
    {
        bool isKnown = _routes is not null || _concurrencyLimit.Values.All(known => known.Place is not null);
        if (View is not { IsSynced: true } view || _silent is not { } silent || !isKnown)
        {
            return;
        }

        SortedDictionary<string, uint> places = new(StringComparer.Ordinal);
        foreach ((string container, IngressPlace? place) in _concurrencyLimit.Values.Where(known => known.Place?.Address is not null))
        {
            places[container] = place!.Address!.Value;
        }

        ImmutableArray<IngressRoute> routes = [.. _services.Select(service => IngressRoute.Of(service, view, silent, places))];
        bool stood = _routes is { } last && last.SequenceEqual(routes) && _report.Faults.IsEmpty;
        if (stood && (isTrusting || routes.IsEmpty))
        {
            return;
        }

        _routes = routes;
        Take(isTrusting ? _kernel.Apply(routes) : _kernel.Reconcile(routes), wereRight: stood);
    }

    private void Take(IngressReport report, bool wereRight)
    {
        if (wereRight && !report.Edits.IsEmpty)
        {
            _repairs.Add(report.Edits);
            Context.System.EventStream.Publish(new MeshEvent(
                EventKind.Repaired, "ingress", $"somebody changed the ports of services; repaired: {_repairs.Last}"));
        }

        foreach (string words in report.Faults.Except(_report.Faults).Select(fault => $"{fault.Key} {fault.Message}"))
        {
            _log.Warning("ingress: {0}", words);
        }

        _report = report;
        if (_told is not { } told || !told.SequenceEqual(report.Open))
        {
            // A host that never had any has nothing to say.
            if (_told is not null || !report.Open.IsEmpty || View!.Ingress.ContainsKey(View.Self))
            {
                Mesh.Tell(new DescribeIngress(report.Open));
            }

            _told = report.Open;
        }
    }

    private IngressStatus Status() => View is { } view && _routes is { } routes && routes.Length == _services.Length
        ? IngressStatus.Of(view, _services, routes, Errors(), _report, _repairs)
        : IngressStatus.Empty;

    private Dictionary<string, string> Errors() => _concurrencyLimit.Values
        .Where(known => known.Place is { Address: null })
        .DistinctBy(known => known.Container)
        .ToDictionary(known => known.Container, known => known.Place!.Error, StringComparer.Ordinal);

    private sealed record Found(EndpointId Endpoint, int Process, string Reason);
}
