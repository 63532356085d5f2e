using MeshNet.Actors.Driver;
using MeshNet.Actors.Membership;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Transport;
using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Paths;

/// <summary>
/// Reconciles the WireGuard device with the paths that <see cref="PathProber"/> chooses, sends its probes, and publishes this host's public key and paths. The device exists
/// while the mesh has encrypted networks or hosts behind NAT. The private key never leaves it, and it outlives the daemon: a restart keeps the key, and a reboot makes a new one.
/// </summary>
public sealed class PathsActor : Reconciler<TunnelPlan>
{
    /// <summary>What there is to probe is polled, because it changes with every container start in the mesh.</summary>
    private static readonly TimeSpan RescopeInterval = TimeSpan.FromSeconds(3);

    private readonly PathsSetup _setup;
    private readonly ITunnelKernel _kernel;
    private readonly ProbeSender _sender;
    private readonly PathAnnouncer _announcer;
    private readonly ITimeProvider _clock = Context.System.Scheduler;
    private readonly PathFindings _findings;
    private readonly PlainTargets _targets = new();
    private PathState? _state;

    /// <summary>A reading is on its way. Only one is, so that a burst of views costs the transport little.</summary>
    private bool _isAsking;
    private MembershipView? _members;
    private ChangeUnderlay? _underlay;
    private bool _hasOverlays;
    private IDisposable? _pings;

    /// <summary>Why the last read of the device's peers failed; null if it succeeded.</summary>
    private string? _readError;

    /// <summary>Why the last MTU probe inside the tunnel could not be sent; null if it was.</summary>
    private string? _mtuError;

    /// <summary>Why WireGuard is unavailable; empty if it is available, null before the first check.</summary>
    private string? _error;

