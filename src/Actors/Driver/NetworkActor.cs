using MeshNet.Actors.Expose;

namespace MeshNet.Actors.Driver;

/// <summary>Reconciles one overlay on this host with the replica, and makes its containers' veths. Level-triggered: every plan comes from the newest view.</summary>
internal sealed class NetworkActor : Reconciler<OverlayPlan>
{
    private const string MissingTimer = "missing";

    private readonly NetworkId _network;
    private readonly IOverlayKernel _kernel;
    private readonly ISandboxLocator _sandboxes;
    private readonly DriverSettings _settings;
    private readonly LocalEndpoints _locals = new();
    private readonly NetworkPlanner _planner = new();
    private NetworkView? _replicated;
    private ImmutableSortedSet<EndpointId> _own = [];
    private OverlayPlan? _plan;
    private OverlayState _state = new([]);
    private long _requests;

    /// <summary>Some veth needs the overlay, although it may have no endpoint.</summary>
    private bool _hasPorts = true;

    /// <summary>The overlay was compared with the kernel since its ports were last reviewed.</summary>
    private bool _isReviewDue;

    /// <summary>The local endpoints that the kernel's rules know. A view may show one before its link is created.</summary>
    private ImmutableSortedSet<EndpointId> _programmed = [];
    private ImmutableSortedSet<EndpointId> _fitting = [];
    private ImmutableSortedSet<string> _unknownPorts = [];

    /// <summary>The endpoints without a veth, and why it was not recreated; empty while it may still be a container that is stopping.</summary>
    private ImmutableSortedDictionary<EndpointId, string> _missing = ImmutableSortedDictionary<EndpointId, string>.Empty;

    public NetworkActor(NetworkId network, IOverlayKernel kernel, ISandboxLocator sandboxes, DriverSettings settings)
        : base(settings.Reconciler(RepairCounters.Networks), mesh: null)
    {
        (_network, _kernel, _sandboxes, _settings) = (network, kernel, sandboxes, settings);
        Receive<PrepareLink>(request => MakeLink(request.Link, kernel.PrepareLink));
        Receive<AttachLink>(request => MakeLink(request.Link, (plan, link) => kernel.AttachLink(plan, link, request.ProcessId)));
        Receive<RemoveLink>(request => OnRemoveLink(request.Endpoint));
        Receive<ConfirmMissing>(_ => Locate());
        Receive<SandboxFound>(Reattach);
        Receive<MisconfiguredFound>(Fit);
    }

    protected override string Title => $"network {Subject}";

    protected override string Subject => _replicated?.Record.Name ?? Applied?.Name ?? _network.ToShortString();

    protected override About LogFields => new(Network: Subject);

    /// <summary>Without a plan, an overlay that is in use stays as it is.</summary>
    protected override bool IsReady => _plan is not null || !IsUsed;

    private bool IsUsed => !_locals.Current.IsEmpty || _hasPorts;

    private string NoPlan => _replicated is null ? "the network is no longer in the mesh" : "this host has no VXLAN address in the mesh yet";

    protected override OverlayPlan? Desire() => _plan;

    protected override bool IsSame(OverlayPlan applied, OverlayPlan desired) =>
        OverlayChange.Between(applied, desired).IsEmpty && !OverlayChange.IsStructural(applied, desired)
            && _programmed.SequenceEqual(desired.Locals.Select(link => link.Endpoint));

    protected override KernelResult Apply(OverlayPlan desired)
    {
        KernelResult result = _kernel.Reconcile(desired);
        (_programmed, _isReviewDue) = ([.. desired.Locals.Select(link => link.Endpoint)], true);
        if (Applied is null)
        {
            Log.Info("network {0}: overlay is up on this host; remote endpoints: {1}", Say(_network.ToShortString()), desired.Remotes.Count);
        }

        if ((desired.Host is not null || !desired.Clients.IsEmpty) && result.Count > 0)
        {
            Context.System.EventStream.Publish(new HostLinksChanged());
        }

        LogChange(desired, OverlayChange.Between(Applied ?? desired, desired));
        return result;
    }

    protected override KernelResult? Change(OverlayPlan applied, OverlayPlan desired)
    {
        if (Faults.Any(fault => fault.Object == KernelObject.Overlay) || OverlayChange.IsStructural(applied, desired))
        {
            return null;
        }

        OverlayChange change = OverlayChange.Between(applied, desired);
        KernelResult result = change.IsEmpty ? new() : _kernel.Change(desired, change);
        LogChange(desired, change);
        return result;
    }

