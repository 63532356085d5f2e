using MeshNet.Protocol.Policy;

namespace MeshNet.Protocol.Containers;

/// <summary>
/// Merges what the plugin, Docker's API, its files and the kernel report into <see cref="LocalContainers"/>
/// (docs/internals/design/docker.md). Inputs only note what is known; a <see cref="Refresh"/> acts on it. Each returned
/// sequence must be executed to its end before the next input.
/// </summary>
public sealed class ContainerTracker
{
    private const string HostNetwork = "host";

    private readonly TrackedContainers _containers = new();
    private readonly ContainerInventory _inventory = new();
    private readonly LabelSources _labels;
    private readonly LinkReadings _links;
    private ImmutableSortedDictionary<EndpointId, EndpointSandbox> _sandboxes;
    private InspectedContainers _inspected = InspectedContainers.None;
    private ImmutableSortedDictionary<string, RunHistory> _histories =
        ImmutableSortedDictionary.Create<string, RunHistory>(StringComparer.Ordinal);

    public ContainerTracker(TrackerMemory memory)
    {
        _labels = new(memory.Labels);
        _links = new(_containers);
        _sandboxes = memory.Sandboxes;
    }

    /// <summary>The last publication; null until the mesh's view has come.</summary>
    public LocalContainers? Published { get; private set; }

    /// <returns>Whether a pass is due.</returns>
    public bool OnView(MeshView view) => _containers.Follow(view);

    public void OnInspected(InspectedContainers inspected) => _inspected = inspected;

    public void OnTable(ContainerTable table, TimeSpan now)
    {
        foreach (string id in table.ById.KeysChangedSince(_labels.Table.ById, ReferenceEquals))
        {
            if (table.ById.TryGetValue(id, out EngineContainer? changed))
            {
                _histories = _histories.SetItem(id, HistoryOf(id).With(changed, now));
            }
        }

        _histories = _histories.RemoveRange(_histories.Keys.Where(id => !table.MayHave(id) && !table.AwaitsLookup(id)));
        bool hasAnonymous = _containers.All.Any(one => one.IsAnonymous);
        _labels.Follow(table, isTracked: id => hasAnonymous || _containers.Find(id) is not null);
        foreach (EngineContainer row in table.ById.Values.Where(row => row.Running))
        {
            Adopt(row);
        }
    }

    /// <returns>Whether a container waits for its link, so that a pass is due at once.</returns>
    public bool OnLinksChanged()
    {
        _links.MayHaveUnknownLink = true;
        return _links.IsUrgent || _containers.All.Any(one => one.Start is not null);
    }

    public IEnumerable<TrackerStep> OnEvent(EngineEvent happened, TimeSpan now)
    {
        string id = happened.ContainerId;
        RunHistory history = HistoryOf(id).After(happened, _inspected.Running.GetValueOrDefault(id)?.StopSignal, now);
        _histories = history == HistoryOf(id) ? _histories : _histories.SetItem(id, history);
        if (happened.Kind is EngineEventKind.NetworkConnected or EngineEventKind.NetworkDisconnected)
        {
            // Docker may change the container's gateway link.
            _containers.Find(id)?.ReadAt ??= Pass.Resync;
        }

        return happened.Kind == EngineEventKind.ContainerStarted ? OnStarted(id) : [];
    }

    /// <summary>The pass that must follow an event.</summary>
    public Pass PassAfter(EngineEvent happened) => happened switch
    {
        { Kind: EngineEventKind.NetworkConnected, Driver: EngineNames.Driver } => Pass.Change,
        { Kind: EngineEventKind.NetworkConnected or EngineEventKind.NetworkDisconnected }
            when _containers.Find(happened.ContainerId) is { Current.NeedsRules: true } => Pass.Resync,
        _ => Pass.Change,
    };

    /// <summary>The runtime is creating a container's process. It may report that twice.</summary>
    public IEnumerable<TrackerStep> OnRuntimeStarting(string id)
    {
        foreach (TrackerStep step in _containers.Find(id)?.CheckRun() ?? [])
        {
            yield return step;
        }

        if (_containers.Find(id)?.Start is not null)
        {
            yield break;
        }

        // Once Docker's API has named its directory, a container without a file there is another engine's.
        TrackerStep.ReadFile file = new(id);
        yield return file;
        _labels.OnFile(file, mustExist: !_inspected.IsComplete);
        if (PlanStart(id, file.Config) is { } start)
        {
            TrackedContainer container = _containers.FindOrAdd(id);
            container.Name = file.Config?.Name ?? EndpointRecord.ShortId(id);
            container.Start = start;
            container.Query = ProcessQuery.Holding;
            yield return new TrackerStep.HoldProcess(id);
        }
    }

