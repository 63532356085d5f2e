using MeshNet.Actors.Docker.Describe;
using MeshNet.Actors.Docker.Inspect;
using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.Docker.Mirror;
using MeshNet.Actors.Docker.Repair;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Health;
using MeshNet.Actors.MeshNode;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Docker.Connection;

/// <summary>
/// Keeps a connection to the local Docker Engine, reconnecting indefinitely, and passes its events, listings and <see cref="ContainerTable"/> to the child actors. The
/// work queue's keys are the three constants below and the ids of containers to look up.
/// </summary>
public sealed class DockerActor : WorkQueueActor
{
    /// <summary>This step lasts until the first listing has succeeded.</summary>
    private const string ConnectKey = "/connect";
    private const string ListKey = "/list";
    private const string EndedKey = "/ended";

    /// <summary>With the default back-off, this many attempts to connect take about a minute.</summary>
    private const int FailuresAtBootMax = 35;

    /// <summary>A container run with <c>--rm</c> is gone after this delay and needs no lookup.</summary>
    private static readonly TimeSpan s_lookupDelay = TimeSpan.FromMilliseconds(200);

    private readonly IEngine _engine;
    private readonly MeshActors _mesh;
    private readonly DockerOptions _options;
    private readonly ILoggingAdapter _log;
    private readonly ProblemReporter _problems = new(Context.System);
    private readonly ImmutableArray<IActorRef> _children;
    private readonly IActorRef _labels;
    private readonly IActorRef _references;
    private readonly IActorRef _repair;
    private readonly CutOff _cutOff = new();
    private readonly OwnEndpoints _own = new();

    /// <summary>The running listing may miss these, so the children get them again after it.</summary>
    private readonly List<EngineEvent> _networkEvents = [];
    private ContainerTable _containers = ContainerTable.Empty;
    private EngineStream? _stream;
    private MeshView? _view;
    private MirrorReport? _mirrors;
    private ImmutableSortedSet<string> _ended = [with(StringComparer.Ordinal)];
    private ImmutableSortedSet<EndpointId> _missing = [];
    private DockerStatus _status = DockerStatus.Unknown;
    private long? _lastEvent;

    /// <summary>The events with timestamp <see cref="_lastEvent"/> that arrived before the current stream.</summary>
    private ImmutableArray<EngineEvent> _alreadySeen = [];
    private ImmutableArray<EngineEvent> _atLast = [];

    public DockerActor(
        IEngine engine, IContainerProcesses processes, IDurableStore store, MeshActors mesh, DockerOptions options,
        IProcessTable? processTable = null)
        : base(new(options.Again))
    {
        _engine = engine;
        _mesh = mesh;
        _options = options;
        _log = Context.GetLogger();
        _repair = Child("repair", () => new RepairActor(engine, processes, store, options));
        _references = Child("references", () => new ReferencesActor(processes, mesh.Mesh, _repair, options));

        // The child may start only after the first publication, and the repairer waits for its answer to that.
        Context.System.EventStream.Subscribe<InspectedContainers>(_references);
        _labels = Child("labels", () => new LabelsActor(engine, processes, mesh, options));
        IActorRef inspector = Child("inspect", () => new InspectActor(engine, options));
        Child("ports", () => new ClosedPortsActor(mesh.Gateway));

        // The inspector comes last, so that the others get an event before the inspection that it causes.
        _children =
        [
            Child("mirror", () => new MirrorActor(engine, mesh, options)),
            _labels,
            Child("describe", () => new DescribeActor(engine, processes, inspector, mesh, options)),
            .. processTable is null ? [] : new[] { Child("exits", () => new ExitWatchActor(processTable, mesh.Mesh)) },
            inspector,
        ];
        Receive<Happened>(happened => OnHappened(happened.Event), happened => happened.Stream == _stream && !IsRepeated(happened.Event));
        Receive<Happened>(_ => { });
        Receive<StreamEnded>(ended => OnLost(ended.Stream, ended.Reason));
        Receive<ListingWanted>(_ => ListSoon());
        Receive<Listed>(OnListed);
        Receive<ListFailed>(OnListFailed);
        Receive<LookupWanted>(wanted => Want(wanted.ContainerId));
        Receive<LookedUp>(OnLookedUp);
        Receive<LookupFailed>(OnLookupFailed);
        Receive<MeshView>(OnView);
        Receive<Notice>(OnNotice);
        Receive<MirrorReport>(report => _mirrors = report);
        Receive<ImmutableArray<LabelStatus>>(containers => _status = _status with { Containers = containers });
        Receive<GetDockerStatus>(_ => Sender.Tell(_status with { Networks = _mirrors?.Lines ?? [] }));
        Receive<Acknowledged>(_ => { });

        // A host that is still joining has nothing to reconcile with yet.
        Receive<Refused>(refused => refused.Code == RefusalCode.StillJoining, _ => { });
        Receive<Refused>(refused => OnNotice(new(DockerProblems.CheckFailed.Raise("", (what: "Docker's state could not be reconciled with the mesh", error: refused.Reason)))));
    }

