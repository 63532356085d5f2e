using MeshNet.Actors.Docker.Inspect;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Health;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Policy;
using MeshNet.Protocol.Services;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>
/// Passes the inspected containers on: their names, aliases, labels and health to the mesh, and their
/// <see cref="DetailsChecks"/> to the status.
/// </summary>
internal sealed class DescribeActor : TaskActor, IWithTimers
{
    private readonly IContainerProcesses _processes;
    private readonly IActorRef _inspector;
    private readonly MeshActors _mesh;
    private readonly DockerOptions _options;
    private readonly OwnEndpoints _own = new();
    private readonly SharedStacks _stacks = new();
    private readonly StopDrain _drain;
    private readonly ListenWatch _listening;
    private readonly ProblemReporter _reporter = new(Context.System);
    private readonly SortedDictionary<string, Problem[]> _problems = new(StringComparer.Ordinal);
    private InspectedContainers _inspected = InspectedContainers.None;
    private ImmutableArray<GatewayLease> _leases = [];
    private MeshView? _view;
    private IDisposable? _signals;

    public DescribeActor(
        IEngine engine, IContainerProcesses processes, IActorRef inspector, MeshActors mesh, DockerOptions options)
    {
        _processes = processes;
        _inspector = inspector;
        _mesh = mesh;
        _options = options;
        _drain = new(_own, mesh.Mesh, Timers, Context.System.Scheduler, Describe);
        _listening = new(
            one => ServerPorts.StateOf(one, _view!, processes), Timers, Context.System.Scheduler, HasReplica);
        Receive<InspectedContainers>(OnInspected);
        Receive<ListenWatch.Due>(due => OnDue(due.Id));
        Receive<EngineEvent>(OnEvent);
        Receive<SignalNoted>(noted => _drain.OnNoted(noted.Id));
        Receive<StopDrain.NoSignal>(none => _drain.Undrain(none.Id));
        Receive<StopDrain.StopsWanted>(wanted => Await(
            engine.ReadActivityAsync(CancellationToken.None),
            activity => new StopsCounted(wanted.Id, activity?.Stops ?? 0),
            _ => new StopsCounted(wanted.Id, 0)));
        Receive<StopsCounted>(counted => _drain.OnStops(counted.Id, counted.Stops));
        Receive<EngineListed>(OnListed);
        Receive<EngineAway>(_ => _drain.ForgetAll());
        Receive<MeshView>(See);
        Receive<GatewayStatus>(OnLeases);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(refused => Notify(ContainerProblems.NotUpdated.Raise("", refused.Reason)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.System.EventStream.Subscribe<InspectedContainers>(Self);
        Context.System.EventStream.Subscribe<GatewayStatus>(Self);
        _mesh.Mesh.Tell(GetMeshView.Instance);
        _mesh.Gateway.Tell(new GetGatewayStatus());
    }

    protected override void PostStop()
    {
        _signals?.Dispose();
        _reporter.Clear();
    }

    private void OnInspected(InspectedContainers inspected)
    {
        // Without a view, the publication after the next listing has the same changes.
        if (_view is null)
        {
            return;
        }

        InspectedContainers former = _inspected;
        _inspected = inspected;
        foreach (string id in inspected.ChangedSince(former))
        {
            Describe(id);
        }

        // A previous daemon may have published sharers, which each listing's pass withdraws.
        if (inspected.IsComplete && (_stacks.WasUsed || !former.IsComplete || inspected.Networks != former.Networks))
        {
            PublishSharers();
        }
    }

    private void OnLeases(GatewayStatus status)
    {
        GatewayLease[] added = [.. status.Leases.Where(lease => !lease.Ports.IsEmpty).Except(_leases)];
        _leases = status.Leases;
        foreach (GatewayLease lease in added)
        {
            _inspected.Running.Values.Where(one => IsOf(lease, one)).ToList().ForEach(one => Describe(one.Id));
        }
    }

    private static bool IsOf(GatewayLease lease, EngineContainerDetails container) => lease.ContainerId == container.Id
        || container.Endpoints.Any(one => one.EndpointId != "" && EndpointId.Parse(one.EndpointId) == lease.Endpoint);

    /// <summary>Docker does not know the ports that MeshNet has published, and chosen.</summary>
    private IEnumerable<EnginePort> LeasedPortsOf(EngineContainerDetails container) =>
        from lease in _leases
        where !lease.Ports.IsEmpty && IsOf(lease, container)
        from port in lease.Ports
        select new EnginePort($"{port.ContainerPort}/{port.Protocol}", "", $"{port.HostPort}");

    private void OnEvent(EngineEvent happened)
    {
        string id = happened.ContainerId;
        switch (happened.Kind)
        {
            case EngineEventKind.ContainerStarted or EngineEventKind.ContainerDied:
                _drain.Forget(id);
                break;
            case EngineEventKind.ContainerSignalled:
                if (_drain.OnSignal(id, happened.Signal, _inspected.Running.GetValueOrDefault(id)?.StopSignal))
                {
                    Self.Tell(new StopDrain.StopsWanted(id));
                }
                else if (RunHistory.IsEnd(happened.Signal) && _stacks.Remove(id))
                {
                    // If it survives the signal, the next listing brings it back.
                    PublishSharers();
                }

                break;
        }
    }

    /// <summary>Waits for the first inspections, so that a restart of the daemon does not withdraw the containers that it has yet to see.</summary>
    private void PublishSharers()
    {
        IEnumerable<EndpointView> endpoints = _inspected.IsComplete ? _own.All.Select(own => own.Endpoint) : [];
        foreach (DescribeSharers change in _stacks.Changes(endpoints))
        {
            _mesh.Mesh.Tell(change);
            if (change.Sharers.Length > StackSharer.PerStackMax)
            {
                Context.Parent.Tell(new Notice(ContainerProblems.NotUpdated.Raise(
                    "", $"{change.Sharers.Length} containers share one network stack, and the Docker API shows only {StackSharer.PerStackMax} of them")));
            }
        }
    }

    private static void Notify(Problem problem) => Context.Parent.Tell(new Notice(problem));

    private void See(MeshView view)
    {
        _view = view;
        ImmutableArray<EndpointView> before = _stacks.WasUsed ? [.. _own.All.Select(own => own.Endpoint)] : [];
        foreach (string container in _own.Follow(view).Select(endpoint => endpoint.Record.ContainerId).Distinct())
        {
            // Docker sends no event when a container is attached by label, which may be after its inspection.
            if (_inspected.Running.GetValueOrDefault(container)?.Labels.ContainsKey(EngineNames.NetworkLabel) == true)
            {
                Describe(container);
            }
        }

        // An endpoint may be new, or show only now what was sent before a sharer stopped.
        if (_stacks.WasUsed && !before.SequenceEqual(_own.All.Select(own => own.Endpoint)))
        {
            PublishSharers();
        }
    }

    private void OnListed(EngineListed listed)
    {
        if (_view is null)
        {
            See(listed.View);
        }

        WatchSignals(listed.Listing.Engine.RootDirectory);
        IEnumerable<string> exited = _own.All.Where(own => own.Endpoint.HasExited)
            .Select(own => own.Endpoint.Record.ContainerId)
            .Where(_inspected.Running.ContainsKey);
        IEnumerable<string> outdated = listed.Listing.Ours.SelectMany(network => network.Attachments)
            .Where(attachment => attachment.ContainerId.Length > 0 && IsOutdated(attachment))
            .Select(attachment => attachment.ContainerId);
        foreach (string id in exited.Union(outdated))
        {
            _inspector.Tell(new InspectionWanted(id));
        }

        foreach (EngineContainerDetails one in _inspected.Running.Values.Where(_stacks.Lacks))
        {
            Describe(one.Id);
        }

        _drain.UndrainSurvivors();
    }

    /// <summary>An endpoint that the mesh does not know is left to <see cref="CutOff"/>.</summary>
    private bool IsOutdated(EngineAttachment attachment)
    {
        EndpointId endpoint = EndpointId.Parse(attachment.EndpointId);
        EndpointView? known = _view!.Networks.Values
            .Select(one => one.Endpoints.GetValueOrDefault(endpoint))
            .FirstOrDefault(one => one is not null && one.Owner == _view.Self);
        return known is not null
            && (known.Record.ContainerId != attachment.ContainerId
                || known.Name != attachment.ContainerName
                || known.Record.Health == EndpointHealth.Joining);
    }

    private void Describe(string id)
    {
        if (_inspected.Running.TryGetValue(id, out EngineContainerDetails? details))
        {
            Describe(details with { Health = HealthOf(details) });
        }
        else
        {
            Report(id, []);
            _stacks.Remove(id);
            _listening.Forget(id);
        }
    }

    private EndpointHealth HealthOf(EngineContainerDetails details)
    {
        if (_drain.IsStopping(details.Id))
        {
            return EndpointHealth.Stopping;
        }

        return DetailsChecks.IsOnMesh(details, _view!) ? _listening.HealthOf(details) : details.Health;
    }

    private void OnDue(string id)
    {
        if (_inspected.Running.TryGetValue(id, out EngineContainerDetails? details) && _listening.HasChanged(details))
        {
            Describe(id);
        }
    }

    /// <summary>Reads the container's details, because the view may lack its names, or even its endpoints.</summary>
    private bool HasReplica(EngineContainerDetails details)
    {
        LabelRequest? request = LabelRequest.Read(EngineNames.NoneMode, details.Labels);
        IEnumerable<string> aliases = details.Endpoints.SelectMany(endpoint => endpoint.Aliases);
        string[] names = [details.Name, .. aliases, .. details.Labels.Services(), .. request?.Aliases ?? []];
        ContainerLabels labels = LabelSelection.Of(details.Labels, _options.LabelPrefixes).Replicated;
        return ServerPorts.NetworksOf(details, _view!)
            .SelectMany(network => Replicas.With(network, names, labels))
            .Any(other => other.Record.ContainerId != details.Id);
    }

    private void Describe(EngineContainerDetails details)
    {
        bool isOnMesh = DetailsChecks.IsOnMesh(details, _view!);
        details = details with
        {
            Labels = ComposeJob.WithoutPorts(details.Labels),
            ListedPorts = [.. details.ListedPorts, .. LeasedPortsOf(details)],
        };
        ImmutableArray<PortRange> ports = ExposedPorts.Gather(details.ExposedPorts);
        (ImmutableArray<IngressPort> Ports, string? Problem)? ingress =
            details.Labels.TryGetValue(EngineNames.IngressLabel, out string? published) ? IngressLabel.Read(published) : null;
        bool sharesStack = SharedStacks.Shares(details.NetworkMode);
        ImmutableArray<string> prefixes = isOnMesh || sharesStack ? _options.LabelPrefixes.Add(WatchLabel.Name) : [];
        LabelSelection labels = LabelSelection.Of(details.Labels, prefixes);
        if (sharesStack)
        {
            _stacks.Put(details, [.. ports.Take(ExposedPorts.RangesMax)], labels.Replicated);
        }

        IEnumerable<EndpointView> own = _own.All.Select(one => one.Endpoint);
        string? stackOwner = sharesStack ? SharedStacks.OwnerOf(details.NetworkMode, own) : null;
        Report(details.Id, DetailsChecks.Of(details, labels, stackOwner, _inspected.Engine, _view!));
        ContainerLabels marked = isOnMesh ? ServiceLabels.Mark(labels.Replicated, details, _processes) : default;
        DescribeEndpoint[] changes =
            [.. EndpointDescription.Of(
                details, [.. ports.Take(ExposedPorts.RangesMax)], ingress?.Ports ?? [], marked, _view!)];
        Array.ForEach(changes, _mesh.Mesh.Tell);
        foreach (EngineEndpoint linked in details.Endpoints.Where(endpoint => endpoint is { Links.IsEmpty: false, EndpointId.Length: > 0 }))
        {
            _mesh.Names.Tell(new LinkNames(EndpointId.Parse(linked.EndpointId), linked.Links));
        }

        if (changes.Length > 0 && ports.Length > ExposedPorts.RangesMax)
        {
            Notify(ContainerProblems.PortsOmitted.Raise(details.Name, (container: details.Name, count: $"{ports.Length}", limit: $"{ExposedPorts.RangesMax}")));
        }

        if (changes.Length > 0 && EndpointDescription.FindExcess(details) is { } excess)
        {
            Notify(ContainerProblems.NamesOmitted.Raise(EndpointRecord.ShortId(details.Id), (container: EndpointRecord.ShortId(details.Id), reason: excess)));
        }
    }

    private void Report(string id, Problem[] problems)
    {
        bool hadAny = _problems.Remove(id);
        if (problems.Length > 0)
        {
            _problems[id] = problems;
        }

        if (hadAny || problems.Length > 0)
        {
            _reporter.Report(_problems.Values.SelectMany(some => some));
        }
    }

    private void WatchSignals(string engineRoot)
    {
        if (_signals is not null)
        {
            return;
        }

        IActorRef self = Self;
        IActorRef parent = Context.Parent;
        try
        {
            _signals = _processes.WatchSignals(engineRoot, id => self.Tell(new SignalNoted(id), ActorRefs.NoSender), Unwatched);
        }
        catch (IOException unwatched)
        {
            Unwatched(unwatched.Message);
        }

        void Unwatched(string reason) => parent.Tell(new Notice(ContainerProblems.StopsUnwatched.Raise("", reason)), self);
    }

    private sealed record SignalNoted(string Id);

    private sealed record StopsCounted(string Id, int Stops);
}
