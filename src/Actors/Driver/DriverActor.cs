using MeshNet.Actors.MeshNode;

namespace MeshNet.Actors.Driver;

/// <summary>
/// Reconciles the VXLAN port's firewall and routes with the members, and runs one <see cref="NetworkActor"/> per network that has a local endpoint or leftover kernel
/// state. It does nothing before the first view, so that an empty replica cannot disconnect running containers.
/// </summary>
public sealed class DriverActor : Reconciler<UnderlayGuard>
{
    private const string ExpireTimer = "expire";

    private readonly IOverlayKernel _kernel;
    private readonly ISandboxLocator _sandboxes;
    private readonly DriverSettings _settings;
    private readonly IActorRef _mesh;
    private readonly SortedDictionary<NetworkId, Child> _children = [];
    private readonly WaitingRequests _waiting;

    /// <summary>The multicast groups last reported to the mesh, by network.</summary>
    private readonly SortedDictionary<NetworkId, ImmutableArray<MacAddress>> _listening = [];

    /// <summary>The view of the last pass.</summary>
    private MeshView? _followed;
    private IDisposable? _watch;
    private long _childCount;

    /// <param name="mesh">Answers <see cref="GetMeshView"/>.</param>
    public DriverActor(IOverlayKernel kernel, ISandboxLocator sandboxes, DriverSettings settings, IActorRef mesh)
        : base(settings.Reconciler(RepairCounters.Guard) with { FollowsFirewall = true }, mesh)
    {
        (_kernel, _sandboxes, _settings, _mesh) = (kernel, sandboxes, settings, mesh);
        _waiting = new(settings.NetworkTimeout);

        Receive<PrepareLink>(request => Route(request.Network, request));
        Receive<AttachLink>(request => Route(request.Network, request));
        Receive<RemoveLink>(OnRemoveLink);
        Receive<OverlayChanged>(changed => _children.GetValueOrDefault(changed.Network)?.Actor.Tell(new KernelChanged()));
        Receive<NetworkSnapshot>(OnSnapshot);
        Receive<Terminated>(OnTerminated);
        Receive<Expire>(_ => OnExpire());
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _listening.Clear());
        Receive<GetDriverStatus>(_ => Sender.Tell(Status()));
        Receive<CountOverlays>(_ => Sender.Tell(new OverlayCount(_children.Count)));

