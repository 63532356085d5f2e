using MeshNet.Actors.Docker.Repair;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>
/// Reports to the mesh which networks local containers refer to, running or not, so that no other host removes them
/// (R13), and to the repairer the references that a recreated network has left stale (R14). While the engine is down,
/// the mesh keeps the last report.
/// </summary>
internal sealed class ReferencesActor : MatchingActor, IWithTimers
{
    /// <summary>Docker sends no event when the directory of a bind mount is renamed or deleted.</summary>
    private static readonly TimeSpan s_dataInterval = TimeSpan.FromSeconds(2);

    private readonly SortedDictionary<string, string> _dataPaths = new(StringComparer.Ordinal);

    /// <summary>The last inspection of each container, which is kept while it is stopped.</summary>
    private readonly SortedDictionary<string, EngineContainerDetails> _seen = new(StringComparer.Ordinal);
    private readonly ImmutableArray<string> _labelPrefixes;
    private readonly IContainerProcesses _processes;
    private readonly IActorRef _mesh;
    private readonly IActorRef _repair;
    private ImmutableSortedDictionary<string, EngineNetwork>? _networks;
    private ImmutableSortedDictionary<string, EngineContainer> _containers = ContainerTable.Empty.ById;
    private ImmutableSortedDictionary<string, EngineContainerDetails> _running = InspectedContainers.None.Running;
    private MeshView? _view;
    private bool _isListed;
    private ReportNetworkUses? _reported;

    /// <summary>The paths of the copies that the mesh lists for this host without a container.</summary>
    private string[] _leftData = [];

    public ReferencesActor(IContainerProcesses processes, IActorRef mesh, IActorRef repair, DockerOptions options)
    {
        _labelPrefixes = options.LabelPrefixes;
        _processes = processes;
        _mesh = mesh;
        _repair = repair;
        Receive<EngineListed>(OnListed);
        Receive<InspectedContainers>(OnInspected);
        Receive<ContainerTable>(OnContainers);
        Receive<MeshView>(OnView);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _reported = null);
        Receive<DataDue>(_ => CheckData());
    }

    public ITimerScheduler Timers { get; set; } = null!;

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
        bool hasNewAliases = false;
        foreach (string id in inspected.Running.KeysChangedSince(_running, ReferenceEquals))
        {
            EngineContainerDetails? container = inspected.Running.GetValueOrDefault(id);
            NoteData(id, container);
            hasNewAliases |= container is not null && NoteAliases(container);
        }

        _running = inspected.Running;
        bool hasChanged = hasNewAliases || !ReferenceEquals(inspected.Networks, _networks);
        if (inspected.Engine != InspectedContainers.None.Engine && hasChanged)
        {
            _networks = inspected.Networks;
            Report();
        }
    }

    /// <summary>Only an inspection tells a container's aliases.</summary>
    /// <returns>Whether they may change the report.</returns>
    private bool NoteAliases(EngineContainerDetails container)
    {
        string[] own = [container.Name, container.Hostname, EndpointRecord.ShortId(container.Id)];
        bool isService = container.Labels.ContainsKey(ComposeNames.ServiceLabel)
            || container.Endpoints.Any(one => one.Aliases.Except(own).Any());
        if (!isService)
        {
            return _seen.Remove(container.Id);
        }

        _seen[container.Id] = container;
        return _running.GetValueOrDefault(container.Id)?.Endpoints.SequenceEqual(container.Endpoints) != true;
    }

    private void NoteData(string id, EngineContainerDetails? container)
    {
        if (container is null)
        {
            _dataPaths.Remove(id);
        }
        else if (!container.WritableMounts.IsEmpty && container.Labels.ContainsKey(ComposeNames.ServiceLabel))
        {
            _dataPaths[id] = _processes.FindLocalData(container.ProcessId, container.WritableMounts)?.Source ?? "";
        }
    }

    private void CheckData()
    {
        if (!DeletedData().IsEmpty)
        {
            Report();
        }

        if (_leftData.Length > 0)
        {
            Timers.StartSingleTimer(nameof(DataDue), new DataDue(), s_dataInterval);
        }
    }

    private ValueArray<string> DeletedData() => [.. _leftData.Where(path => !_processes.HasPath(path))];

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
        bool hasNewServices = NetworkView.HaveServicesChanged(_view, view);
        _view = view;
        if (changed)
        {
            Report();
        }

        if (hasNewServices)
        {
            _leftData =
            [
                .. from network in view.Networks.Values
                   from service in network.Uses.GetValueOrDefault(view.Self)?.Services ?? []
                   where service is { IsRemoved: true, IsCopy: true }
                   select service.DataPath,
            ];
            CheckData();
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

        string[] removed = [.. _seen.Keys.Where(id => !_containers.ContainsKey(id) && !_running.ContainsKey(id))];
        Array.ForEach(removed, id => _seen.Remove(id));
        NetworkReferences references = new(_networks, _view) { LabelPrefixes = _labelPrefixes };
        ReportNetworkUses report = references.Report(_containers.Values, _seen, _dataPaths);
        report = report with { DeletedData = DeletedData() };
        if (_reported is null || !report.Uses.SequenceEqual(_reported.Uses)
            || report != _reported with { Uses = report.Uses })
        {
            _reported = report;
            _mesh.Tell(report);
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

    private sealed record DataDue;
}