    protected override KernelResult Remove()
    {
        KernelResult result = _kernel.Delete(_network);
        (_state, _programmed) = (new([]), []);
        if (result.Count > 0)
        {
            Log.Info("network {0}: overlay removed from this host", Say(_network.ToShortString()));
        }

        return result;
    }

    /// <summary>Without local endpoints the ports decide whether the overlay stays, so they are reviewed first.</summary>
    protected override void OnDue(Pass pass)
    {
        Replicate();
        RemoveObsoletePorts();
        if (!_locals.Current.IsEmpty)
        {
            Follow(pass);
        }

        if (_isReviewDue || pass != Pass.Change || _locals.Current.IsEmpty)
        {
            Review(periodic: pass == Pass.Periodic);
        }

        if (_locals.Current.IsEmpty)
        {
            Follow(pass);
        }
    }

    protected override IEnumerable<Problem> Problems()
    {
        if (!IsReady)
        {
            return [DriverProblems.OverlayPending.Raise(Subject, (network: Subject, reason: NoPlan))];
        }

        return _missing.Where(missing => missing.Value.Length > 0 && _locals.Current.Contains(missing.Key))
            .Select(missing =>
                DriverProblems.InterfaceMissing.Raise(Name(missing.Key), (network: Subject, endpoint: Label(missing.Key), reason: missing.Value, container: Name(missing.Key))))
            .Concat(_unknownPorts.Select(port => DriverProblems.UnknownLink.Raise(port, (network: Subject, link: port))))
            .Concat(_plan?.Withheld.Where(withheld => !AwaitsRejoin(withheld.Key)).Select(
                withheld => DriverProblems.EndpointWithheld.Raise(Name(withheld.Key), (network: Subject, endpoint: Label(withheld.Key), reason: withheld.Value))) ?? []);

        bool AwaitsRejoin(EndpointId id) =>
            _replicated?.Endpoints.GetValueOrDefault(id) is { } endpoint
            && View!.RejoinedFrom(endpoint.Owner) is not null;

        string Name(EndpointId id) => _replicated?.Endpoints.GetValueOrDefault(id)?.Title ?? id.ToShortString();

        string Label(EndpointId id) => RecordOf(id) is { } record ? $"{Name(id)} {_replicated!.Record.TextOf(record.Address)}" : Name(id);
    }

    /// <summary>Pushes the state to the driver, so that a status request never waits for the kernel.</summary>
    protected override void OnSettled()
    {
        bool isProgrammed = Applied is not null && Faults.IsEmpty && !Problems().Any();
        bool isIdle = !IsUsed && _locals.IsSettled && Applied is null && Faults.IsEmpty;
        Context.Parent.Tell(new NetworkSnapshot(
            _network, new(Subject, isProgrammed, Applied?.Direct, Applied is null ? null : _state.FastPathError), _state.Groups, isIdle ? _requests : null));
    }

    private void Replicate()
    {
        NetworkView? network = View?.Networks.GetValueOrDefault(_network);
        foreach (ItemChange<EndpointId, EndpointView> change in NetworkView.EndpointChanges(_replicated, network))
        {
            _own = change.New?.Owner == View!.Self ? _own.Add(change.Key) : _own.Remove(change.Key);
        }

        _replicated = network;
        _locals.Replicate(_own);
    }

    private void Follow(Pass pass)
    {
        _plan = IsUsed && _replicated is not null ? _planner.Plan(View!, _replicated, _locals.Current, _locals.Claimed, _kernel.ReadSegment) : null;
        Reconcile(pass);
    }

    private bool Inspect()
    {
        KernelResult read = new();
        read.Try(KernelObject.Overlay, "ports", () => _state = _kernel.Inspect(_network));
        return Record(read).Succeeded;
    }

    /// <summary>Compares the bridge's ports with the local endpoints.</summary>
    private void Review(bool periodic)
    {
        _isReviewDue = false;
        if (!Inspect())
        {
            _hasPorts = true;
            return;
        }

        PortReview review = _locals.Review(_state.Ports, periodic);
        _unknownPorts = review.Unknown;
        _hasPorts = _state.Ports.Any(port => !review.Obsolete.Contains(port.Name));
        RemoveObsoletePorts();

        // A missing veth may belong to a container that is just ending; only one that stays missing is recreated. The host's and clients' come with a resync.
        _missing = review.Missing.Where(endpoint => endpoint != _plan?.Host?.Endpoint).Except(_plan?.Clients.Select(client => client.Endpoint) ?? [])
            .ToImmutableSortedDictionary(endpoint => endpoint, endpoint => _missing.GetValueOrDefault(endpoint, ""));
        if (!_missing.IsEmpty)
        {
            StartOnce(MissingTimer, new ConfirmMissing(), _settings.MissingLinkDelay);
        }

        FindMisconfigured();
    }

