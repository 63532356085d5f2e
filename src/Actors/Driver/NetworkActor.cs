namespace MeshNet.Actors.Driver;

/// <summary>Reconciles one overlay on this host with the replica. Level-triggered: every plan comes from the newest view.</summary>
internal sealed class NetworkActor : ReceiveActor, IWithTimers, IBlocks
{
    private const string RetryTimer = "retry";
    private const string ResyncTimer = "resync";
    private const string MissingTimer = "missing";

    private readonly NetworkId _network;
    private readonly NetworkKernel _kernel;
    private readonly ISandboxLocator _sandboxes;
    private readonly DriverSettings _settings;
    private readonly LocalEndpoints _locals = new();
    private readonly NetworkPlanner _planner = new();
    private NetworkView? _replicated;
    private ImmutableSortedSet<EndpointId> _own = [];
    private MeshView _view;
    private bool _viewIsNew;
    private long _requests;
    private ImmutableSortedSet<EndpointId> _missing = [];
    private ImmutableSortedSet<EndpointId> _fitting = [];
    private ImmutableSortedSet<string> _unknownPorts = [];
    private ImmutableSortedDictionary<EndpointId, string> _notes = ImmutableSortedDictionary<EndpointId, string>.Empty;

    public NetworkActor(NetworkId network, MeshView view, IOverlayKernel kernel, ISandboxLocator sandboxes, DriverSettings settings)
    {
        _network = network;
        _view = view;
        _kernel = new NetworkKernel(network, kernel, Context.GetLogger(), new BackOff(settings.RetryDelayMin, settings.RetryDelayMax));
        _sandboxes = sandboxes;
        _settings = settings;
        Replicate();

        Receive<MeshView>(OnView);
        Receive<ApplyView>(_ => Step(Apply));
        Receive<ResyncOverlay>(resync => Step(() => Resync(resync.IsPeriodic)));
        Receive<ObjectsDeleted>(_ => OnObjectsDeleted());
        Receive<PrepareLink>(request => Step(() => MakeLink(
            request.Link, (kernel, plan) => kernel.PrepareLink(plan, request.Link))));
        Receive<AttachLink>(request => Step(() => MakeLink(
            request.Link, (kernel, plan) => kernel.AttachLink(plan, request.Link, request.ProcessId))));
        Receive<RemoveLink>(request => Step(() => Remove(request.Endpoint)));
        Receive<ConfirmMissing>(_ => Step(Locate));
        Receive<SandboxFound>(found => Step(() => Reattach(found)));
        Receive<MisconfiguredFound>(found => Step(() => Fit(found)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Step(() => Resync(periodic: false));

    /// <summary>Coalesces the views that arrived during a kernel operation into one step.</summary>
    private void OnView(MeshView view)
    {
        if (!_viewIsNew)
        {
            _viewIsNew = true;
            Self.Tell(new ApplyView());
        }

        _view = view;
    }

    /// <summary>Runs a step, then schedules a retry on failure, reports the state, and tells the parent if nothing is left.</summary>
    private void Step(Action action)
    {
        action();
        if (_kernel.NeedsRetry && !Timers.IsTimerActive(RetryTimer))
        {
            Timers.StartSingleTimer(RetryTimer, new ResyncOverlay(IsPeriodic: false), _kernel.NextRetryDelay());
        }

        Context.Parent.Tell(new NetworkSnapshot(
            _network, _kernel.Plan, Error(), _kernel.Faults, _unknownPorts, _notes, _kernel.Counters, _kernel.LastRepair)
        {
            Groups = _kernel.Groups,
            FastPathError = _kernel.FastPathError,
        });
        if (_kernel.IsAbsent && _locals.IsSettled)
        {
            Context.Parent.Tell(new NetworkIdle(_network, _requests));
        }
    }

    private void OnObjectsDeleted()
    {
        if (!Timers.IsTimerActive(ResyncTimer))
        {
            Timers.StartSingleTimer(ResyncTimer, new ResyncOverlay(IsPeriodic: false), _settings.LinkEventDelay);
        }
    }

    private void Apply()
    {
        Replicate();
        RemoveDoomed();
        if (_locals.Current.IsEmpty || MakePlan() is not { } plan || !_kernel.TryChange(plan))
        {
            Resync(periodic: false);
        }
    }

    private void Replicate()
    {
        _viewIsNew = false;
        NetworkView? network = _view.Networks.GetValueOrDefault(_network);
        foreach (ItemChange<EndpointId, EndpointView> change in NetworkView.EndpointChanges(_replicated, network))
        {
            _own = change.New?.Owner == _view.Self ? _own.Add(change.Key) : _own.Remove(change.Key);
        }

        _replicated = network;
        _locals.Replicate(_own);
        _notes = _notes.RemoveRange(_notes.Keys.Where(endpoint => !_locals.Current.Contains(endpoint)));
    }

    private NetworkPlan? MakePlan() => _view.Networks.TryGetValue(_network, out NetworkView? network)
        ? _planner.Plan(_view, network, _locals.Current, _locals.Claimed, _kernel.Survey)
        : null;

    private string Error() =>
        !_view.Networks.ContainsKey(_network) ? "the network is no longer in the mesh" : "this host has no VXLAN address in the mesh yet";

    /// <summary>Compares everything, repairs what differs, and removes the overlay when this host no longer has anything on it.</summary>
    private void Resync(bool periodic)
    {
        NetworkPlan? plan = MakePlan();
        bool isUsed = !_locals.Current.IsEmpty || !_kernel.Inspect().IsEmpty;
        ImmutableArray<OverlayPort> ports = isUsed && plan is not null ? _kernel.Reconcile(plan) : _kernel.Inspect();
        PortReview review = _locals.Review(ports, periodic);
        _unknownPorts = review.Unknown;
        RemoveDoomed();
        Suspect(review.Missing);
        FindMisconfigured(plan, ports);
        if (_locals.Current.IsEmpty && !_kernel.NeedsRetry && ports.All(port => review.Doomed.Contains(port.Name)))
        {
            _kernel.Delete();
        }
    }

    private void MakeLink(OverlayLink link, Func<IOverlayKernel, NetworkPlan, OverlayReport> make)
    {
        _requests++;
        EndpointId endpoint = link.Endpoint;
        bool isNew = !_locals.Current.Contains(endpoint);
        _locals.Claim(link);
        NetworkPlan? plan = MakePlan();
        string? refusal = plan is null ? Error() : _kernel.MakeLink(plan, link, kernel => make(kernel, plan));
        if (refusal is null)
        {
            Sender.Tell(new LinkReady(endpoint, OverlayLinks.NameOf(endpoint))
            {
                HasMulticast = plan!.Snoops,
                OtherSubnets = plan.SubnetsBeside(link.Address),
                Ipv6Gateway = plan.Ipv6Gateway,
            });
            return;
        }

        Sender.Tell(new Refused($"the endpoint's interface could not be created on this host: {refusal}"));
        // A failed duplicate request must not remove a running container's veth.
        if (isNew)
        {
            _locals.End(endpoint);
        }

        Resync(periodic: false);
    }

    /// <summary>Replies first: deleting a veth takes 16 ms, which should not delay a container's stop.</summary>
    private void Remove(EndpointId endpoint)
    {
        _requests++;
        Sender.Tell(Acknowledged.Instance);
        _locals.End(endpoint);
        RemoveDoomed();
        if (_locals.Current.IsEmpty)
        {
            Resync(periodic: false);
        }
    }

    private void RemoveDoomed()
    {
        foreach (string port in _locals.Doomed)
        {
            if (_kernel.RemoveLink(port).Succeeded)
            {
                _locals.Removed(port);
            }
        }
    }

    /// <summary>A missing veth may belong to a container that is just ending; only one that stays missing is recreated.</summary>
    private void Suspect(ImmutableSortedSet<EndpointId> missing)
    {
        _missing = missing;
        _notes = _notes.RemoveRange(_notes.Keys.Where(endpoint => !missing.Contains(endpoint)));
        if (!missing.IsEmpty && !Timers.IsTimerActive(MissingTimer))
        {
            Timers.StartSingleTimer(MissingTimer, new ConfirmMissing(), _settings.MissingLinkDelay);
        }
    }

    private void Locate()
    {
        ImmutableSortedSet<EndpointId> suspected = _missing;
        _missing = _locals.Review(_kernel.Inspect(), periodic: false).Missing;
        foreach (EndpointId endpoint in _missing.Intersect(suspected))
        {
            string container = RecordOf(endpoint)?.ContainerId ?? "";
            if (container.Length == 0)
            {
                _notes = _notes.SetItem(endpoint, "its interface is gone, and its container is not known yet");
                continue;
            }

            _notes = _notes.SetItem(endpoint, "its interface is gone; looking for its container");
            _sandboxes.FindProcessAsync(container).PipeTo(
                Self,
                success: process => new SandboxFound(endpoint, process, "its container is not running"),
                failure: exception => new SandboxFound(endpoint, null, $"looking for its container failed: {exception.Message}"));
        }
    }

    private void Reattach(SandboxFound found)
    {
        if (!_missing.Contains(found.Endpoint) || RecordOf(found.Endpoint) is not { } record || _kernel.Plan is not { } plan)
        {
            return;
        }

        if (found.ProcessId is not { } process)
        {
            _notes = _notes.SetItem(found.Endpoint, $"its interface is gone: {found.Reason}");
            return;
        }

        if (_kernel.RepairLink(plan, new(found.Endpoint, record.Address, record.Mac), process))
        {
            _missing = _missing.Remove(found.Endpoint);
            _notes = _notes.Remove(found.Endpoint);
        }
    }

    /// <summary>Finds containers whose MTU differs from the overlay's, after a change of the network's or the underlay's MTU.</summary>
    private void FindMisconfigured(NetworkPlan? plan, ImmutableArray<OverlayPort> ports)
    {
        ImmutableSortedSet<string> unfit =
            [.. ports.Where(port => !port.IsWaiting && port.Carries > 0 && port.Carries != plan?.Mtu).Select(port => port.Name)];
        if (plan is null || unfit.IsEmpty)
        {
            return;
        }

        foreach (EndpointId endpoint in _locals.Current.Where(endpoint => unfit.Contains(OverlayLinks.NameOf(endpoint)) && !_fitting.Contains(endpoint)))
        {
            if (RecordOf(endpoint) is { ContainerId: { Length: > 0 } container })
            {
                _fitting = _fitting.Add(endpoint);
                _sandboxes.FindProcessAsync(container).PipeTo(
                    Self,
                    success: process => new MisconfiguredFound(endpoint, process),
                    failure: _ => new MisconfiguredFound(endpoint, ProcessId: null));
            }
        }
    }

    private void Fit(MisconfiguredFound found)
    {
        _fitting = _fitting.Remove(found.Endpoint);
        if (found.ProcessId is { } process && RecordOf(found.Endpoint) is { } record && _kernel.Plan is { } plan)
        {
            _kernel.FitLink(plan, new(found.Endpoint, record.Address, record.Mac), process);
        }
    }

    private EndpointRecord? RecordOf(EndpointId endpoint) => _locals.Current.Contains(endpoint)
        ? _view.Networks.GetValueOrDefault(_network)?.Endpoints.GetValueOrDefault(endpoint)?.Record
        : null;

    private sealed record ApplyView;

    private sealed record ConfirmMissing;
}
