using MeshNet.Actors.Health;

namespace MeshNet.Actors.Docker.References;

/// <summary>
/// Reports to the mesh which networks local containers refer to, running or not, so that no other host removes them (R13), and repairs references left stale by a
/// recreated network (R14). While the engine is down, the mesh keeps the last report. The work queue's keys are the containers to repair; every listing
/// ends their back-off.
/// </summary>
internal sealed class ReferencesActor : WorkQueueActor
{
    private readonly IEngine _engine;
    private readonly MeshActors _mesh;
    private readonly SortedDictionary<string, EngineNetwork> _networks = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, Problem> _problems = new(StringComparer.Ordinal);
    private readonly ProblemReporter _reporter = new(Context.System);
    private ImmutableSortedDictionary<string, EngineContainer> _containers = ContainerTable.Empty.ById;
    private MeshView? _view;
    private bool _isListed;
    private bool _isAway;
    private ImmutableSortedDictionary<NetworkId, NetworkUse>? _reported;

    public ReferencesActor(IEngine engine, MeshActors mesh, DockerOptions options)
        : base(new(new(options.ListInterval, options.ListInterval)))
    {
        _engine = engine;
        _mesh = mesh;
        Receive<EngineListed>(OnListed);
        Receive<EngineAway>(_ => { _isAway = true; });
        Receive<EngineEvent>(OnEvent);
        Receive<ContainerTable>(OnContainers);
        Receive<NetworkSeen>(OnNetworkSeen);
        Receive<MeshView>(OnView);
        Receive<Repaired>(OnRepaired);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _reported = null);
        Receive<ListingWanted>(Context.Parent.Tell);
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        _mesh.Mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop() => _reporter.Clear();

    private void OnListed(EngineListed listed)
    {
        _view ??= listed.View;
        (_isListed, _isAway) = (true, false);
        // Report again after every listing, whatever happened to the last report.
        _reported = null;
        _containers = listed.Containers.ById;
        Queue.RemoveWaiting(_ => true);
        _networks.Clear();
        foreach (EngineNetwork network in listed.Listing.Networks)
        {
            _networks[network.Id] = network;
        }

        StartSteps();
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
                StartSteps();
                break;
        }
    }

    private void OnContainers(ContainerTable table)
    {
        if (!ReferenceEquals(table.ById, _containers))
        {
            _containers = table.ById;
            StartSteps();
        }
    }

    private void OnNetworkSeen(NetworkSeen seen)
    {
        if (seen.Network is { } network)
        {
            _networks[network.Id] = network;
            StartSteps();
        }
    }

    private void OnView(MeshView view)
    {
        bool changed = _view is not { } last || HasRelevantChange(last, view);
        _view = view;
        if (changed)
        {
            StartSteps();
        }
    }

    /// <summary>Every container start in the mesh changes the view, but only networks and bindings affect references.</summary>
    private static bool HasRelevantChange(MeshView last, MeshView view) =>
        !ReferenceEquals(last.Bindings, view.Bindings)
        || last.Networks.Count != view.Networks.Count
        || view.Networks.KeysChangedSince(last.Networks, (former, now) => former.Closing == now.Closing && former.NameLoses == now.NameLoses).Count > 0;

    protected override void StartSteps()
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
            _mesh.Mesh.Tell(new ReportNetworkUses(uses));
        }

        foreach (EngineContainer container in _containers.Values.Where(IsIdle).ToArray())
        {
            ImmutableArray<(EngineReference, EngineNetwork)> broken = [.. references.Broken(container)];
            if (broken.IsEmpty)
            {
                Queue.Remove(container.Id);
            }
            else if (!_isAway && Queue.TryStart(container.Id, Now))
            {
                Repair(container, broken);
            }
        }

        string[] over =
        [
            .. _problems.Keys.Where(id => !_containers.TryGetValue(id, out EngineContainer? container) || !references.Broken(container).Any()),
        ];
        if (over.Length > 0)
        {
            Array.ForEach(over, id => _problems.Remove(id));
            ReportProblems();
        }
    }

    /// <summary>Reconnecting a running or restarting container would give it a second endpoint.</summary>
    private bool IsIdle(EngineContainer container) =>
        !container.Running && !container.Restarting && !Queue.IsRunning(container.Id);

    private void Repair(EngineContainer container, ImmutableArray<(EngineReference Reference, EngineNetwork Present)> broken)
    {
        string names = string.Join(", ", broken.Select(one => one.Present.Name));
        Await(
            RepairAsync(container, broken),
            notice => new Repaired(container.Id, notice, Failure: null),
            failure => new Repaired(
                container.Id, Notice: null, DockerProblems.StaleReference.Raise(container.Name, (container: container.Name, networks: names, error: failure.Message))));
    }

    /// <summary>Inspects again before changing anything, because the references may be stale.</summary>
    private async Task<Problem?> RepairAsync(
        EngineContainer container, ImmutableArray<(EngineReference Reference, EngineNetwork Present)> broken)
    {
        EngineContainerDetails? details = await _engine.InspectContainerAsync(container.Id, CancellationToken.None);
        if (details is null or { Running: true })
        {
            return null;
        }

        bool isReconnected = false;
        foreach ((EngineReference reference, EngineNetwork present) in broken)
        {
            // Docker sends no event when a stopped container is disconnected, or connected with other settings.
            bool isStale = details.Endpoints.Any(endpoint => endpoint.NetworkId == reference.NetworkId);
            if (isStale && await _engine.InspectNetworkAsync(reference.NetworkId, CancellationToken.None) is null)
            {
                await _engine.ReconnectAsync(container.Id, reference.NetworkName, present.Id, CancellationToken.None);
                isReconnected = true;
            }
        }

        if (!isReconnected)
        {
            return null;
        }

        if (details.NeverRan || details.RestartPolicy is not ("always" or "unless-stopped") || details.StartError.Length == 0)
        {
            return DockerProblems.Reconnected.Raise(container.Name, (container: container.Name, started: ""));
        }

        await _engine.StartContainerAsync(container.Id, CancellationToken.None);
        return DockerProblems.Reconnected.Raise(container.Name, (container: container.Name, started: ", and has been, because its restart policy asks for it"));
    }

    private void OnRepaired(Repaired repaired)
    {
        // An attempt counts as failed until the table shows the new reference.
        Queue.Failed(repaired.Id, Now);
        if (!_containers.ContainsKey(repaired.Id))
        {
            return;
        }

        if (repaired.Notice is { } notice)
        {
            Context.Parent.Tell(new Notice(notice));
            Context.Parent.Tell(new LookupWanted(repaired.Id));
        }
        else if (repaired.Failure is { } failure)
        {
            _problems[repaired.Id] = failure;
            ReportProblems();
        }
    }

    private void ReportProblems() => _reporter.Report(_problems.Values);

    private sealed record NetworkSeen(EngineNetwork? Network);

    private sealed record Repaired(string Id, Problem? Notice, Problem? Failure);
}