        // A child is given the view when it is created.
        Receive<GetMeshView>(_ => { });
    }

    protected override string Title => "the VXLAN port's firewall and routes";

    protected override string Subject => "";

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    public static FeatureActor Feature(IOverlayKernel kernel, ISandboxLocator sandboxes) =>
        new(typeof(DriverActor), "driver", (setup, parts) => Props(kernel, sandboxes, setup.Driver, parts.Mesh));

    public static Props Props(IOverlayKernel kernel, ISandboxLocator sandboxes, DriverSettings settings, IActorRef mesh) =>
        PropsFactory.Create(() => new DriverActor(kernel, sandboxes, settings, mesh));

    protected override void PreStart()
    {
        IActorRef self = Self;
        _watch = _kernel.Watch(network => self.Tell(new OverlayChanged(network)), () => self.Tell(new KernelChanged()));
        base.PreStart();
    }

    protected override void PostStop()
    {
        _watch?.Dispose();
        base.PostStop();
    }

    /// <summary>A failed child has hit a bug, so discard its state and rebuild it from the kernel and the view.</summary>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Stop);

    /// <summary>The rules stay until the host is reset, even after it has left the mesh.</summary>
    protected override UnderlayGuard? Desire() => _followed is { } last && HasSameHosts(last, View!) ? Applied : UnderlayGuard.Of(View!) ?? Applied;

    protected override KernelResult Apply(UnderlayGuard desired) => _kernel.Guard(desired);

    /// <summary>The firewall comes before the overlays, so that a new member's first packet is accepted.</summary>
    protected override void OnDue(Pass pass)
    {
        if (View is not { } view)
        {
            return;
        }

        Reconcile(pass);
        MeshView? last = pass == Pass.Periodic ? null : _followed;
        _followed = view;
        foreach (NetworkId network in view.Networks.ChangedSince(last?.Networks).Where(network => !_children.ContainsKey(network)))
        {
            NetworkView? now = view.Networks.GetValueOrDefault(network);
            if (last is null ? HasLocals(now) : NetworkView.EndpointChanges(last.Networks.GetValueOrDefault(network), now).Any(change => change.New?.Owner == view.Self))
            {
                Adopt(network);
            }
        }

        if (last is null)
        {
            AdoptLeftOvers();
        }

        foreach ((NetworkId network, Child child) in _children)
        {
            child.Show(network, view);
        }

        foreach ((NetworkId network, object request, IActorRef asker) in _waiting.Take(view.Networks.ContainsKey))
        {
            Forward(network, request, asker);
        }
    }

    private static bool HasSameHosts(MeshView former, MeshView view) => HostPaths.AreSame(former, view) && former.KeepsUnknown == view.KeepsUnknown;

    private void Route(NetworkId network, object request)
    {
        if (_children.ContainsKey(network) || View?.Networks.ContainsKey(network) == true)
        {
            Forward(network, request, Sender);
            return;
        }

        _waiting.Add(network, request, Sender, Now);
        StartOnce(ExpireTimer, new Expire(), _settings.NetworkTimeout);
    }

    private void Forward(NetworkId network, object request, IActorRef asker)
    {
        if (Adopt(network) is { } refusal)
        {
            asker.Tell(new Refused(refusal, RefusalCode.StepFailed));
            return;
        }

        Child child = _children[network];
        child.Show(network, View!);
        child.Requests++;
        child.Actor.Tell(request, asker);
    }

    private void OnRemoveLink(RemoveLink request)
    {
        if (_children.TryGetValue(request.Network, out Child? child))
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

        NetworkRecord? record = View!.Networks.GetValueOrDefault(network)?.Record;
        NetworkView? rival = record is null ? null : _children.Keys
            .Select(other => View.Networks.GetValueOrDefault(other))
            .FirstOrDefault(other => other is not null && other.Record.Vni == record.Vni);
        if (rival is not null)
        {
            string refusal = $"network {record!.Name} has the same VNI (VXLAN network number), {record.Vni}, "
                + $"as network {rival.Record.Name}, which this host uses: "
                + $"to use it here, first remove the last container of {rival.Record.Name} on this host";
            Log.Warning("{0}", refusal);
            return refusal;
        }

        Props props = PropsFactory.Create(() => new NetworkActor(network, _kernel, _sandboxes, _settings));
        IActorRef actor = Context.ActorOf(props, $"network-{network.ToShortString()}-{++_childCount}");
        Context.Watch(actor);
        _children.Add(network, new Child(actor));
        _children[network].Show(network, View);
        return null;
    }

    private bool HasLocals(NetworkView? network) =>
        network is not null && network.Endpoints.Values.Any(endpoint => endpoint.Owner == View!.Self);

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
            Log.Error(exception, "the overlays of this host cannot be listed; retrying at the next reconcile");
        }
    }

    private void OnSnapshot(NetworkSnapshot snapshot)
    {
        if (!_children.TryGetValue(snapshot.Network, out Child? child) || !child.Actor.Equals(Sender))
        {
            return;
        }

        child.Status = snapshot.Status;
        ReportListening(snapshot.Network, snapshot.Groups);
        if (snapshot.IdleAfter == child.Requests && !HasLocals(View?.Networks.GetValueOrDefault(snapshot.Network)))
        {
            Context.Unwatch(child.Actor);
            Context.Stop(child.Actor);
            Dismiss(snapshot.Network);
        }
    }

    private void ReportListening(NetworkId network, ImmutableArray<MacAddress> groups)
    {
        if (!_listening.TryGetValue(network, out ImmutableArray<MacAddress> reported))
        {
            reported = View?.Networks.GetValueOrDefault(network)?.Listening.GetValueOrDefault(View.Self, []) ?? [];
        }

        if (!reported.SequenceEqual(groups))
        {
            _listening[network] = groups;
            _mesh.Tell(new DescribeListening(network, groups));
        }
    }

    private void OnTerminated(Terminated terminated)
    {
        foreach (NetworkId network in _children.Keys.Where(network => _children[network].Actor.Equals(terminated.ActorRef)).ToList())
        {
            About about = new(Network: View?.Networks.GetValueOrDefault(network)?.Record.Name);
            Log.Error("network {0}: its actor failed and is restarted at the next reconcile", about.Says(network.ToShortString()));
            Dismiss(network);
        }
    }

    private void Dismiss(NetworkId network)
    {
        _children.Remove(network);
        _listening.Remove(network);
    }

    private void OnExpire()
    {
        if (_waiting.Expire(Now) is { } delay)
        {
            Timers.StartSingleTimer(ExpireTimer, new Expire(), delay);
        }
    }

    private DriverStatus Status()
    {
        RefusedPackets refused = new();
        KernelResult read = new();
        read.Try(KernelObject.Rules, "counters", () => refused = _kernel.CountRefused());
        Record(read);
        return new([.. _children.Values.Select(child => child.Status).OfType<NetworkStatus>()], refused);
    }

    private sealed record OverlayChanged(NetworkId Network);

    private sealed record Expire;

    private sealed class Child(IActorRef actor)
    {
        private MeshView? _shown;

        public IActorRef Actor => actor;

        /// <summary>The number of requests forwarded so far.</summary>
        public long Requests { get; set; }

        public NetworkStatus? Status { get; set; }

        /// <summary>Forwards a view unless the inputs of this network's plan are unchanged.</summary>
        public void Show(NetworkId network, MeshView view)
        {
            if (_shown is null || !HasSameHosts(_shown, view) || !ReferenceEquals(_shown.Networks.GetValueOrDefault(network), view.Networks.GetValueOrDefault(network)))
            {
                actor.Tell(view);
            }

            _shown = view;
        }
    }
}
