using MeshNet.Actors.Health;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Networks;

namespace MeshNet.Actors.Docker.Labels;

/// <summary>Attaches running containers labelled <c>meshnet.network</c> and releases them; a restart waits for the release.</summary>
internal sealed class LabelsActor : WorkQueueActor
{
    private readonly IEngine _engine;
    private readonly IContainerProcesses _processes;
    private readonly Starts _starts;
    private readonly MeshActors _mesh;
    private readonly DockerOptions _options;
    private readonly SortedDictionary<string, LabelledContainer> _containers = new(StringComparer.Ordinal);

    /// <summary>
    /// When containers died that have not been attached since. A listing may still show them running, and adopting one would leave its next start unheld.
    /// </summary>
    private readonly SortedDictionary<string, TimeSpan> _died = new(StringComparer.Ordinal);
    private readonly ProblemReporter _problems = new(Context.System);
    private ContainerTable _table = ContainerTable.Empty;
    private IDisposable? _watch;
    private EngineDescription _description = new("", "/var/lib/docker");
    private MeshView? _view;
    private bool _isDetached;
    private bool _isEngineAway = true;
    private ImmutableArray<LabelStatus> _reported = [];

    public LabelsActor(IEngine engine, IContainerProcesses processes, MeshActors mesh, DockerOptions options)
        : base(new(options.Again, options.ContainersMax))
    {
        _engine = engine;
        _processes = processes;
        _starts = new(processes);
        _mesh = mesh;
        _options = options;
        Receive<EngineEvent>(OnEvent);
        Receive<ContainerTable>(table => _table = table);
        Receive<Starting>(starting => OnStarting(starting.Id));
        Receive<Seen>(OnSeen);
        Receive<Unseen>(OnUnseen);
        Receive<EngineListed>(OnListed);
        Receive<EngineAway>(_ => _isEngineAway = true);
        Receive<MeshView>(OnView);
        Receive<DetachLabelled>(_ => OnDetach());
        Receive<AttachDone>(OnAttached);
        Receive<ReleaseDone>(OnReleased);
        Receive<Terminated>(OnTerminated);
        Receive<ListingWanted>(Context.Parent.Tell);
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.System.EventStream.Subscribe<DetachLabelled>(Self);
        _mesh.Mesh.Tell(GetMeshView.Instance);
        WatchStarts();
    }

    /// <summary>Replaces the watch without a gap. Where the engine keeps its files is known only while it runs.</summary>
    private void WatchStarts()
    {
        IActorRef self = Self;
        IActorRef parent = Context.Parent;
        try
        {
            IDisposable watch = _processes.WatchStarts(id => self.Tell(new Starting(id), ActorRefs.NoSender), Unwatched);
            _watch?.Dispose();
            _watch = watch;
        }
        catch (IOException unwatched)
        {
            Unwatched(unwatched.Message);
        }

        void Unwatched(string reason) => parent.Tell(new Notice(LabelProblems.StartsUnwatched.Raise("", reason)), self);
    }

    protected override void PostStop()
    {
        _problems.Clear();
        _watch?.Dispose();
        _starts.ResumeAllProcesses();
    }

    /// <summary>A request actor that crashes sends no result, so stop it and treat its termination as the failure.</summary>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Stop);

    private void OnListed(EngineListed listed)
    {
        _view ??= listed.View;
        _isEngineAway = false;
        _table = listed.Containers;
        _description = listed.Listing.Engine;
        if (listed.Listing.First)
        {
            WatchStarts();
        }

        TimeSpan cutoff = listed.Began - _options.Grace;
        Dictionary<string, EngineContainer> listing = listed.Listing.Containers.ToDictionary(container => container.Id, StringComparer.Ordinal);
        foreach (string id in _died.Keys.Where(id => listed.Listing.First || _died[id] < cutoff).ToArray())
        {
            _died.Remove(id);
        }

        foreach (EngineContainer container in listed.Listing.Containers)
        {
            if (LabelTarget.Of(container) is not { } target || _died.ContainsKey(target.Id))
            {
                continue;
            }

            if (container.Running)
            {
                Adopt(target, listed.Listing.First);
            }
            else if (!_containers.ContainsKey(target.Id) && target.Endpoints.Any(IsOwn))
            {
                Release(_containers[target.Id] = new(target));
            }
        }
        foreach (LabelledContainer known in _containers.Values.ToArray())
        {
            bool runs = listing.TryGetValue(known.Id, out EngineContainer? container) && container.Running;
            if (!runs && !known.IsBusy && known.Since < cutoff)
            {
                Release(known);
            }
        }
        StartSteps();
    }

