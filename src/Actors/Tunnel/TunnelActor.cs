namespace MeshNet.Actors.Tunnel;

/// <summary>
/// Reconciles the WireGuard tunnels to other hosts while the mesh has encrypted networks, and publishes this host's public key. The private key never leaves the device,
/// which outlives the daemon: a restart keeps the key, and a reboot generates a new one.
/// </summary>
public sealed class TunnelActor : Reconciler<TunnelPlan>
{
    private readonly ITunnelKernel _kernel;
    private readonly IActorRef _mesh;
    private TunnelRecord? _announced;

    /// <summary>Why WireGuard is unavailable; empty if it is available, null before the first check.</summary>
    private string? _error;

    /// <param name="mesh">Answers <see cref="GetMeshView"/> and <see cref="DescribeTunnel"/>.</param>
    public TunnelActor(ITunnelKernel kernel, IActorRef mesh)
        : base(new("tunnel", TimeSpan.FromSeconds(10)), mesh)
    {
        (_kernel, _mesh) = (kernel, mesh);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _announced = null);
        Receive<RotateTunnelKey>(_ => Sender.Tell(Rotate()));
    }

    protected override string Title => "the WireGuard tunnel";

    /// <summary>Until the replica is synced, encrypted networks may be unknown here.</summary>
    protected override bool IsReady => View is { } view && (view.IsSynced || Desire() is not null);

    protected override TunnelPlan? Desire() => TunnelPlan.Of(View!, ImmutableDictionary<NodeId, NodeId>.Empty);

    protected override KernelResult Apply(TunnelPlan desired) => (_error = _kernel.FindError() ?? "").Length > 0
        ? new KernelResult().Failed(KernelObject.Setting, TunnelProblems.Unavailable.Raise("", _error))
        : _kernel.Reconcile(desired, rotatesKey: false);

    protected override KernelResult Remove() => _kernel.Remove();

    /// <summary>Other hosts learn whether this one has WireGuard even while no network needs it.</summary>
    protected override void OnDue(Pass pass)
    {
        if (_error is null || pass == Pass.Periodic)
        {
            (_error, _announced) = (_kernel.FindError() ?? "", null);
        }

        Reconcile(pass);
        Announce();
    }

    private object Rotate()
    {
        if (Applied is not { } plan || _kernel.Key is not { } former || _error is not "")
        {
            return new Refused($"this host has no tunnel: {(_error is { Length: > 0 } ? _error : "it gets one with the mesh's first encrypted network")}");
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
}

/// <summary>To the tunnel actor: generate a new key pair. Reply: the new <see cref="WireGuardKey"/>, or <see cref="Refused"/>.</summary>
public sealed record RotateTunnelKey;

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
        "wireguard-unavailable", Severity.Notice, "containers of this host cannot be in encrypted networks: {reason}", "meshnet doctor")
    {
        Help = "The mesh has an encrypted network, and this host has no WireGuard. The daemon uses it within 10 s of its installation.",
    };
}
