using MeshNet.Actors.Docker.Labels;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>Syncs container names, aliases, labels and health from Docker to the mesh, and reports the running containers to DNS. A burst of events costs one inspection.</summary>
internal sealed class DescribeActor : WorkQueueActor
{
    private const int AttemptsMax = 6;

    private readonly IEngine _engine;
    private readonly IContainerProcesses _processes;
    private readonly MeshActors _mesh;
    private readonly DockerOptions _options;
    private readonly OwnEndpoints _own = new();

    /// <summary>Running containers that attach by label, as last inspected. Docker sends no event when they are attached, which may be after the inspection.</summary>
    private readonly SortedDictionary<string, EngineContainerDetails> _labelled = new(StringComparer.Ordinal);
    private readonly ContainerInventory _inventory = new();
    private readonly SharedStacks _stacks = new();

    /// <summary>The containers of the first listing that are still to be inspected; null while the engine is not connected.</summary>
    private SortedSet<string>? _awaited;
    private MeshView? _view;

    /// <summary>Docker's data root; empty until the first listing.</summary>
    private string _engineRoot = "";

    private readonly StopDrain _drain;
    private readonly RuntimeCheck _runtimes = new(new(Context.System));
    private readonly LabelFindings _findings = new(new(Context.System));
    private readonly SplitData _splitData = new(new(Context.System));
    private IDisposable? _signals;