    private void Adopt(LabelTarget target, bool first)
    {
        if (!_containers.TryGetValue(target.Id, out LabelledContainer? known))
        {
            known = new(target);
            _containers.Add(target.Id, known);
            Enqueue(known);
            return;
        }
        known.Target = known.Target with { Name = target.Name, IsNameGenerated = target.IsNameGenerated };
        // The container may have restarted while the engine was unreachable. Attaching is idempotent, so repeat it.
        if (first && !known.IsBusy)
        {
            Enqueue(known);
        }
    }

    private void OnView(MeshView view)
    {
        bool hasRejoined = view.HasRejoinedSince(_view);
        _view = view;
        bool isDue = false;
        foreach (LabelledContainer failed in _containers.Values)
        {
            if (failed is { State: LabelState.Failed, HasFailed: true }
                && (hasRejoined || KnownOf(failed.Request) > failed.NetworksKnown))
            {
                Queue.Retry(failed.Id);
                isDue = true;
            }
        }

        if (isDue)
        {
            StartSteps();
        }
    }

    private void OnDetach()
    {
        _isDetached = true;
        foreach (LabelledContainer container in _containers.Values)
        {
            Release(container);
        }
    }

    private void OnAttached(AttachDone done)
    {
        if (!_containers.TryGetValue(done.ContainerId, out LabelledContainer? container) || !Sender.Equals(container.RequestActor))
        {
            return;
        }

        (container.Address, container.ProcessId, container.Search) = (done.Address, done.ProcessId, null);
        if (done.HasEnded)
        {
            // Its die event may have preceded its start event, so no other will follow. A listing finds any newer run.
            Release(container);
            Context.Parent.Tell(new ListingWanted());
        }
        else if (done.Error.Length == 0)
        {
            container.HasFailed = false;
            Queue.Succeeded(container.Id);
            Enter(container, LabelState.Attached, string.Join("; ", container.Request.Problems));
            if (container.Target.IsFromFile && !_isEngineAway)
            {
                // The first listing came while it was being attached.
                Enqueue(container);
            }
        }
        else
        {
            Retry(container, done.Error);
        }
        StartSteps();
    }

    private void OnTerminated(Terminated ended)
    {
        LabelledContainer? container = _containers.Values.FirstOrDefault(known => known.IsBusy && known.RequestActor.Equals(ended.ActorRef));
        if (container is null)
        {
            return;
        }

        Retry(container, "internal error, see the daemon's log");
        StartSteps();
    }

    private void OnReleased(ReleaseDone done)
    {
        if (!_containers.TryGetValue(done.ContainerId, out LabelledContainer? container) || !Sender.Equals(container.RequestActor))
        {
            return;
        }

        _containers.Remove(container.Id);
        // Look it up again: it may have been renamed or stopped. If it is starting, its process appears shortly.
        if (container.Again)
        {
            LookUp(container.Id, _starts.IsWaiting(container.Id) ? StartPhase.Begun : StartPhase.Started);
        }

        StartSteps();
    }

    /// <summary>Starts due retries and queued containers, up to the concurrency limit, and reports the status.</summary>
    protected override void StartSteps()
    {
        foreach (string id in Queue.StartDue(Now))
        {
            Attach(_containers[id], starting: false);
        }

        ReportStatus();
    }