    public static FeatureActor Feature(IEngine engine, IContainerProcesses processes) =>
        FeatureActor.Of("docker-events", (setup, parts) => new DockerActor(
            engine, processes, setup.Adapters.Store, parts.Actors, setup.Docker, setup.Adapters.ProcessTable));

    protected override SupervisorStrategy SupervisorStrategy() => new RestartWithBackOff();

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.System.EventStream.Subscribe<Notice>(Self);
        _mesh.Mesh.Tell(GetMeshView.Instance);
        Want(ConnectKey);
    }

    protected override void PostStop()
    {
        _stream?.Dispose();
        _problems.Clear();
    }

    protected override void StartSteps()
    {
        foreach (string key in Queue.StartDue(Now))
        {
            switch (key)
            {
                case ConnectKey:
                    Connect();
                    break;
                case ListKey:
                    List();
                    break;
                case EndedKey:
                    CheckEnded();
                    break;
                default:
                    LookUp(key);
                    break;
            }
        }
    }

    private static IActorRef Child<T>(string name, Func<T> create)
        where T : ActorBase => Context.ActorOf(PropsFactory.Create(create), name);

    private void Want(string key)
    {
        Queue.Add(key);
        StartSteps();
    }

    /// <summary>
    /// Listing waits for the first view, because there is nothing to compare it with before. A listing also brings each
    /// stage of a rejoin to the repairer.
    /// </summary>
    private void OnView(MeshView view)
    {
        bool isDue = view.Rejoin != _view?.Rejoin;
        _view = view;
        _own.Follow(view);
        if (isDue)
        {
            Want(ListKey);
        }
        else if (_cutOff.CanEvaluateMore(view))
        {
            ListSoon();
        }
    }

    /// <summary>Subscribes before listing, so that any change in between shows up in at least one of the two.</summary>
    private void Connect()
    {
        IActorRef self = Self;
        _alreadySeen = _atLast;
        _stream?.Dispose();
        _stream = EngineStream.Open(
            _engine,
            _lastEvent,
            (stream, happened) => self.Tell(new Happened(stream, happened), ActorRefs.NoSender),
            (stream, reason) => self.Tell(new StreamEnded(stream, reason), ActorRefs.NoSender));
        Want(ListKey);
    }

    /// <summary>Docker's <c>since</c> is inclusive, so events with the last timestamp are replayed.</summary>
    private bool IsRepeated(EngineEvent happened) => _alreadySeen.Contains(happened);

    private void OnHappened(EngineEvent happened)
    {
        // The cursor never moves back, even if the clock does: Docker can replay only what follows it.
        if (_lastEvent is null || happened.TimeNanoseconds > _lastEvent)
        {
            (_lastEvent, _atLast) = (happened.TimeNanoseconds, [happened]);
        }
        else if (happened.TimeNanoseconds == _lastEvent)
        {
            _atLast = _atLast.Add(happened);
        }

        bool isOfNetwork = happened.Kind is EngineEventKind.NetworkCreated or EngineEventKind.NetworkDestroyed;
        if (isOfNetwork && Queue.IsRunning(ListKey))
        {
            _networkEvents.Add(happened);
        }

        UpdateContainers(happened);
        Publish(happened);
        Context.System.EventStream.Publish(happened);
        if (happened.Kind == EngineEventKind.ContainerDestroyed)
        {
            // No reply needed: a host that has left the mesh refuses, and has nothing to forget.
            _mesh.Mesh.Tell(new ForgetContainer(happened.ContainerId), ActorRefs.NoSender);
        }

        if (happened.Kind == EngineEventKind.NetworkDestroyed && happened.Driver != EngineNames.Driver)
        {
            // Nothing else reports the removal of an IPAM-only network, and its subnet stays allocated until the mesh learns of it.
            ListSoon();
        }

        if (happened.Kind is not (EngineEventKind.ContainerDied or EngineEventKind.NetworkDisconnected))
        {
            return;
        }

        // Docker calls the plugin itself; check shortly whether that call was lost.
        _ended = _ended.Add(happened.ContainerId);
        Queue.AddAt(EndedKey, Now + _options.ListDelay);
    }

    private void UpdateContainers(EngineEvent happened)
    {
        string id = happened.ContainerId;
        switch (happened.Kind)
        {
            case EngineEventKind.ContainerCreated or EngineEventKind.ContainerRenamed:
                PublishContainers(_containers.CreatedOrRenamed(id, Now));
                Want(id);
                break;
            case EngineEventKind.ContainerDestroyed:
                PublishContainers(_containers.Removed(id, Now));
                Queue.Remove(id);
                break;
            case EngineEventKind.NetworkConnected or EngineEventKind.NetworkDisconnected when happened.Driver == EngineNames.Driver && id.Length > 0:
            case EngineEventKind.ContainerDied or EngineEventKind.ContainerStopped:
                Queue.AddAt(id, Now + s_lookupDelay);
                break;
        }
    }

    /// <summary>Events lack the labels and networks. The list call has them, and does not wait for the container's lock.</summary>
    private void LookUp(string id)
    {
        TimeSpan began = Now;
        Await(_engine.FindContainerAsync(id, CancellationToken.None), container => new LookedUp(id, container, began), _ => new LookupFailed(id));
    }

    private void OnLookedUp(LookedUp found)
    {
        Queue.Succeeded(found.Id);
        PublishContainers(_containers.LookedUp(found.Id, found.Container, found.Began));
        StartSteps();
    }

    /// <summary>One listing replaces all lookups that failed, and reports the engine's error if that lasts.</summary>
    private void OnLookupFailed(LookupFailed failed)
    {
        Queue.Remove(failed.Id);
        ListSoon();
    }

    private void PublishContainers(ContainerTable containers)
    {
        _containers = containers;
        _labels.Tell(containers);
        _references.Tell(containers);
        _repair.Tell(containers);
        Context.System.EventStream.Publish(containers);
    }

    private void CheckEnded()
    {
        Queue.Succeeded(EndedKey);
        ImmutableSortedSet<string> ended = _ended;
        _ended = ended.Clear();
        if (_cutOff.Has(ended) || _own.All.Any(own => ended.Contains(own.Endpoint.Record.ContainerId)))
        {
            Want(ListKey);
        }
    }

    private void OnLost(EngineStream stream, string reason)
    {
        if (stream != _stream)
        {
            return;
        }

        _stream.Dispose();
        _stream = null;
        Queue.Remove(ListKey);
        LogLoss(reason, Queue.Failed(ConnectKey, Now, _options.Reconnect));
        _status = _status with { Reachable = false, Error = reason };
        ReportProblems();
        Publish(new EngineAway());
        _repair.Tell(new EngineAway());
    }

    /// <summary>At a boot the daemon starts before dockerd, so waiting for that is no warning at first.</summary>
    private void LogLoss(string reason, int failures)
    {
        bool wasConnected = _status.Version.Length > 0;
        if (failures == (wasConnected ? 1 : FailuresAtBootMax))
        {
            _log.Warning("{0}", reason);
        }
        else if (failures == 1)
        {
            _log.Info("waiting for Docker: {0}", reason);
        }
    }

    private void ListSoon() => Queue.AddAt(ListKey, Now + _options.ListDelay);

    private void List()
    {
        if (_stream is null || _view is null)
        {
            // Connecting and the first view each ask for a listing.
            Queue.Remove(ListKey);
            return;
        }

        _networkEvents.Clear();
        (EngineStream stream, MeshView before, TimeSpan began) = (_stream, _view, Now);
        SortedSet<NetworkId> attached = [.. _own.All.Select(own => own.Network.Id)];
        Await(
            EngineListing.TakeAsync(_engine, first: !_status.Reachable, id => before.Bindings.TryGetValue(id, out NetworkId bound) && attached.Contains(bound)),
            success: listing => new Listed(stream, listing, began, before),
            failure: failure => new ListFailed(stream, failure.Message, failure is EngineException { Fault: EngineFault.Unreachable }));
    }

    private void OnListed(Listed listed)
    {
        if (listed.Stream != _stream)
        {
            return;
        }

        Queue.Succeeded(ConnectKey);
        Queue.Succeeded(ListKey, pauseUntil: Now + _options.ListDelay);
        Queue.AddAt(ListKey, Now + _options.ListInterval);
        if (!_status.Reachable)
        {
            _log.Info("connected to Docker, {0}", EngineDescription.Describe(listed.Listing.Engine.Version));
        }

        _status = _status with { Reachable = true, Error = "", Version = listed.Listing.Engine.Version };
        Reconcile(listed);
        _containers = _containers.Listed(listed.Listing.Containers, listed.Began);
        Context.System.EventStream.Publish(_containers);
        EngineListed complete = new(listed.Listing, listed.Began, _view!, _containers);
        _references.Tell(complete);
        _repair.Tell(complete);
        Publish(complete);
        _networkEvents.ForEach(Publish);
        bool isOpen = _cutOff.Review(listed.Listing, _view!);
        _repair.Tell(new CutOffListed(_view!, _cutOff.Found));
        ReportProblems();
        if (isOpen)
        {
            ListSoon();
        }
    }

    private void OnListFailed(ListFailed failed)
    {
        if (failed.Stream != _stream)
        {
            return;
        }

        if (failed.Unreachable)
        {
            OnLost(failed.Stream, failed.Reason);
            return;
        }
        _status = _status with { Error = $"its containers and networks could not be listed: {failed.Reason}" };
        ReportProblems();
        Queue.Failed(ListKey, Now);
        StartSteps();
    }

    private void Reconcile(Listed listed)
    {
        // The clock starts with the daemon, so state from a previous run has time zero and is checked from the first listing on.
        TimeSpan cutoff = listed.Began > _options.Grace ? listed.Began - _options.Grace : TimeSpan.FromTicks(1);
        ReconcileEngine request = EngineComparison.Request(listed.Listing, cutoff);
        ImmutableArray<(NetworkView Network, EndpointView Endpoint)> missing = EngineComparison.Missing(listed.Before, request).ToImmutableArray();
        // Docker drops an endpoint just before it calls the plugin, so wait for a second listing. At the first listing the call was already missed.
        ImmutableArray<(NetworkView Network, EndpointView Endpoint)> dead = missing.Where(found => listed.Listing.First || _missing.Contains(found.Endpoint.Id)).ToImmutableArray();
        ImmutableArray<EndpointId> spared = missing.Except(dead).Select(found => found.Endpoint.Id).ToImmutableArray();
        _missing = [.. spared];
        if (!spared.IsEmpty)
        {
            ListSoon();
        }

        _mesh.Mesh.Tell(request with { Endpoints = request.Endpoints.Union(spared), Unrecorded = [.. EngineComparison.Unrecorded(listed.Before, listed.Listing)] });
        foreach ((NetworkView network, EndpointView endpoint) in dead)
        {
            EndpointRecord record = endpoint.Record;
            _log.Info(
                "endpoint {0} ({1}) of network {2} was removed: its container stopped while Docker could not notify "
                    + "meshnet",
                record.Name,
                network.Record.TextOf(record.Address),
                network.Record.Name);
            _mesh.Gateway.Tell(new DisconnectGatewayBridge(endpoint.Id));
            _mesh.Driver.Tell(new RemoveLink(network.Id, endpoint.Id));
        }
    }

    private void ReportProblems() => _problems.Report(_status.Error.Length > 0 ? [DockerProblems.Unreachable.Raise("", _status.Error)] : _cutOff.ProblemsAt(_view?.Rejoin));

    private void OnNotice(Notice notice)
    {
        if (ProblemBoard.Of(Context.System).Announce(notice.Problem))
        {
            _log.Warning("{0}", notice.Problem);
        }
    }

    private void Publish(object message)
    {
        foreach (IActorRef child in _children)
        {
            child.Tell(message);
        }
    }

    private sealed record LookedUp(string Id, EngineContainer? Container, TimeSpan Began);

    private sealed record LookupFailed(string Id);

    private sealed record Happened(EngineStream Stream, EngineEvent Event);

    private sealed record StreamEnded(EngineStream Stream, string Reason);

    private sealed record Listed(EngineStream Stream, EngineListing Listing, TimeSpan Began, MeshView Before);

    private sealed record ListFailed(EngineStream Stream, string Reason, bool Unreachable);
}