    /// <param name="process">0 if the search found none.</param>
    public void OnProcessHeld(string id, int process) => EndSearch(id, process, ProcessQuery.Holding);

    /// <summary>Whether a held process must wait on: no rule can be written while its namespace is unread.</summary>
    public bool KeepsHeld(string id) => _containers.Find(id) is { Start: not null, ProcessId: > 0, Links: null };

    /// <inheritdoc cref="OnProcessHeld"/>
    public void OnProcessFound(string id, int process) => EndSearch(id, process, ProcessQuery.Finding);

    public IEnumerable<TrackerStep> OnJoining(ContainerJoining joining)
    {
        OnView(joining.View);
        if (joining.Leaving is { } leaving)
        {
            _containers.Find(leaving)?.IsLeaving = true;
        }

        IEnumerable<TrackerStep> files = joining is { Labels: null, Sandbox: not null } ? _labels.ReadNewFiles() : [];
        IEnumerable<TrackedEndpoint> endpoints = joining.Endpoints.Select(_containers.Find).OfType<TrackedEndpoint>();
        return files.Concat(endpoints.SelectMany(endpoint => Join(endpoint, joining)));
    }

    /// <summary>Reads what is due, and publishes the containers if one has changed.</summary>
    public IEnumerable<TrackerStep> Refresh(Pass pass) =>
        _containers.View is null ? [] : StagesOf(pass).SelectMany(stage => stage);

    private static bool SharesStack(EngineContainer row) =>
        row.NetworkMode == HostNetwork || row.NetworkMode.StartsWith("container:", StringComparison.Ordinal);

    private RunHistory HistoryOf(string id) => _histories.GetValueOrDefault(id, RunHistory.None);

    private IEnumerable<IEnumerable<TrackerStep>> StagesOf(Pass pass)
    {
        Describe();
        yield return _containers.All.ToArray().SelectMany(container => FollowProcess(container, pass));
        yield return _links.PlanResync(pass);
        yield return _links.ReadDue(pass, _sandboxes);
        EndStarts(pass);
        Describe();
        yield return _containers.All.SelectMany(UpdateMesh);
        yield return Publish();
    }

    /// <returns>Null if the container has no rules, or the joins of mesh networks cover all of its links.</returns>
    private RuntimeStart? PlanStart(string id, StoredContainer? config)
    {
        bool hasRules = (_labels.RulesOf(id) & RuleKinds.OnAllLinks) != RuleKinds.None;
        IEnumerable<string>? known = config?.Networks.Select(one => one.Name)
            ?? _labels.Table.ById.GetValueOrDefault(id)?.References.Select(one => one.NetworkName);
        if (known?.ToArray() is not { } networks)
        {
            // Its labels are stored if one of its networks has a list.
            return hasRules || _labels.Of(id) is not null ? new(JoinsMesh: !hasRules) : null;
        }

        NetworkRecord[] ours =
        [
            .. from network in _containers.View?.Networks.Values ?? []
               where !network.IsIpamOnly && networks.Contains(network.Record.Name)
               select network.Record,
        ];
        hasRules |= ours.Any(network => NetworkPolicy.EgressListOf(network) is not null);
        bool hasOwnStack = networks is not ([] or [EngineNames.NoneMode] or [HostNetwork]);
        bool mayHaveOthers = config is null || ours.Length < networks.Length;
        return hasRules && hasOwnStack && mayHaveOthers ? new(JoinsMesh: ours.Length > 0) : null;
    }

    /// <summary>Docker has reported a start. A labelled container may have kept its endpoint.</summary>
    private IEnumerable<TrackerStep> OnStarted(string id)
    {
        TrackedContainer? container = _containers.Find(id);
        foreach (TrackerStep step in container?.CheckRun() ?? [])
        {
            yield return step;
        }

        // The next pass still reads its links.
        container?.Start = container.Start is { } start ? start with { PassesLeft = 0 } : null;
        if (_labels.Table.ById.GetValueOrDefault(id) is { } row)
        {
            Adopt(row);
        }
    }