    public PathsActor(PathsSetup setup)
        : base(new("tunnel", TimeSpan.FromSeconds(10)), setup.Mesh)
    {
        (_setup, _kernel) = (setup, setup.Kernel);
        _sender = new(setup.Probes, setup.Transport, Log, LogLevel.InfoLevel);
        _announcer = new(setup.Mesh);
        _findings = new(Log);
        Context.ActorOf(BackOffSupervisor.Create(() => new OnDemandProbesActor(setup.Transport, setup.Probes)), "tests");
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _announcer.AllowRepeats());
        Receive<ChangeUnderlay>(OnUnderlay);
        Receive<MembershipView>(members => _members = members);
        Receive<RescopeDue>(_ => setup.Driver.Tell(new CountOverlays()));
        Receive<OverlayCount>(OnOverlays);
        Receive<DriverStatus>(Rescope);
        Receive<ProbeOutput>(OnOutput);
        Receive<TickDue>(OnTickDue);
        Receive<ProberStopped>(_ => OnProberStopped());
        Receive<RotateTunnelKey>(_ => Sender.Tell(Rotate()));
    }

    public static FeatureActor Feature(ITunnelKernel tunnel, IProbeSockets probes) =>
        FeatureActor.Of("paths", (_, parts) => new PathsActor(new(tunnel, probes, parts.Mesh, parts.Transport, parts.Membership, parts.Of<DriverActor>())));

    protected override string Title => "the WireGuard tunnel";

    /// <summary>Until the replica is synced, encrypted networks may be unknown here.</summary>
    protected override bool IsReady => Planned is { } view && (!view.KeepsUnknown || Desire() is not null);

    /// <summary>The prober has yet to follow a change of the hosts or their paths.</summary>
    private bool IsProberBehind =>
        View is { } view && !(_state?.View is { } followed && HostPaths.AreSame(followed, view));

    /// <summary>With a view that the prober has not followed, a restart could take a peer's relay away (I3).</summary>
    private MeshView? Planned => IsProberBehind ? _state?.View : View;

    protected override TunnelPlan? Desire() => new TunnelPlanner(Planned!, _state!.Choices).Plan(_kernel.Port);

    protected override IEnumerable<Problem> Problems() => _findings.Problems;

    protected override void PreStart()
    {
        _setup.Transport.Tell(new ExecuteProbes(Self));
        base.PreStart();
    }

    protected override void PostStop()
    {
        CloseSockets();
        base.PostStop();
    }

    protected override KernelResult Apply(TunnelPlan desired)
    {
        _error = _kernel.FindError() ?? "";
        if (_error.Length > 0)
        {
            return new KernelResult().Failed(KernelObject.Setting, TunnelProblems.Unavailable.Raise("", _error));
        }

        return _kernel.Reconcile(desired);
    }

    protected override KernelResult Remove() => _kernel.Remove();

    protected override void OnDue(Pass pass)
    {
        OfferView();
        if (!_isAsking || pass != Pass.Change)
        {
            Converge(pass);
        }
    }

    private void OfferView()
    {
        if (!_isAsking && IsProberBehind)
        {
            _isAsking = true;
            _setup.Transport.Tell(Read(View!, needsTraffic: false));
        }
    }

    private TunnelReading Read(MeshView view, bool needsTraffic)
    {
        TunnelReading reading = new(view, Peers: null);
        _readError = null;
        if (!new HostPaths(view).NeedsTunnel)
        {
            return reading;
        }

        try
        {
            reading = reading with { Peers = _kernel.ReadPeers() };
            return needsTraffic ? reading with { Traffic = _kernel.ReadTraffic() } : reading;
        }
        catch (IOException failure)
        {
            _sender.LogFailure(failure);
            _readError = reading.Peers is null ? failure.Message : null;
            return reading;
        }
    }

    private void ScheduleTick(TickDue tick) => Timers.StartSingleTimer(nameof(TickDue), tick, PathProber.Interval);

    private void OnTickDue(TickDue tick)
    {
        if (View is { } view)
        {
            _setup.Transport.Tell(Read(view, tick.NeedsTraffic) with { IsTick = true });
        }
        else
        {
            ScheduleTick(tick);
        }
    }

    /// <summary>Other hosts learn whether this one has WireGuard even while no network needs it.</summary>
    private void Converge(Pass pass)
    {
        if (_error is null || pass == Pass.Periodic)
        {
            _error = _kernel.FindError() ?? "";
            _announcer.AllowRepeats();
        }

        if (IsProberBehind && _readError is { } error)
        {
            Record(new KernelResult().Failed(KernelObject.Link, "peers", $"its device cannot be read: {error}"));
        }
        else
        {
            Reconcile(pass);
        }

        AnnounceTunnel();
        _announcer.AnnouncePaths(View, _state?.Record);
        _announcer.AnnounceInherited(View);
    }

    private void OnOutput(ProbeOutput output)
    {
        foreach (PathEffect.OpenMapping open in output.Effects.OfType<PathEffect.OpenMapping>())
        {
            _kernel.OpenMapping(open.Endpoint, open.Hops);
        }

        _isAsking &= !output.IsAnswer;
        if (output.State is not null)
        {
            _state = output.State;
            Converge(Pass.Change);
        }

        foreach (PathEffect effect in output.Effects.Where(effect => effect is not PathEffect.OpenMapping))
        {
            Execute(effect);
        }

        if (output.State is not null)
        {
            Follow(output.State);
        }

        if (output.AwaitsTick)
        {
            ScheduleTick(new(output.NeedsTraffic));
        }

        // After a failed read, the reconciler's retry offers the view again.
        if (_readError is null)
        {
            OfferView();
        }
    }

    private void Execute(PathEffect effect)
    {
        switch (effect)
        {
            case PathProbe { Target.Path: ProbePath.Tunnel, Purpose: ProbePurpose.Mtu } probe:
                _mtuError = Ping(probe);
                break;
            case PathProbe { Target.Path: ProbePath.Tunnel or ProbePath.Relay or ProbePath.Inner } probe:
                Ping(probe);
                break;
            case PathProbe { Target.Path: ProbePath.Gossip } probe:
                if (_members?.Members.GetValueOrDefault(probe.Target.Peer) is { } member)
                {
                    _setup.Membership.Tell(new ProbePathMtu(member, probe.Bytes, () => Answered((uint)probe.Id)));
                }

                break;
            default:
                _sender.Execute(effect);
                break;
        }
    }

    /// <returns>Why the ping could not be sent; null if it was.</returns>
    private string? Ping(PathProbe probe)
    {
        _pings ??= _kernel.Watch(Answered);
        try
        {
            _kernel.Ping(probe);
            return null;
        }
        catch (IOException failure)
        {
            _sender.LogFailure(failure);
            return failure.Message;
        }
    }

    /// <summary>Other threads call this method, so it must not use the actor's mutable state.</summary>
    private void Answered(uint id) =>
        _setup.Transport.Tell(new ProbeAnswered(id, _clock.MonotonicClock), ActorRefs.NoSender);

    private void CloseSockets()
    {
        _pings?.Dispose();
        _pings = null;
        _sender.Dispose();
    }

    private void Follow(PathState state)
    {
        if ((state.PlainMtus, _underlay, _members) is ({ } mtus, { } underlay, { } members) && mtus != underlay.Known)
        {
            (_underlay = underlay with { Known = mtus }).Measured(mtus, members);
        }

        if (state.View is { } view)
        {
            _findings.Update(state, view, _underlay, _kernel.Port, _mtuError);
        }
    }

    /// <summary>The device keeps the former choices until the new prober has read them from it.</summary>
    private void OnProberStopped()
    {
        CloseSockets();
        _state = null;
        _isAsking = false;
        Timers.Cancel(nameof(TickDue));
        OfferView();
    }

    private void OnUnderlay(ChangeUnderlay underlay)
    {
        if (_underlay is null)
        {
            Context.System.EventStream.Subscribe<MembershipView>(Self);
            _setup.Membership.Tell(new GetMembershipView());
            Timers.StartPeriodicTimer(nameof(RescopeDue), new RescopeDue(), PathProber.Interval, RescopeInterval);
        }

        _underlay = underlay;
    }

    private void OnOverlays(OverlayCount overlays)
    {
        _hasOverlays = overlays.Count > 0;
        if (View is { } view && _targets.NeedsDriver(view))
        {
            _setup.Driver.Tell(new GetDriverStatus());
        }
        else
        {
            Rescope(driver: null);
        }
    }

    private void Rescope(DriverStatus? driver)
    {
        if ((View, _members, _underlay) is ({ } view, { } members, { } underlay))
        {
            _setup.Transport.Tell(new ProbeScope(_targets.Of(view, members, underlay.Own, driver), _hasOverlays, underlay.LinkMtu, underlay.Known));
        }
    }

    private object Rotate()
    {
        if (Applied is not { } plan || _kernel.Key is not { } former || _error is not "")
        {
            return new Refused(
                $"this host has no tunnel: {(_error is { Length: > 0 } ? _error : "it gets one with the mesh's first encrypted network or host behind NAT")}", RefusalCode.Missing);
        }

        Record(_kernel.Reconcile(plan with { RotatesKey = true }));
        AnnounceTunnel();
        return _kernel.Key is { } key && !key.Equals(former) ? key : new Refused("the tunnel could not be given a new key: 'meshnet status' says why", RefusalCode.StepFailed);
    }

    private void AnnounceTunnel() =>
        _announcer.AnnounceTunnel(Planned, _kernel, hasPlan: Applied is not null, _error ?? "");

    private sealed record RescopeDue;

    private sealed record TickDue(bool NeedsTraffic);
}