    /// <summary>Applies the plan, then creates a veth. On failure, compares the whole overlay and tries once more.</summary>
    private void MakeLink(OverlayLink link, Func<OverlayPlan, OverlayLink, KernelResult> make)
    {
        _requests++;
        EndpointId endpoint = link.Endpoint;
        Replicate();
        bool isNew = !_locals.Current.Contains(endpoint);
        _locals.Claim(link);
        Follow(Pass.Change);
        OverlayLink? planned = LinkOf(endpoint);
        link = link with { AllowEntries = planned?.AllowEntries, IsWatched = planned?.IsWatched == true };
        KernelResult? result = _plan is null ? null : make(_plan, link);
        if (result is { Succeeded: false } && !_isReviewDue)
        {
            Follow(Pass.Resync);
            result = make(_plan!, link);
        }

        if (result is { Succeeded: true })
        {
            Sender.Tell(new LinkReady(endpoint, link.Name)
            {
                HasNatGateway = _plan!.HasNatGateway,
                OtherSubnets = _plan.SubnetsBeside(link.Address),
                Ipv6Gateway = _plan.Ipv6Gateway,
            });
            (_programmed, _missing) = (_programmed.Add(endpoint), _missing.Remove(endpoint));
            if (result.Count > 0)
            {
                LogLink(link);
            }

            if (_isReviewDue)
            {
                Review(periodic: false);
            }

            return;
        }

        string refusal = result is null
            ? NoPlan
            : string.Join("; ", Faults.Where(fault => fault.Object == KernelObject.Overlay).Concat(result.Faults).Select(fault => fault.Message).Distinct());
        Log.Warning("{0}: {1}", Say(Title), refusal);
        Sender.Tell(new Refused($"the endpoint's interface could not be created on this host: {refusal}", RefusalCode.StepFailed));

        // A failed duplicate request must not remove a running container's veth.
        if (isNew)
        {
            _locals.End(endpoint);
        }

        OnDue(Pass.Resync);
    }

    /// <summary>Replies first: deleting a veth takes 16 ms, which should not delay a container's stop.</summary>
    private void OnRemoveLink(EndpointId endpoint)
    {
        _requests++;
        Sender.Tell(Acknowledged.Instance);
        Replicate();
        _locals.End(endpoint);
        OnDue(Pass.Change);
    }

    private void RemoveObsoletePorts()
    {
        foreach (string port in _locals.Obsolete)
        {
            _programmed = _programmed.Except(_programmed.Where(endpoint => OverlayLinks.NameOf(endpoint) == port));
            if (Record(_kernel.RemoveLink(_network, port)).Succeeded)
            {
                _locals.Removed(port);
                _unknownPorts = _unknownPorts.Remove(port);
            }
        }
    }

    private void Locate()
    {
        ImmutableSortedSet<EndpointId> stillMissing = Inspect() ? _locals.Review(_state.Ports, periodic: false).Missing : [];
        _missing = _missing.RemoveRange(_missing.Keys.Where(endpoint => !stillMissing.Contains(endpoint)));
        foreach (EndpointId endpoint in _missing.Keys)
        {
            if (RecordOf(endpoint) is not { ContainerId: { Length: > 0 } container })
            {
                _missing = _missing.SetItem(endpoint, "its interface is gone, and its container is not known yet");
                continue;
            }

            _missing = _missing.SetItem(endpoint, "its interface is gone; looking for its container");
            Await(
                _sandboxes.FindProcessAsync(container),
                process => new SandboxFound(endpoint, process, "its container is not running"),
                exception => new SandboxFound(endpoint, null, $"looking for its container failed: {exception.Message}"));
        }
    }