    /// <summary>Begins to track a container with rules that runs already.</summary>
    private void Adopt(EngineContainer row)
    {
        bool isNew = _containers.Find(row.Id) is null && row.NetworkMode != EngineNames.NoneMode && !SharesStack(row);
        if (isNew && (_labels.RulesOf(row.Id) & RuleKinds.OnAllLinks) != RuleKinds.None)
        {
            _containers.FindOrAdd(row.Id);
        }
    }

    private void EndSearch(string id, int process, ProcessQuery query)
    {
        if (_containers.Find(id) is { } container && container.Query == query)
        {
            container.Query = ProcessQuery.None;
            container.ProcessId = process;
            container.Links = query == ProcessQuery.Holding || !container.IsAttached ? null : container.Links;
        }
    }

    private IEnumerable<TrackerStep> Join(TrackedEndpoint endpoint, ContainerJoining joining)
    {
        TrackedContainer container = endpoint.Container;
        if (joining.Sandbox is { } place)
        {
            container = container.Id.Length == 0 ? _containers.Move(container, place.Path) : container;
            foreach (TrackerStep step in container.CheckRun())
            {
                yield return step;
            }

            // A namespace has one DNS server, which is known by its path.
            bool isServed = Published?.Sandboxes.GetValueOrDefault(LocalContainers.StandInOf(container.Id)) is not null;
            container.JoinedPath = (isServed ? container.ProcessPath : null) ?? place.Path;
            container.Links = container.ProcessId is null ? null : container.Links;
            EndpointSandbox sandbox = endpoint.Join(place with { Path = container.JoinedPath }, joining.UsesOwnGateway);
            if (_sandboxes.GetValueOrDefault(endpoint.Id)?.Place != sandbox.Place)
            {
                _sandboxes = _sandboxes.SetItem(endpoint.Id, sandbox);
            }
        }

        endpoint.AwaitsGateway = !endpoint.Network.Internal;
        if (joining.Labels is { } labels)
        {
            container.SetLabels(labels);
            yield break;
        }

        RuleKinds rules = container.IsAnonymous ? _labels.RulesOfAny() : _labels.RulesOf(container.Id);
        if (joining.Sandbox is not null && !endpoint.IsClosed && rules.HasFlag(RuleKinds.Policy))
        {
            endpoint.IsClosed = true;
            yield return new TrackerStep.TellMesh(new RestrictEndpoint(endpoint.Id, Allow: []));
        }
    }

    /// <summary>Notices the end of a container's process, and starts the search for one that is not known.</summary>
    private IEnumerable<TrackerStep> FollowProcess(TrackedContainer container, Pass pass)
    {
        bool hadProcess = container.ProcessId > 0;
        bool isChecked = hadProcess && (pass == Pass.Periodic || !container.IsOnMesh);
        foreach (TrackerStep step in isChecked ? container.CheckRun() : [])
        {
            yield return step;
        }

        // A running container whose process was not found stays, so that a problem names it.
        EngineContainer? row = _labels.Table.ById.GetValueOrDefault(container.Id);
        bool isOver = container.ProcessId is null ? hadProcess : container.ProcessId == 0 && row?.Running != true;
        if (container.Query == ProcessQuery.None && (isOver || (row is not null && SharesStack(row))))
        {
            container.Start = null;
            if (!container.IsAttached)
            {
                _containers.Remove(container);
                yield break;
            }
        }

        IEnumerable<TrackedEndpoint> live = container.Endpoints.Where(one => !one.HasExited);
        bool isDue = container.ProcessId is null
            ? !container.IsAttached || live.Any(one => one.NeedsProcess || pass != Pass.Change)
            : container is { ProcessId: 0, IsOnMesh: true } && pass == Pass.Periodic;
        if (isDue && container is { Query: ProcessQuery.None, Id.Length: > 0 })
        {
            container.Query = ProcessQuery.Finding;
            yield return new TrackerStep.FindProcess(container.Id);
        }
    }

