using MeshNet.Actors.Docker.Inspect;
using MeshNet.Actors.Docker.Repair;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>
/// Reports to the mesh which networks local containers refer to, running or not, so that no other host removes them
/// (R13), and to the repairer the references that a recreated network has left stale (R14). While the engine is down,
/// the mesh keeps the last report.
/// </summary>
internal sealed class ReferencesActor : MatchingActor
{
    private readonly IActorRef _mesh;
    private readonly IActorRef _repair;
    private ImmutableSortedDictionary<string, EngineNetwork>? _networks;
    private ImmutableSortedDictionary<string, EngineContainer> _containers = ContainerTable.Empty.ById;
    private ImmutableSortedDictionary<string, EngineContainerDetails> _running = InspectedContainers.None.Running;
    private MeshView? _view;
    private bool _isListed;
    private ImmutableSortedDictionary<NetworkId, NetworkUse>? _reported;

    public ReferencesActor(IActorRef mesh, IActorRef repair)
    {
        _mesh = mesh;
        _repair = repair;
        Receive<EngineListed>(OnListed);
        Receive<InspectedContainers>(OnInspected);
        Receive<ContainerTable>(OnContainers);
        Receive<MeshView>(OnView);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _reported = null);
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        _mesh.Tell(GetMeshView.Instance);
    }

    /// <summary>The inspector's next publication has the listing's networks, and is followed by a report.</summary>
    private void OnListed(EngineListed listed)
    {
        _view ??= listed.View;
        _isListed = true;
        _networks = null;
        _containers = listed.Containers.ById;

        // Report again after every listing, whatever happened to the last report.
        _reported = null;
    }

    private void OnInspected(InspectedContainers inspected)
    {
        // Only an inspection tells the aliases of a Compose service.
        bool hasNewAliases = inspected.Running.Values.Any(one => one.Labels.ContainsKey(ComposeNames.ServiceLabel)
            && _running.GetValueOrDefault(one.Id)?.Endpoints.SequenceEqual(one.Endpoints) != true);
        _running = inspected.Running;
        bool hasChanged = hasNewAliases || !ReferenceEquals(inspected.Networks, _networks);
        if (inspected.Engine != InspectedContainers.None.Engine && hasChanged)
        {
            _networks = inspected.Networks;
            Report();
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
        if (_view is null || _networks is null || !_isListed)
        {
            return;
        }

        NetworkReferences references = new(_networks, _view);
        ImmutableSortedDictionary<NetworkId, NetworkUse> uses = references.Uses(_containers.Values, _running);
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
}