/// <summary>To the paths actor: generate a new key pair. Reply: the new <see cref="WireGuardKey"/>, or <see cref="Refused"/>.</summary>
public sealed record RotateTunnelKey;

/// <summary>To the paths actor: this host's end of the plain paths. Until the first, only tunnels are probed. Idempotent.</summary>
/// <param name="Own">The local address, which differs from the advertised one behind 1:1 NAT.</param>
/// <param name="LinkMtu">Null if the MTU is configured, which turns path MTU discovery off.</param>
/// <param name="Known">The path MTUs that were last reported, or stored before this start.</param>
/// <param name="Measured">Called when they change, with the members that they refer to; must not block.</param>
public sealed record ChangeUnderlay(IPAddress Own, int VxlanPort, int? LinkMtu, MeasuredMtus Known, Action<MeasuredMtus, MembershipView> Measured);

/// <summary>The actors and adapters that the paths actor works with.</summary>
/// <param name="Mesh">Answers <see cref="GetMeshView"/>, <see cref="DescribeTunnel"/> and <see cref="DescribePaths"/>.</param>
/// <param name="Transport">Runs the prober.</param>
public sealed record PathsSetup(
    ITunnelKernel Kernel,
    IProbeSockets Probes,
    IActorRef Mesh,
    IActorRef Transport,
    IActorRef Membership,
    IActorRef Driver);
