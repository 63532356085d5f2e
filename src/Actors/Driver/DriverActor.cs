namespace MeshNet.Actors.Driver;

/// <summary>
/// Reconciles this host's kernel with the replica, with one <see cref="NetworkActor"/> per network that has a local endpoint or leftover kernel state. It does nothing
/// before the first view, so that an empty replica cannot disconnect running containers.
/// </summary>
public sealed class DriverActor : ReceiveActor, IWithTimers, IBlocks
{
    private const string ReconcileTimer = "reconcile";
    private const string ExpireTimer = "expire";
    private const string GuardTimer = "guard";

    private readonly IOverlayKernel _kernel;
    private readonly ISandboxLocator _sandboxes;
    private readonly DriverSettings _settings;
    private readonly IActorRef _mesh;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SortedDictionary<NetworkId, DriverChild> _children = [];
    private readonly WaitingRequests _waiting;
    private readonly GuardReconciler _guard;
    private readonly BackOff _guardBackOff;
    private readonly ResyncQueue _resyncs;

    /// <summary>The multicast groups last reported to the mesh, by network.</summary>
    private readonly SortedDictionary<NetworkId, ImmutableArray<MacAddress>> _listening = [];
    private MeshView? _view;
    private MeshView? _applied;
    private bool _viewIsNew;
    private IDisposable? _watch;
    private DriverCounters _former = new();
    private ImmutableSortedSet<NetworkId> _published = [];
    private long _childCount;

