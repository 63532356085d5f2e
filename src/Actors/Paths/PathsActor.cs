using MeshNet.Actors.Driver;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Transport;
using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Paths;

/// <summary>
/// Runs <see cref="PathProber"/>, reconciles the WireGuard device with the paths that it chooses, and publishes this host's public key and paths. The device exists while
/// the mesh has encrypted networks or hosts behind NAT. The private key never leaves it, and it outlives the daemon: a restart keeps the key, and a reboot makes a new one.
/// </summary>
public sealed class PathsActor : Reconciler<TunnelPlan>
{
    /// <summary>What there is to probe is polled, because it changes with every container start in the mesh.</summary>
    private static readonly TimeSpan RescopeInterval = TimeSpan.FromSeconds(3);

    private readonly PathsSetup _setup;
    private readonly ITunnelKernel _kernel;
    private readonly ProbeSender _sender;
    private readonly PathProber _prober;
    private readonly PathFindings _findings;
    private readonly PlainTargets _targets = new();
    private MeshView? _followed;
    private MembershipView? _members;
    private ChangeUnderlay? _underlay;
    private bool _hasOverlays;
    private TunnelRecord? _announced;
    private PathsRecord? _announcedPaths;
    private ImmutableSortedDictionary<NodeId, EncryptionStage>? _repeatedFor;

    /// <summary>Why WireGuard is unavailable; empty if it is available, null before the first check.</summary>
    private string? _error;