    private void Enqueue(LabelledContainer container)
    {
        if (container.Request.Error.Length != 0)
        {
            Fail(container, container.Request.Error);
        }
        else
        {
            Queue.Add(container.Id);
            Enter(container, LabelState.Queued, container.Error);
        }
    }

    private void Attach(LabelledContainer container, bool starting)
    {
        _died.Remove(container.Id);
        if (container.Request.Error.Length != 0)
        {
            _starts.ResumeProcess(container.Id);
            Queue.Remove(container.Id);
            Fail(container, container.Request.Error);
            return;
        }

        if (_isDetached)
        {
            _starts.ResumeProcess(container.Id);
            Queue.Remove(container.Id);
            container.HasFailed = true;
            Fail(container, "'meshnet reset --leave' has detached it: finish the reset, or restart the daemon");
            return;
        }

        Queue.Start(container.Id);
        Enter(container, LabelState.Attaching, container.Error);
        ProcessSearch? process = container.Search = starting || _starts.IsWaiting(container.Id) ? _starts.Take(container.Id) : null;
        // Any other search is that of a run which has ended.
        _starts.ResumeProcess(container.Id);
        EngineDescription description = _description;
        container.Target = container.Target with { IsFromFile = container.Target.IsFromFile && starting };
        LabelTarget target = container.Target;
        container.RequestActor = Context.Watch(Context.ActorOf(
            PropsFactory.Create(() => new AttachRequestActor(_engine, _processes, description, _mesh, _options, target, process))));
    }

    private void Release(LabelledContainer container)
    {
        if (container.State == LabelState.Releasing)
        {
            return;
        }

        if (container.State == LabelState.Attaching)
        {
            Context.Stop(container.RequestActor);
        }

        Queue.Remove(container.Id);
        Enter(container, LabelState.Releasing, "");
        (container.ProcessId, container.Search) = (0, null);
        LabelTarget target = container.Target;
        container.RequestActor = Context.Watch(Context.ActorOf(
            PropsFactory.Create(() => new ReleaseRequestActor(_mesh, _options.Timeout, target.Id, target.Endpoints))));
        ReportStatus();
    }

    private void Retry(LabelledContainer container, string error)
    {
        container.HasFailed = true;
        Queue.Failed(container.Id, Now);
        Fail(container, error);
    }

    private void Fail(LabelledContainer container, string error)
    {
        container.NetworksKnown = KnownOf(container.Request);
        Enter(container, LabelState.Failed, error);
    }

    private static void Enter(LabelledContainer container, LabelState state, string error)
    {
        container.State = state;
        container.Since = Now;
        container.Error = error;
    }

    private void ReportStatus()
    {
        ImmutableArray<LabelStatus> status =
            [.. _containers.Values.Select(container => container.Status).OrderBy(line => line.Container, StringComparer.Ordinal)];
        if (status.SequenceEqual(_reported))
        {
            return;
        }

        _reported = status;
        _problems.Report(_containers.Values.Select(container => container.Problem).OfType<Problem>());
        Context.Parent.Tell(status);
    }

    /// <summary>How many of the requested networks exist.</summary>
    private int KnownOf(LabelRequest request) => _view is null ? 0 : request.Networks.Count(name => _view.Networks.Values.OpenByName(name) is not null);

    private bool IsOwn(EndpointId endpoint) =>
        _view is not null && _view.Networks.Values.Any(network =>
            network.Endpoints.TryGetValue(endpoint, out EndpointView? known) && known.Owner == _view.Self);

