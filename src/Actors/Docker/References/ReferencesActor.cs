using MeshNet.Actors.Docker.Repair;

namespace MeshNet.Actors.Docker.References;

/// <summary>
/// Reports to the mesh which networks local containers refer to, running or not, so that no other host removes them
/// (R13), and to the repairer the references that a recreated network has left stale (R14). While the engine is down,
/// the mesh keeps the last report.
/// </summary>
internal sealed class ReferencesActor : TaskActor
{
    private readonly IEngine _engine;
    private readonly IActorRef _mesh;
    private readonly IActorRef _repair;
    private readonly SortedDictionary<string, EngineNetwork> _networks = new(StringComparer.Ordinal);
    private ImmutableSortedDictionary<string, EngineContainer> _containers = ContainerTable.Empty.ById;
    private MeshView? _view;
    private bool _isListed;
    private ImmutableSortedDictionary<NetworkId, NetworkUse>? _reported;

    public ReferencesActor(IEngine engine, IActorRef mesh, IActorRef repair)
    {
        _engine = engine;
        _mesh = mesh;
        _repair = repair;
        Receive<EngineListed>(OnListed);
        Receive<EngineAway>(_ => { });
        Receive<EngineEvent>(OnEvent);
        Receive<ContainerTable>(OnContainers);
        Receive<NetworkSeen>(OnNetworkSeen);
        Receive<MeshView>(OnView);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _reported = null);
        Receive<ListingWanted>(Context.Parent.Tell);
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        _mesh.Tell(GetMeshView.Instance);
    }

    private void OnListed(EngineListed listed)
    {
        _view ??= listed.View;
        _isListed = true;
        // Report again after every listing, whatever happened to the last report.
        _reported = null;
        _containers = listed.Containers.ById;
        _networks.Clear();
        foreach (EngineNetwork network in listed.Listing.Networks)
        {
            _networks[network.Id] = network;
        }

        Report();
    }

    private void OnEvent(EngineEvent happened)
    {
        switch (happened.Kind)
        {
            case EngineEventKind.NetworkCreated:
                Await(
                    _engine.InspectNetworkAsync(happened.NetworkId, CancellationToken.None),
                    network => new NetworkSeen(network),
                    _ => new ListingWanted());
                break;
            case EngineEventKind.NetworkDestroyed:
                _networks.Remove(happened.NetworkId);
                Report();
                break;
        }
    }

    private void OnContainers(ContainerTable table)
    {
        if (!ReferenceEquals(table.ById, _containers))
        {
            _containers = table.ById;
            Report();
        }
    }

    private void OnNetworkSeen(NetworkSeen seen)
    {
        if (seen.Network is { } network)
        {
            _networks[network.Id] = network;
            Report();
        }
    }

    private void OnView(MeshView view)
    {
        bool changed = _view is not { } last || HasRelevantChange(last, view);
        _view = view;
        if (changed)
        {
            Report();
        }
    }

    /// <summary>Every container start in the mesh changes the view, but only networks and bindings affect references.</summary>
    private static bool HasRelevantChange(MeshView last, MeshView view) =>
        !ReferenceEquals(last.Bindings, view.Bindings)
        || last.Networks.Count != view.Networks.Count
        || view.Networks.KeysChangedSince(last.Networks, (former, now) => former.Closing == now.Closing && former.NameLoses == now.NameLoses).Count > 0;

    private void Report()
    {
        if (_view is null || !_isListed)
        {
            return;
        }

        NetworkReferences references = new(_networks, _view);
        ImmutableSortedDictionary<NetworkId, NetworkUse> uses = references.Uses(_containers.Values);
        if (_reported is null || !uses.SequenceEqual(_reported))
        {
            _reported = uses;
            _mesh.Tell(new ReportNetworkUses(uses));
        }

        // Reconnecting a running or restarting container would give it a second endpoint.
        StaleReference[] stale =
        [
            .. from container in _containers.Values
               where !container.Running && !container.Restarting
               from one in references.Broken(container)
               select new StaleReference(container.Id, one.Present.Name, one.Reference.NetworkId, one.Present.Id),
        ];
        _repair.Tell(stale);
    }

    private sealed record NetworkSeen(EngineNetwork? Network);
}