    private void EndStarts(Pass pass)
    {
        foreach (TrackedContainer container in _containers.All)
        {
            if (container.Start is { } start)
            {
                int left = start.PassesLeft - (pass == Pass.Periodic ? 1 : 0);
                container.Start = left > 0 ? start with { PassesLeft = left } : null;
            }

            bool isUnknownToDocker = _inspected.IsComplete && !_labels.Table.MayHave(container.Id);
            container.IsForeign |= isUnknownToDocker && container.Start is null && _labels.IsUnread(container.Id);
        }
    }

    private void Describe()
    {
        RuleKinds? ofAny = null;
        foreach (TrackedContainer container in _containers.All)
        {
            if (container.Labels is null && _labels.Of(container.Id) is { } labels)
            {
                container.SetLabels(labels);
            }

            RuleKinds awaited = container switch
            {
                { IsAnonymous: true } => ofAny ??= _labels.RulesOfAny(),
                { Labels: null, Id.Length: > 0 } => _labels.RulesOf(container.Id),
                _ => RuleKinds.None,
            };
            container.Describe(awaited, _labels.Table.ById.GetValueOrDefault(container.Id), _inspected);
            if (container.Labels is { } known && !ReferenceEquals(container.Published, container.Current))
            {
                _labels.Store(container.Id, known, hasNetworkList: !container.Current.NetworkLists.IsEmpty);
            }
        }
    }

    /// <summary>Gives closed endpoints their policy once it is known, and tells other hosts of egress lists.</summary>
    private IEnumerable<TrackerStep> UpdateMesh(TrackedContainer container)
    {
        foreach (TrackedEndpoint endpoint in container.Endpoints)
        {
            if (endpoint.IsClosed && KnowsPolicy(container))
            {
                endpoint.IsClosed = false;
                ImmutableArray<AllowRule>? policy =
                    container.Labels is { } labels ? EffectiveLabels.PolicyOf(labels, endpoint.Network) : null;
                yield return new TrackerStep.TellMesh(new RestrictEndpoint(endpoint.Id, policy));
            }

            if (endpoint.TakeEgressChange(container.Current) is { } change)
            {
                yield return new TrackerStep.TellMesh(change);
            }
        }
    }

    private bool IsUnsettled(TrackedContainer container) =>
        KeepsHeld(container.Key) || container.Endpoints.Any(one => one.AwaitsGateway || one.IsClosed);

    private bool KnowsPolicy(TrackedContainer container) => container.Labels is not null
        || (container.Id.Length > 0 && !_labels.RulesOf(container.Id).HasFlag(RuleKinds.Policy));

    private IEnumerable<TrackerStep> Publish()
    {
        EngineDns dns = _inventory.Follow(_inspected, _containers.View!);
        foreach (EndpointSandbox saved in _sandboxes.Values)
        {
            EndpointSandbox current = saved.With(dns.ByEndpoint.GetValueOrDefault(saved.Endpoint));
            if (_containers.Find(saved.Endpoint)?.NetworkId != saved.Network)
            {
                _sandboxes = _sandboxes.Remove(saved.Endpoint);
            }
            else if (current != saved)
            {
                _sandboxes = _sandboxes.SetItem(saved.Endpoint, current);
            }
        }

        yield return new TrackerStep.Save(new(_labels.Stored, _sandboxes));
        TrackedContainer[] unattached = [.. _containers.All.Where(one => !one.IsAttached && one.ProcessId is not null)];
        IEnumerable<EndpointSandbox> standIns = unattached.Select(one => one.StandIn).OfType<EndpointSandbox>();
        LocalContainers next = new([.. _containers.All.Where(one => one.IsAttached).Select(one => one.Current)])
        {
            Unattached = [.. unattached.Select(one => one.Current)],
            Sandboxes = _sandboxes.SetItems(standIns.Select(one => KeyValuePair.Create(one.Endpoint, one))),
            Histories = _labels.Table.IsListed ? _histories : null,
            Dns = dns,
            IsInspected = _inspected.IsComplete,
        };
        Array.ForEach([.. _containers.All], one => one.Published = one.Current);
        bool hasChanged = Published?.IsSameAs(next) != true;
        if (hasChanged)
        {
            Published = next;
            yield return new TrackerStep.Publish(next);
        }

        if (hasChanged || _containers.All.Any(IsUnsettled))
        {
            yield return new TrackerStep.Recheck();
        }
    }
}