    /// <param name="mesh">Answers <see cref="GetMeshView"/>.</param>
    public DriverActor(IOverlayKernel kernel, ISandboxLocator sandboxes, DriverSettings settings, IActorRef mesh)
    {
        _mesh = mesh;
        _kernel = kernel;
        _sandboxes = sandboxes;
        _settings = settings;
        _waiting = new(settings.NetworkTimeout);
        _guard = new(kernel, _log);
        _guardBackOff = new(settings.RetryDelayMin, settings.RetryDelayMax);
        _resyncs = new(ResyncNetwork);

        Receive<MeshView>(OnView);
        Receive<ApplyView>(_ => Apply());
        Receive<PrepareLink>(request => Route(request.Network, request));
        Receive<AttachLink>(request => Route(request.Network, request));
        Receive<RemoveLink>(Remove);
        Receive<ObjectsDeleted>(deleted => _children.GetValueOrDefault(deleted.Network)?.Actor.Tell(deleted));
        Receive<NetworkSnapshot>(OnSnapshot);
        Receive<NetworkIdle>(OnIdle);
        Receive<Terminated>(OnTerminated);
        Receive<Reconcile>(_ => OnReconcile());
        Receive<Expire>(_ => OnExpire());
        Receive<GuardLost>(_ => OnGuardLost());
        Receive<ResyncGuard>(_ => Guard(_guard.Look));
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _listening.Clear());
        Receive<GetDriverStatus>(_ => Sender.Tell(Status()));
        Receive<CountOverlays>(_ => Sender.Tell(new OverlayCount(_children.Count)));
    }

    public static Props Props(IOverlayKernel kernel, ISandboxLocator sandboxes, DriverSettings settings, IActorRef mesh) =>
        PropsFactory.Create(() => new DriverActor(kernel, sandboxes, settings, mesh));

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        IActorRef self = Self;
        _watch = _kernel.Watch(network => self.Tell(new ObjectsDeleted(network)), () => self.Tell(new GuardLost()));
        Timers.StartPeriodicTimer(ReconcileTimer, new Reconcile(), _settings.ReconcileInterval);
        // Request the view, so that a restarted actor need not wait for the next change.
        _mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop()
    {
        _watch?.Dispose();
        Context.System.EventStream.Unsubscribe(Self);
    }

    /// <summary>A failed child has hit a bug, so discard its state and rebuild it from the kernel and the view.</summary>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Stop);

    /// <summary>Coalesces views: in a large mesh they arrive faster than they can be applied, so only the newest of a burst is.</summary>
    private void OnView(MeshView view)
    {
        _view = view;
        if (!_viewIsNew)
        {
            _viewIsNew = true;
            Self.Tell(new ApplyView());
        }
    }

    private void Apply()
    {
        MeshView view = _view!;
        MeshView? last = _applied;
        _viewIsNew = false;
        _applied = view;
        Guard(() => _guard.Show(view));
        foreach (NetworkView network in view.Networks.ChangedSince(last?.Networks).Select(view.Networks.GetValueOrDefault).OfType<NetworkView>())
        {
            if (!_children.ContainsKey(network.Id)
                && NetworkView.EndpointChanges(last?.Networks.GetValueOrDefault(network.Id), network).Any(change => change.New?.Owner == view.Self))
            {
                Adopt(network.Id);
            }
        }

        if (last is null)
        {
            AdoptLeftOvers();
        }

        foreach ((NetworkId network, DriverChild child) in _children)
        {
            child.Show(network, view);
        }

        foreach ((NetworkId network, object request, IActorRef asker) in _waiting.Take(view.Networks.ContainsKey))
        {
            Forward(network, request, asker);
        }

        Publish();
    }

    private void OnGuardLost()
    {
        if (!Timers.IsTimerActive(GuardTimer))
        {
            Timers.StartSingleTimer(GuardTimer, new ResyncGuard(), _settings.LinkEventDelay);
        }
    }

    private void Guard(Action action)
    {
        long repairs = _guard.Counters.Repairs;
        action();
        if (_guard.Counters.Repairs > repairs)
        {
            PublishRepair("", $"the VXLAN port's firewall rules were changed outside meshnet; repaired: {_guard.LastRepair}");
        }

        if (_guard.Faults.IsEmpty)
        {
            _guardBackOff.Reset();
        }
        else if (!Timers.IsTimerActive(GuardTimer))
        {
            Timers.StartSingleTimer(GuardTimer, new ResyncGuard(), _guardBackOff.Next());
        }
    }

    private void Route(NetworkId network, object request)
    {
        if (_children.ContainsKey(network) || _view?.Networks.ContainsKey(network) == true)
        {
            Forward(network, request, Sender);
            return;
        }

        _waiting.Add(network, request, Sender, Now);
        if (!Timers.IsTimerActive(ExpireTimer))
        {
            Timers.StartSingleTimer(ExpireTimer, new Expire(), _settings.NetworkTimeout);
        }
    }

    private void Forward(NetworkId network, object request, IActorRef asker)
    {
        if (Adopt(network) is { } refusal)
        {
            asker.Tell(new Refused(refusal));
            return;
        }

        DriverChild child = _children[network];
        child.Show(network, _view!);
        child.Requests++;
        child.Actor.Tell(request, asker);
        Publish();
    }

    private void Remove(RemoveLink request)
    {
        if (_children.TryGetValue(request.Network, out DriverChild? child))
        {
            child.Requests++;
            child.Actor.Forward(request);
        }
        else
        {
            Sender.Tell(Acknowledged.Instance);
        }
    }

    /// <summary>Gives the network an actor unless it has one. Two networks with one VNI cannot share a host's kernel (R13).</summary>
    /// <returns>Null on success, else the reason.</returns>
    private string? Adopt(NetworkId network)
    {
        if (_children.ContainsKey(network))
        {
            return null;
        }

        NetworkRecord? record = _view!.Networks.GetValueOrDefault(network)?.Record;
        NetworkView? rival = record is null ? null : _children.Keys
            .Select(other => _view.Networks.GetValueOrDefault(other))
            .FirstOrDefault(other => other is not null && other.Record.Vni == record.Vni);
        if (rival is not null)
        {
            string refusal = $"network {record!.Name} has the same VNI, {record.Vni}, as network {rival.Record.Name}, which this host uses: "
                + $"to use it here, first remove the last container of {rival.Record.Name} on this host";
            _log.Warning("{0}", refusal);
            return refusal;
        }

        MeshView view = _view;
        Props props = PropsFactory.Create(() => new NetworkActor(network, view, _kernel, _sandboxes, _settings));
        IActorRef actor = Context.ActorOf(props, $"network-{network.ToShortString()}-{++_childCount}");
        Context.Watch(actor);
        _children.Add(network, new DriverChild(actor, view));
        return null;
    }

    private bool HasLocals(NetworkView? network) =>
        network is not null && network.Endpoints.Values.Any(endpoint => endpoint.Owner == _view!.Self);

    private void AdoptLeftOvers()
    {
        try
        {
            foreach (NetworkId network in _kernel.List())
            {
                Adopt(network);
            }
        }
        catch (IOException exception)
        {
            _log.Error(exception, "the overlays of this host cannot be listed; retrying at the next reconcile");
        }
    }

    private void OnSnapshot(NetworkSnapshot snapshot)
    {
        if (_children.TryGetValue(snapshot.Network, out DriverChild? child) && child.Actor.Equals(Sender))
        {
            if (snapshot.Counters.Repairs > (child.Snapshot?.Counters.Repairs ?? 0))
            {
                string name = snapshot.Plan?.Name ?? snapshot.Network.ToShortString();
                PublishRepair(name, $"the kernel state of network {name} was changed outside meshnet; repaired: {snapshot.LastRepair}");
            }

            child.Snapshot = snapshot;
            ReportListening(snapshot.Network, snapshot.Groups);
            _resyncs.Heard(snapshot.Network);
        }
    }

    private void ReportListening(NetworkId network, ImmutableArray<MacAddress> groups)
    {
        if (!_listening.TryGetValue(network, out ImmutableArray<MacAddress> reported))
        {
            reported = _view?.Networks.GetValueOrDefault(network)?.Listening.GetValueOrDefault(_view.Self, []) ?? [];
        }

        if (!reported.SequenceEqual(groups))
        {
            _listening[network] = groups;
            _mesh.Tell(new DescribeListening(network, groups));
        }
    }

    private static void PublishRepair(string network, string repair) => Context.System.EventStream.Publish(new MeshEvent(EventKind.Repaired, network, repair));

    private void OnIdle(NetworkIdle idle)
    {
        if (_children.TryGetValue(idle.Network, out DriverChild? child)
            && child.Actor.Equals(Sender)
            && child.Requests == idle.Requests
            && !HasLocals(_view?.Networks.GetValueOrDefault(idle.Network)))
        {
            Context.Unwatch(child.Actor);
            Context.Stop(child.Actor);
            Dismiss(idle.Network, child);
        }
    }

    private void OnTerminated(Terminated terminated)
    {
        foreach ((NetworkId network, DriverChild child) in _children.Where(pair => pair.Value.Actor.Equals(terminated.ActorRef)).ToList())
        {
            _log.Error("network {0}: its actor failed and is restarted at the next reconcile", network.ToShortString());
            Dismiss(network, child);
        }
    }

    private void Dismiss(NetworkId network, DriverChild child)
    {
        _former += child.Snapshot?.Counters ?? new();
        _children.Remove(network);
        _listening.Remove(network);
        _resyncs.Heard(network);
        Publish();
    }

    private void OnReconcile()
    {
        if (_view is not { } view)
        {
            return;
        }

        foreach (NetworkView network in view.Networks.Values)
        {
            if (!_children.ContainsKey(network.Id) && HasLocals(network))
            {
                Adopt(network.Id);
            }
        }

        Guard(_guard.Look);
        AdoptLeftOvers();
        _resyncs.Begin(_children.Keys);
        Publish();
    }

    private bool ResyncNetwork(NetworkId network)
    {
        DriverChild? child = _children.GetValueOrDefault(network);
        child?.Actor.Tell(new ResyncOverlay(IsPeriodic: true));
        return child is not null;
    }

    private void OnExpire()
    {
        if (_waiting.Expire(Now) is { } delay)
        {
            Timers.StartSingleTimer(ExpireTimer, new Expire(), delay);
        }
    }

    private void Publish()
    {
        if (!_published.SequenceEqual(_children.Keys))
        {
            _published = [.. _children.Keys];
            Context.System.EventStream.Publish(new DataPathNetworks(_published));
        }
    }

    private DriverStatus Status()
    {
        NetworkSnapshot[] snapshots = [.. _children.Values.Select(child => child.Snapshot).OfType<NetworkSnapshot>()];
        return new(
            [.. snapshots.Select(snapshot => NetworkStatusBuilder.Build(snapshot, _view))],
            snapshots.Aggregate(_former + _guard.Counters, (sum, snapshot) => sum + snapshot.Counters))
        {
            Guard = _guard.Status(),
        };
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private sealed record ApplyView;

    private sealed record Reconcile;

    private sealed record GuardLost;

    private sealed record ResyncGuard;

    private sealed record Expire;
}