    public PathsActor(PathsSetup setup)
        : base(new("tunnel", TimeSpan.FromSeconds(10)), setup.Mesh)
    {
        (_setup, _kernel) = (setup, setup.Kernel);
        (IActorRef self, ITimeProvider clock) = (Self, Context.System.Scheduler);
        _sender = new(setup, Log, id => self.Tell(new ProbeAnswered(id, clock.MonotonicClock), ActorRefs.NoSender));
        _prober = new(setup.FirstProbeId, _sender.HasArrived);
        _findings = new(_prober, Log);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => (_announced, _announcedPaths, _repeatedFor) = (null, null, null));
        Receive<LinkView>(OnLinks);
        Receive<ChangeUnderlay>(OnUnderlay);
        Receive<MembershipView>(members => _members = members);
        Receive<RescopeDue>(_ => setup.Driver.Tell(new CountOverlays()));
        Receive<OverlayCount>(OnOverlays);
        Receive<DriverStatus>(Rescope);
        Receive<ProbesDue>(_ => OnProbesDue());
        Receive<ProbeAnswered>(answer => _prober.Answered(answer.At, answer.Id));
        Receive<Received>(received => _sender.Execute(_prober.Receive(Now, received.From, (PathAsk)received.Message), _members));
        Receive<GetPaths>(_ => Sender.Tell(_prober.Status));
        Receive<RotateTunnelKey>(_ => Sender.Tell(Rotate()));
    }

    public static FeatureActor Feature(ITunnelKernel tunnel, IPathProbes probes) => FeatureActor.Of("paths", (setup, parts) =>
        new PathsActor(new(tunnel, probes, parts.Mesh, parts.Transport, parts.Membership, parts.Of<DriverActor>(), setup.Random("paths").NextUInt64())));

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override string Title => "the WireGuard tunnel";

    /// <summary>Until the replica is synced, encrypted networks may be unknown here.</summary>
    protected override bool IsReady => View is { } view && (view.IsSynced || Desire() is not null);

    protected override TunnelPlan? Desire() => TunnelPlan.Of(View!, _prober.Choices);

    protected override IEnumerable<Problem> Problems() => _findings.Problems;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<LinkView>(Self);
        _setup.Transport.Tell(new RepeatLinkView());
        base.PreStart();
    }

    protected override void PostStop()
    {
        _sender.Dispose();
        base.PostStop();
    }

    protected override KernelResult Apply(TunnelPlan desired) => (_error = _kernel.FindError() ?? "").Length > 0
        ? new KernelResult().Failed(KernelObject.Setting, TunnelProblems.Unavailable.Raise("", _error))
        : _kernel.Reconcile(desired, rotatesKey: false);

    protected override KernelResult Remove() => _kernel.Remove();

    /// <summary>Other hosts learn whether this one has WireGuard even while no network needs it.</summary>
    protected override void OnDue(Pass pass)
    {
        if (_error is null || pass == Pass.Periodic)
        {
            (_error, _announced, _announcedPaths) = (_kernel.FindError() ?? "", null, null);
        }

        if (View is { } view && _sender.Try(() => _prober.Follow(Now, view, _setup.Probes.ReadPeers)) is null)
        {
            _followed = view;
        }

        Reconcile(pass);
        Announce();
        AnnouncePaths();
        RepeatRequirement();
        ScheduleProbes();
    }

    private void ScheduleProbes()
    {
        if (_prober.IsNeeded || !_findings.Problems.IsEmpty)
        {
            StartOnce(nameof(ProbesDue), new ProbesDue(), PathProber.Interval);
        }
    }

    private void OnProbesDue()
    {
        ImmutableArray<DevicePeer>? device = null;
        _sender.Try(() => device = _prober.NeedsTunnel ? _setup.Probes.ReadPeers() : null);
        ILookup<bool, PathEffect> isMapping = _prober.Tick(Now, device, ReadTraffic).ToLookup(effect => effect is PathEffect.OpenMapping);
        _sender.Execute(isMapping[true], _members);
        if (_prober.NeedsTunnel)
        {
            OnDue(Pass.Change);
        }

        _sender.Execute(isMapping[false], _members);
        if (_prober.PlainMtus is { } mtus && mtus != _underlay!.Known)
        {
            (_underlay = _underlay with { Known = mtus }).Measured(mtus, _members!);
        }

        if (_followed is { } view)
        {
            _findings.Update(view, _underlay, _kernel.Port, _sender.MtuError);
        }

        // The interval counts from now, so that the answers have their time also after a slow reconcile.
        Timers.Cancel(nameof(ProbesDue));
        ScheduleProbes();
    }

    private IReadOnlySet<IPAddress>? ReadTraffic()
    {
        IReadOnlySet<IPAddress>? traffic = null;
        _sender.Try(() => traffic = _setup.Probes.ReadTraffic());
        return traffic;
    }

    private void OnLinks(LinkView links)
    {
        _prober.Follow(links);
        AnnouncePaths();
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
            _sender.Execute(_prober.Follow(new ProbeScope(members, _targets.Of(view, members, underlay.Own, driver), _hasOverlays, underlay.LinkMtu, underlay.Known)), members);
            AnnouncePaths();
            ScheduleProbes();
        }
    }

    private object Rotate()
    {
        if (Applied is not { } plan || _kernel.Key is not { } former || _error is not "")
        {
            return new Refused(
                $"this host has no tunnel: {(_error is { Length: > 0 } ? _error : "it gets one with the mesh's first encrypted network or host behind NAT")}", RefusalCode.Missing);
        }

        Record(_kernel.Reconcile(plan, rotatesKey: true));
        Announce();
        return _kernel.Key is { } key && !key.Equals(former) ? key : new Refused("the tunnel could not be given a new key: 'meshnet status' says why", RefusalCode.StepFailed);
    }

    private void Announce()
    {
        if (View is not { } view || !view.Nodes.ContainsKey(view.Self) || (Applied is null && !view.IsSynced && view.Tunnels.ContainsKey(view.Self)))
        {
            return;
        }

        // A device that cannot be read is probably unchanged. Keep announcing its key, or all peers would close their tunnels to it.
        TunnelRecord? known = view.Tunnels.GetValueOrDefault(view.Self);
        TunnelRecord record = new(Applied is null || _error is not "" ? null : _kernel.Key ?? known?.Key, _kernel.Port, _error ?? "");
        if (record != known && record != _announced)
        {
            _announced = record;
            _setup.Mesh.Tell(new DescribeTunnel(record));
        }
    }

    private void AnnouncePaths()
    {
        if (View is not { } view || _prober.Record is not { } paths || paths.Equals(view.Paths.GetValueOrDefault(view.Self, PathsRecord.Default)))
        {
            _announcedPaths = null;
        }
        else if (!paths.Equals(_announcedPaths))
        {
            _setup.Mesh.Tell(new DescribePaths(_announcedPaths = paths));
        }
    }

    private void RepeatRequirement()
    {
        if (View is { } view && view.Nodes.ContainsKey(view.Self) && view.Encryption.GetValueOrDefault(view.Self) < EncryptionStage.Required
            && view.Encryption.ContainsValue(EncryptionStage.Required) && !ReferenceEquals(_repeatedFor, view.Encryption))
        {
            _repeatedFor = view.Encryption;
            _setup.Mesh.Tell(new DescribeEncryption(EncryptionStage.Required));
        }
    }

    private sealed record ProbesDue;

    private sealed record RescopeDue;

    /// <param name="At">When the answer arrived, by the scheduler's monotonic clock.</param>
    private sealed record ProbeAnswered(uint Id, TimeSpan At);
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
/// <param name="Transport">Publishes the <see cref="LinkView"/>.</param>
/// <param name="FirstProbeId">Random, so that no two hosts' probes have the same id.</param>
public sealed record PathsSetup(ITunnelKernel Kernel, IPathProbes Probes, IActorRef Mesh, IActorRef Transport, IActorRef Membership, IActorRef Driver, ulong FirstProbeId);