    private void OnEvent(EngineEvent happened)
    {
        string id = happened.ContainerId;
        switch (happened.Kind)
        {
            case EngineEventKind.ContainerRenamed:
                _starts.ResumeProcess(id);
                break;
            case EngineEventKind.NetworkConnected when happened.Driver == EngineNames.NoneDriver:
                Recall(id, StartPhase.Connected);
                break;
            case EngineEventKind.ContainerPrepared:
                OnStarting(id);
                break;
            case EngineEventKind.ContainerStarted
                when !_containers.TryGetValue(id, out LabelledContainer? known) || known.State == LabelState.Releasing:
                Recall(id, StartPhase.Started);
                break;
            case EngineEventKind.ContainerDied when _starts.IsWaiting(id) || (_containers.TryGetValue(id, out LabelledContainer? running) && _starts.IsLive(running)):
                // An earlier run has died. The start of this one has released it.
                break;
            case EngineEventKind.ContainerDied or EngineEventKind.ContainerDestroyed when _containers.TryGetValue(id, out LabelledContainer? ended):
                // Short runs can outpace a release: the run that was waiting for it has ended too.
                ended.Again = false;
                _died[id] = Now;
                _starts.ResumeProcess(id);
                Release(ended);
                break;
        }
    }

    /// <summary>Called about 70 ms before the first instruction, and perhaps twice. The event that the run before has died may still be on its way.</summary>
    private void OnStarting(string id)
    {
        Context.System.EventStream.Publish(new RuntimeStarting(id, _mesh.JoinHooks));
        if (!_containers.TryGetValue(id, out LabelledContainer? known))
        {
            Recall(id, StartPhase.Begun);
        }
        else if (known.State == LabelState.Releasing || (known.Target.IsBare && !_starts.IsLive(known)))
        {
            Restarts(known, StartPhase.Begun);
        }
    }

    /// <summary>Reads the labels from the table. If that lacks the container, asks the engine at once, because the start goes on meanwhile.</summary>
    private void Recall(string id, StartPhase phase)
    {
        if (_table.FindCurrent(id) is not { } container)
        {
            LookUp(id, phase);
        }
        else if (LabelTarget.Of(container) is { } target)
        {
            OnTarget(target, phase);
        }
    }

    private void LookUp(string id, StartPhase phase) => Await(
        _isEngineAway && phase == StartPhase.Begun
            ? _engine.FindStartingAsync(id, CancellationToken.None)
            : _engine.FindContainerAsync(id, CancellationToken.None),
        container => new Seen(id, container, phase),
        _ => new Unseen(id));

    private void OnUnseen(Unseen unseen)
    {
        _died.Remove(unseen.Id);
        _starts.ResumeProcess(unseen.Id);
        Context.Parent.Tell(new ListingWanted());
    }

    private void OnSeen(Seen seen)
    {
        if (seen.Container is null)
        {
            _starts.ResumeProcess(seen.Id);
        }
        else if (LabelTarget.Of(seen.Container) is { } target)
        {
            OnTarget(target, seen.Phase);
        }
    }

    private void OnTarget(LabelTarget target, StartPhase phase)
    {
        // If Docker adds networks too, let it number its interfaces first.
        if (phase == StartPhase.Begun && !target.IsBare)
        {
            return;
        }

        if (!_containers.TryGetValue(target.Id, out LabelledContainer? known))
        {
            known = new(target);
            _containers.Add(target.Id, known);
            Attach(known, starting: phase != StartPhase.Started);
        }
        else if (known.State == LabelState.Releasing || (phase == StartPhase.Connected && known.State is LabelState.Attached or LabelState.Failed && !_starts.IsLive(known)))
        {
            // The container is starting, so this state is from a previous run, whose exit may have been missed.
            Restarts(known, phase);
        }
        ReportStatus();
    }

    /// <summary>The container starts again: its previous run is released first.</summary>
    private void Restarts(LabelledContainer known, StartPhase phase)
    {
        Release(known);
        _died[known.Id] = Now;
        known.Again = true;
        if (known.Target.IsBare && phase != StartPhase.Started)
        {
            _starts.Begin(known.Id);
        }
    }

    private sealed record Starting(string Id);

    private sealed record Seen(string Id, EngineContainer? Container, StartPhase Phase);

    private sealed record Unseen(string Id);
}

/// <summary>On the event stream: release all labelled containers and attach no more, so the host can leave.</summary>
public sealed record DetachLabelled;