    /// <summary>Recreates the missing veth of a running container. After a boot nobody has deleted it, so that is not a repair.</summary>
    private void Reattach(SandboxFound found)
    {
        if (!_missing.ContainsKey(found.Endpoint) || LinkOf(found.Endpoint) is not { } link || Applied is not { } plan)
        {
            return;
        }

        if (found.ProcessId is not { } process)
        {
            _missing = _missing.SetItem(found.Endpoint, $"its interface is gone: {found.Reason}");
            return;
        }

        KernelResult result = Record(_kernel.AttachLink(plan, link, process));
        if (result.Succeeded && Inspect() && _state.Ports.Any(port => port.Name == link.Name))
        {
            (_programmed, _missing) = (_programmed.Add(found.Endpoint), _missing.Remove(found.Endpoint));
            if (result.Count > 0 && _locals.HadPort(found.Endpoint))
            {
                CountRepair(result);
            }
            else if (result.Count > 0)
            {
                LogLink(link);
            }
        }
    }

    /// <summary>Finds containers whose MTU differs from the overlay's, after a change of the network's or the underlay's MTU.</summary>
    private void FindMisconfigured()
    {
        HashSet<string> unfit = [.. _state.Ports.Where(port => !port.IsWaiting && port.Mtu > 0 && port.Mtu != _plan?.Mtu).Select(port => port.Name)];
        if (_plan is null || unfit.Count == 0)
        {
            return;
        }

        foreach (EndpointId endpoint in _locals.Current.Where(endpoint => unfit.Contains(OverlayLinks.NameOf(endpoint)) && !_fitting.Contains(endpoint)))
        {
            if (RecordOf(endpoint) is { ContainerId: { Length: > 0 } container })
            {
                _fitting = _fitting.Add(endpoint);
                Await(_sandboxes.FindProcessAsync(container), process => new MisconfiguredFound(endpoint, process), _ => new MisconfiguredFound(endpoint, null));
            }
        }
    }

    private void Fit(MisconfiguredFound found)
    {
        _fitting = _fitting.Remove(found.Endpoint);
        if (found.ProcessId is { } process && LinkOf(found.Endpoint) is { } link && Applied is { } plan)
        {
            Record(_kernel.FitLink(plan, link, process));
        }
    }

    private IAbout Say(string text) => LogFields.Says(text);

    private IAbout Say(EndpointId id) => new About(Network: Subject, Container: _replicated?.Endpoints.GetValueOrDefault(id)?.Name).Says(id.ToShortString());

    private void LogLink(OverlayLink link) => Log.Info("endpoint {0}: its link {1} is on the overlay", Say(link.Endpoint), link.Name);

    /// <summary>Logs the same endpoint id as the endpoint's own host, so that the logs can be correlated.</summary>
    private void LogChange(OverlayPlan plan, OverlayChange change)
    {
        foreach (RemoteEndpoint added in change.Added)
        {
            Log.Info("endpoint {0}: {1} is reachable through {2}", Say(added.Endpoint), plan.AddressOf(added.Address), added.Vtep);
        }

        foreach (RemoteEndpoint removed in change.Removed.Where(removed => !plan.Remotes.ContainsKey(removed.Address)))
        {
            Log.Info("endpoint {0}: {1} is no longer reachable", Say(removed.Endpoint), plan.AddressOf(removed.Address));
        }

        foreach (DirectPeer peer in (plan.Direct?.Peers ?? []).Except(Applied?.Direct?.Peers ?? []))
        {
            string path = peer.IsReached ? "directly, without VXLAN" : $"through VXLAN: {peer.Error}";
            Log.Info("network {0}: packets to host {1} go {2}", Say(_network.ToShortString()), new About(peer.Name).Says(peer.Name), path);
        }
    }

    private EndpointRecord? RecordOf(EndpointId endpoint) => _replicated?.Endpoints.GetValueOrDefault(endpoint)?.Record;

    private OverlayLink? LinkOf(EndpointId endpoint) => _plan?.Locals.FirstOrDefault(link => link.Endpoint == endpoint);

    private sealed record ConfirmMissing;

    /// <param name="ProcessId">Null if the container is not running or unknown; the next resync retries.</param>
    private sealed record MisconfiguredFound(EndpointId Endpoint, int? ProcessId);

    /// <param name="Reason">Why there is no process.</param>
    private sealed record SandboxFound(EndpointId Endpoint, int? ProcessId, string Reason);
}

/// <summary>From a network's actor to the driver, after each step.</summary>
/// <param name="Groups">The MACs of the multicast groups that local containers have joined.</param>
/// <param name="IdleAfter">If nothing of the network is left, the number of requests handled, by which the driver detects one in flight.</param>
internal sealed record NetworkSnapshot(NetworkId Network, NetworkStatus Status, ImmutableArray<MacAddress> Groups, long? IdleAfter);