    public DescribeActor(IEngine engine, IContainerProcesses processes, MeshActors mesh, DockerOptions options)
        : base(new(options.Again, options.ContainersMax))
    {
        _engine = engine;
        _processes = processes;
        _mesh = mesh;
        _options = options;
        _drain = new(_own, mesh.Mesh, Timers, Context.System.Scheduler, Want);
        Receive<EngineEvent>(OnEvent);
        Receive<SignalNoted>(noted => _drain.OnNoted(noted.Id));
        Receive<SignalEvaluated>(signal => signal.IsEnd, signal => _drain.Drain(signal.Id));
        Receive<SignalEvaluated>(signal => _drain.Undrain(signal.Id));
        Receive<StopDrain.NoSignal>(none => _drain.Undrain(none.Id));
        Receive<EngineListed>(listed =>
        {
            if (_view is null)
            {
                See(listed.View);
            }

            _engineRoot = listed.Listing.Engine.RootDirectory;
            WatchSignals(_engineRoot);
            _runtimes.Follow(listed.Listing);
            OnListed(listed.Listing, _view!);
        });
        Receive<EngineAway>(_ =>
        {
            Queue.RemoveWaiting(_ => true);
            _labelled.Clear();
            _drain.ForgetAll();
            _awaited = null;
            Context.System.EventStream.Publish(_inventory.Current with { IsStale = true });
        });
        Receive<MeshView>(view =>
        {
            See(view);
            StartSteps();
        });
        Receive<Inspected>(OnInspected);
        Receive<NotInspected>(OnNotInspected);
        Receive<NetworkInspected>(inspected => Array.ForEach(inspected.Found, _inventory.Learn));
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(refused => Context.Parent.Tell(new Notice(ContainerProblems.NotUpdated.Raise("", refused.Reason))));
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        _mesh.Mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop()
    {
        _signals?.Dispose();
        _runtimes.Clear();
        _findings.Clear();
        _splitData.Clear();
    }

    private void OnEvent(EngineEvent happened)
    {
        switch (happened.Kind)
        {
            case EngineEventKind.ContainerStarted:
                _drain.Forget(happened.ContainerId);
                Want(happened.ContainerId);
                break;
            case EngineEventKind.ContainerRenamed or EngineEventKind.ContainerHealthChanged:
                Want(happened.ContainerId);
                break;
            case EngineEventKind.NetworkConnected when happened.Driver == EngineNames.Driver:
                CorrectHosts(happened.ContainerId);
                Want(happened.ContainerId);
                break;
            case EngineEventKind.NetworkConnected or EngineEventKind.NetworkDisconnected when IsLocal(happened.Driver) && _inventory.IsRunning(happened.ContainerId):
                Want(happened.ContainerId);
                break;
            case EngineEventKind.NetworkCreated when IsLocal(happened.Driver):
                // If this fails, the next listing has the network.
                Await(
                    _engine.InspectNetworkAsync(happened.NetworkId, CancellationToken.None),
                    network => new NetworkInspected(network is null ? [] : [network]),
                    _ => new NetworkInspected([]));
                break;
            case EngineEventKind.NetworkDestroyed:
                _inventory.ForgetNetwork(happened.NetworkId);
                break;
            case EngineEventKind.ContainerSignalled when StopDrain.IsEnd(happened.Signal) && _stacks.Remove(happened.ContainerId):
                // If it survives the signal, the next listing brings it back.
                PublishSharers();
                break;
            case EngineEventKind.ContainerSignalled when _drain.OnSignal(happened.ContainerId, happened.Signal):
                EvaluateSignal(happened.ContainerId, happened.Signal);
                break;
            case EngineEventKind.NetworkDisconnected when happened.Driver == EngineNames.Driver && _runtimes.Forget(happened.ContainerId):
            case EngineEventKind.NetworkDisconnected when _findings.Ids.Contains(happened.ContainerId):
                Want(happened.ContainerId);
                break;
            case EngineEventKind.ContainerDied:
                _runtimes.Forget(happened.ContainerId);
                _findings.Forget(happened.ContainerId);
                _drain.Forget(happened.ContainerId);
                _labelled.Remove(happened.ContainerId);
                _inventory.Remove(happened.ContainerId);
                _stacks.Remove(happened.ContainerId);
                PublishInventory();
                break;
        }
    }

    private static bool IsLocal(string driver) => driver is not (EngineNames.Driver or EngineNames.NoneDriver);

    /// <summary>A partial inventory would let a mesh name win over that of a local container that has not been inspected yet.</summary>
    private void PublishInventory()
    {
        if (_awaited is { Count: 0 })
        {
            Context.System.EventStream.Publish(_inventory.Current);
            PublishSharers();
        }
    }

    /// <summary>Waits for the first inspections, so that a restart of the daemon does not withdraw the containers that it has yet to see.</summary>
    private void PublishSharers()
    {
        foreach (DescribeSharers change in _awaited is { Count: 0 } ? _stacks.Changes(_own.All.Select(own => own.Endpoint)) : [])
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
        _splitData.Follow(view);
        ImmutableArray<EndpointView> before = _stacks.WasUsed ? [.. _own.All.Select(own => own.Endpoint)] : [];
        foreach (string container in _own.Follow(view).Select(endpoint => endpoint.Record.ContainerId).Distinct())
        {
            if (_labelled.TryGetValue(container, out EngineContainerDetails? details))
            {
                Describe(details);
            }
        }

        // An endpoint may be new, or show only now what was sent before a sharer stopped.
        if (_stacks.WasUsed && !before.SequenceEqual(_own.All.Select(own => own.Endpoint)))
        {
            PublishSharers();
        }
    }

    /// <summary>Docker 28 connects a container some milliseconds before its first instruction.</summary>
    private void CorrectHosts(string containerId)
    {
        if (_engineRoot.Length == 0)
        {
            return;
        }

        try
        {
            _processes.CorrectHosts(_engineRoot, containerId);
        }
        catch (IOException failure)
        {
            string container = EndpointRecord.ShortId(containerId);
            Notify(ContainerProblems.HostsFileUnwritable.Raise(container, (container, reason: failure.Message)));
        }
    }

    private void OnListed(EngineListing listing, MeshView view)
    {
        SortedSet<string> wanted = new(_inventory.Compare(listing), StringComparer.Ordinal);
        wanted.UnionWith(_stacks.Compare(listing));
        wanted.UnionWith(_findings.Ids.Where(id => !_inventory.IsRunning(id)));
        wanted.UnionWith(_own.All.Where(own => own.Endpoint.HasExited).Select(own => own.Endpoint.Record.ContainerId).Where(_inventory.IsRunning));
        if (listing.First)
        {
            ImmutableSortedSet<string> ours = listing.Ours.Select(network => network.Id).ToImmutableSortedSet(StringComparer.Ordinal);
            IEnumerable<EngineContainer> concerned = listing.Containers.Where(container => container.Running
                && (EffectiveLabels.ConcernMesh(container.Labels) || container.Networks.Any(ours.Contains)));
            wanted.UnionWith(concerned.Select(container => container.Id));
        }

        Array.ForEach([.. wanted], Queue.Add);
        _awaited ??= wanted;
        PublishInventory();
        foreach (EngineNetwork network in listing.Ours)
        {
            foreach (EngineAttachment attachment in network.Attachments.Where(attachment => attachment.ContainerId.Length != 0))
            {
                Compare(view, attachment);
            }
        }

        _drain.UndrainSurvivors();
        StartSteps();
    }

    /// <summary>An endpoint that the mesh does not know is left to <see cref="CutOff"/>.</summary>
    private void Compare(MeshView view, EngineAttachment attachment)
    {
        EndpointId endpoint = EndpointId.Parse(attachment.EndpointId);
        EndpointView? known = view.Networks.Values
            .Select(one => one.Endpoints.GetValueOrDefault(endpoint))
            .FirstOrDefault(one => one is not null && one.Owner == view.Self);
        if (known is not null
            && (known.Record.ContainerId != attachment.ContainerId || known.Name != attachment.ContainerName || known.Record.Health == EndpointHealth.Joining))
        {
            Queue.Add(attachment.ContainerId);
        }
    }

    private void Want(string containerId)
    {
        Queue.Add(containerId);
        StartSteps();
    }

    protected override void StartSteps()
    {
        if (_view is null)
        {
            return;
        }

        foreach (string id in Queue.StartDue(Now))
        {
            Await(
                _engine.InspectContainerAsync(id, CancellationToken.None),
                details => new Inspected(id, details),
                failure => new NotInspected(id, failure.Message));
        }
    }

    private void OnInspected(Inspected inspected)
    {
        Queue.Succeeded(inspected.Id);
        if (inspected.Details is { Running: true } details)
        {
            if (_drain.IsStopping(inspected.Id))
            {
                details = details with { Health = EndpointHealth.Stopping };
            }

            if (IsOnMesh(details))
            {
                _runtimes.Check(details);
            }

            if (details.Labels.ContainsKey(EngineNames.NetworkLabel))
            {
                _labelled[inspected.Id] = details;
            }

            Describe(details);
            _inventory.Put(details, _view!);
        }
        else
        {
            _findings.Forget(inspected.Id);
            _labelled.Remove(inspected.Id);
            _stacks.Remove(inspected.Id);
            _inventory.Remove(inspected.Id);
        }

        _awaited?.Remove(inspected.Id);
        PublishInventory();
        StartSteps();
    }

    private void Describe(EngineContainerDetails details)
    {
        details = details with { Labels = ComposeJob.WithoutPorts(details.Labels) };
        ImmutableArray<PortRange> ports = ExposedPorts.Gather(details.ExposedPorts);
        (ImmutableArray<IngressPort> Ports, string? Problem)? ingress =
            details.Labels.TryGetValue(EngineNames.IngressLabel, out string? published) ? IngressLabel.Read(published) : null;
        bool sharesStack = SharedStacks.Shares(details.NetworkMode);
        LabelSelection labels = LabelSelection.Of(details.Labels, IsOnMesh(details) || sharesStack ? _options.LabelPrefixes.Add(WatchLabel.Name) : []);
        if (sharesStack)
        {
            _stacks.Put(details, [.. ports.Take(ExposedPorts.RangesMax)], labels.Replicated);
        }

        IEnumerable<EndpointView> own = _own.All.Select(one => one.Endpoint);
        string? stackOwner = sharesStack ? SharedStacks.OwnerOf(details.NetworkMode, own) : null;
        NetworkRecord[] networks = NetworksOf(details);
        _findings.Put(details, labels, networks, IsOnMesh(details), stackOwner);
        ContainerLabels marked = IsOnMesh(details) ? SplitData.Mark(labels.Replicated, details, _processes) : default;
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

    private NetworkRecord[] NetworksOf(EngineContainerDetails container)
    {
        IEnumerable<EndpointId> attached =
            LabelRequest.Read(EngineNames.NoneMode, container.Labels)?.EndpointsOf(container.Id) ?? [];
        return
        [
            .. from network in _view!.Networks.Values
               where container.Endpoints.Any(one => _view.Bindings.GetValueOrDefault(one.NetworkId) == network.Id)
                   || attached.Any(network.Endpoints.ContainsKey)
               select network.Record,
        ];
    }

    private bool IsOnMesh(EngineContainerDetails container) =>
        container.Labels.ContainsKey(EngineNames.NetworkLabel) || container.Endpoints.Any(endpoint => _view!.Bindings.ContainsKey(endpoint.NetworkId));

    /// <summary>A slow start holds the container's lock, so the inspection fails; the start event triggers another.</summary>
    private void OnNotInspected(NotInspected failed)
    {
        _awaited?.Remove(failed.Id);
        PublishInventory();
        if (Queue.Failed(failed.Id, Now) >= AttemptsMax)
        {
            Queue.Remove(failed.Id);
            Notify(ContainerProblems.NotInspected.Raise(failed.Id, (container: failed.Id, reason: failed.Reason)));
        }

        StartSteps();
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

    private void EvaluateSignal(string id, int signal) => Await(
        _engine.InspectContainerAsync(id, CancellationToken.None),
        details => new SignalEvaluated(id, details?.StopSignal == signal),
        _ => new SignalEvaluated(id, IsEnd: false));

    private sealed record Inspected(string Id, EngineContainerDetails? Details);

    private sealed record NotInspected(string Id, string Reason);

    private sealed record NetworkInspected(EngineNetwork[] Found);

    private sealed record SignalNoted(string Id);

    /// <param name="IsEnd">The signal is this container's stop signal.</param>
    private sealed record SignalEvaluated(string Id, bool IsEnd);
}
