using MeshNet.Actors.GatewayBridge;

namespace MeshNet.Actors.Tunnel;

/// <summary>
/// Reconciles the WireGuard tunnels to other hosts while the mesh has encrypted networks, and publishes this host's public key. The private key never leaves the device,
/// which outlives the daemon: a restart keeps the key, and a reboot generates a new one.
/// </summary>
public sealed class TunnelActor : ReconcilerActor
{
    /// <summary>The resync interval: repairs drift, and picks up a newly installed WireGuard.</summary>
    private static readonly TimeSpan ResyncInterval = TimeSpan.FromSeconds(10);

    private readonly ITunnelKernel _kernel;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly RepairLog _repairs;
    private TunnelPlan? _applied;
    private TunnelReport _report = TunnelReport.Nothing;
    private TunnelRecord? _reported;
    private string _error = "";
    private bool _viewIsNew;
    private bool _hasApplied;

    /// <param name="mesh">Answers <see cref="GetMeshView"/>.</param>
    public TunnelActor(ITunnelKernel kernel, IActorRef mesh)
        : base(mesh, ResyncInterval)
    {
        _kernel = kernel;
        _repairs = new("the tunnel of encrypted networks", _log);
        Receive<ApplyView>(_ =>
        {
            _viewIsNew = false;
            Follow(resync: !_hasApplied);
        });
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _reported = null);
        Receive<RotateTunnelKey>(_ => Sender.Tell(Rotate()));
        Receive<GetTunnel>(_ => Sender.Tell(new TunnelStatus(_applied is not null, _error, _report.Faults, _repairs.Count, _repairs.Last)));
    }

    /// <summary>Coalesces the views that arrived during a kernel operation: when hundreds of hosts join, each adds a peer.</summary>
    protected override void OnView(MeshView? former, MeshView view)
    {
        if (!_viewIsNew)
        {
            _viewIsNew = true;
            Self.Tell(new ApplyView());
        }
    }

    protected override void OnRound()
    {
        _reported = null;
        Follow(resync: true);
    }

    private object Rotate()
    {
        if (_report.Key is not { } former)
        {
            return new Refused($"this host has no tunnel: {(_error.Length > 0 ? _error : "it gets one with the mesh's first encrypted network")}");
        }

        Follow(resync: true, rotatesKey: true);
        return _report.Key is { } key && !key.Equals(former) ? key : new Refused("the tunnel could not be given a new key: 'meshnet status' says why");
    }

    /// <param name="resync">Reconcile even if the plan is unchanged.</param>
    private void Follow(bool resync, bool rotatesKey = false)
    {
        if (View is not { } view)
        {
            return;
        }

        TunnelPlan? plan = TunnelPlan.Of(view);
        if (resync || !Equals(plan, _applied))
        {
            Apply(plan, view, rotatesKey);
        }

        // Until the replica is synced, encrypted networks may be unknown here, so keep the previous record.
        if (view.Nodes.ContainsKey(view.Self) && (plan is not null || view.IsSynced || !view.Tunnels.ContainsKey(view.Self)))
        {
            Announce(new TunnelRecord(_report.Key, _kernel.Port, _error), view.Tunnels.GetValueOrDefault(view.Self));
        }
    }

    private void Apply(TunnelPlan? plan, MeshView view, bool rotatesKey)
    {
        bool wasInSync = !rotatesKey && plan is not null && plan.Equals(_applied) && _report.Faults.IsEmpty && _error.Length == 0;
        _error = _kernel.FindError() ?? "";
        TunnelReport report = plan is null ? view.IsSynced ? _kernel.Remove() : TunnelReport.Nothing
            : _error.Length > 0 ? TunnelReport.Nothing
            : _kernel.Reconcile(plan, rotatesKey);
        if (!report.Faults.IsEmpty && plan is not null)
        {
            // The device is probably unchanged. Keep announcing its key, or all peers would close their tunnels to it.
            report = report with { Key = _report.Key ?? view.Tunnels.GetValueOrDefault(view.Self)?.Key };
        }

        if (wasInSync)
        {
            _repairs.Add(report.Edits);
        }

        foreach (string message in report.Faults.Except(_report.Faults).Select(fault => fault.Message))
        {
            _log.Warning("{0}", message);
        }

        (_applied, _report, _hasApplied) = (plan, report, true);
    }

    private void Announce(TunnelRecord record, TunnelRecord? known)
    {
        if (record != known && record != _reported)
        {
            _reported = record;
            Mesh.Tell(new DescribeTunnel(record));
        }
    }

    private sealed record ApplyView;
}
