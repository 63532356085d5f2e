using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Tunnel;

/// <summary>
/// Reconciles the WireGuard tunnels to other hosts while the mesh has encrypted networks or hosts behind NAT, and publishes this host's public key and paths. The
/// private key never leaves the device, which outlives the daemon: a restart keeps the key, and a reboot generates a new one.
/// </summary>
public sealed class TunnelActor : Reconciler<TunnelPlan>
{
    private readonly ITunnelKernel _kernel;
    private readonly IActorRef _mesh;
    private readonly IActorRef _transport;
    private readonly PathRunner _paths;
    private TunnelRecord? _announced;
    private PathsRecord? _announcedPaths;

    /// <summary>Why WireGuard is unavailable; empty if it is available, null before the first check.</summary>
    private string? _error;

    /// <param name="mesh">Answers <see cref="GetMeshView"/>, <see cref="DescribeTunnel"/> and <see cref="DescribePaths"/>.</param>
    /// <param name="transport">Publishes the <see cref="LinkView"/>.</param>
    public TunnelActor(ITunnelKernel kernel, ITunnelProbe probe, IActorRef mesh, IActorRef transport)
        : base(new("tunnel", TimeSpan.FromSeconds(10)), mesh)
    {
        (_kernel, _mesh, _transport) = (kernel, mesh, transport);
        IActorRef self = Self;
        _paths = new(probe, Context.System.Scheduler, Log, answer => self.Tell(answer, ActorRefs.NoSender));
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => (_announced, _announcedPaths) = (null, null));
        Receive<LinkView>(OnLinks);
        Receive<ChangeTunnelMtus>(OnMtus);
        Receive<PathTick>(_ => _paths.Tick(() => OnDue(Pass.Change)));
        Receive<PingAnswered>(_paths.Answered);
        Receive<GetPaths>(_ => Sender.Tell(_paths.Status));
        Receive<RotateTunnelKey>(_ => Sender.Tell(Rotate()));
    }

    protected override string Title => "the WireGuard tunnel";

    /// <summary>Until the replica is synced, encrypted networks may be unknown here.</summary>
    protected override bool IsReady => View is { } view && (view.IsSynced || Desire() is not null);

    protected override TunnelPlan? Desire() => TunnelPlan.Of(View!, _paths.Machine.Relays, _paths.Machine.IsRelay);

    protected override IEnumerable<Problem> Problems() => _paths.Problems;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<LinkView>(Self);
        _transport.Tell(new RepeatLinkView());
        base.PreStart();
    }

    protected override void PostStop()
    {
        _paths.Dispose();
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

        if (View is { } view)
        {
            _paths.Follow(view);
        }

        Reconcile(pass);
        Announce();
        AnnouncePaths();
        if (_paths.Machine.IsNeeded)
        {
            StartOnce(nameof(PathTick), new PathTick(), TunnelPaths.Interval);
        }
    }

    private void OnLinks(LinkView links)
    {
        _paths.Links = links;
        AnnouncePaths();
    }

    private void OnMtus(ChangeTunnelMtus change)
    {
        _paths.Mtus = change.Mtus;
        AnnouncePaths();
    }

    private object Rotate()
    {
        if (Applied is not { } plan || _kernel.Key is not { } former || _error is not "")
        {
            return new Refused($"this host has no tunnel: {(_error is { Length: > 0 } ? _error : "it gets one with the mesh's first encrypted network or host behind NAT")}");
        }

        Record(_kernel.Reconcile(plan, rotatesKey: true));
        Announce();
        return _kernel.Key is { } key && !key.Equals(former) ? key : new Refused("the tunnel could not be given a new key: 'meshnet status' says why");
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
            _mesh.Tell(new DescribeTunnel(record));
        }
    }

    private void AnnouncePaths()
    {
        if (View is not { } view || _paths.Record is not { } paths || paths.Equals(view.Paths.GetValueOrDefault(view.Self, PathsRecord.Default)))
        {
            _announcedPaths = null;
        }
        else if (!paths.Equals(_announcedPaths))
        {
            _mesh.Tell(new DescribePaths(_announcedPaths = paths));
        }
    }

    private sealed record PathTick;
}

/// <summary>To the tunnel actor: generate a new key pair. Reply: the new <see cref="WireGuardKey"/>, or <see cref="Refused"/>.</summary>
public sealed record RotateTunnelKey;

/// <summary>To the tunnel actor: publish these as <see cref="PathsRecord.TunnelMtus"/>.</summary>
public sealed record ChangeTunnelMtus(MeasuredMtus Mtus);

/// <summary>This host's WireGuard device, to which the VXLAN devices of encrypted networks are confined. Kernel errors are reported, not thrown.</summary>
public interface ITunnelKernel : IBlockingAdapter
{
    /// <summary>The UDP port at which other hosts reach it.</summary>
    ushort Port { get; }

    /// <summary>Its public key as of the last successful reconcile; null if there was none since it was removed.</summary>
    WireGuardKey? Key { get; }

    /// <summary>Why WireGuard is unavailable on this host, with the remedy; null if it is available.</summary>
    string? FindError();

    /// <param name="rotatesKey">Also generate a new key pair.</param>
    KernelResult Reconcile(TunnelPlan plan, bool rotatesKey);

    /// <summary>Removes it, if there is one.</summary>
    KernelResult Remove();
}

public static class TunnelProblems
{
    public static readonly ProblemType Unavailable = new(
        "wireguard-unavailable",
        Severity.Notice,
        "containers of this host cannot be in encrypted networks, or reach hosts across a NAT: {reason}",
        "meshnet doctor")
    {
        Help = "The mesh has an encrypted network or a host behind NAT, and this host has no WireGuard. The daemon uses it within 10 s of its installation.",
    };
}
