using MeshNet.Actors.GatewayBridge;

namespace MeshNet.Actors.Tunnel;

/// <summary>
/// Keeps the tunnels to the other hosts while the mesh has encrypted networks, and tells them this host's key. The private half never leaves the
/// device, which outlives the daemon: a restart changes no key, and a reboot makes a new one.
/// </summary>
public sealed class TunnelActor : KeeperActor
{
    /// <summary>By then drift is repaired, and a WireGuard that was installed meanwhile is used.</summary>
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(10);

    private readonly ITunnelKernel _kernel;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly RepairLog _repairs;
    private TunnelPlan? _applied;
    private TunnelReport _report = TunnelReport.Nothing;
    private TunnelRecord? _told;
    private string _error = "";
    private bool _viewIsNew;
    private bool _hasApplied;

    /// <param name="mesh">Answers <see cref="GetMeshView"/>.</param>
    public TunnelActor(ITunnelKernel kernel, IActorRef mesh)
        : base(mesh, Round)
    {
        _kernel = kernel;
        _repairs = new("the tunnel of encrypted networks", _log);
        Receive<ApplyView>(_ =>
        {
            _viewIsNew = false;
            Follow(again: !_hasApplied);
        });
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _told = null);
        Receive<RotateTunnelKey>(_ => Sender.Tell(Rotate()));
        Receive<GetTunnel>(_ => Sender.Tell(new TunnelStatus(_applied is not null, _error, _report.Faults, _repairs.Count, _repairs.Last)));
    }

    /// <summary>Views that arrived while the kernel kept us busy are worth one step together: where hundreds of hosts join, each is a new peer.</summary>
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
        _told = null;
        Follow(again: true);
    }

    private object Rotate()
    {
        if (_report.Key is not { } former)
        {
            return new Refused($"this host has no tunnel: {(_error.Length > 0 ? _error : "it gets one with the mesh's first encrypted network")}");
        }

        Follow(again: true, rotatesKey: true);
        return _report.Key is { } key && !key.Equals(former) ? key : new Refused("the tunnel could not be given a new key: 'meshnet status' says why");
    }

    /// <param name="again">Look at the kernel although the plan is what it was.</param>
    private void Follow(bool again, bool rotatesKey = false)
    {
        if (View is not { } view)
        {
            return;
        }

        TunnelPlan? plan = TunnelPlan.Of(view);
        if (again || !Equals(plan, _applied))
        {
            Apply(plan, view, rotatesKey);
        }

        // Before the others were heard, this host does not know whether there are such networks: what it said before stands.
        if (view.Nodes.ContainsKey(view.Self) && (plan is not null || view.IsSynced || !view.Tunnels.ContainsKey(view.Self)))
        {
            Tell(new TunnelRecord(_report.Key, _kernel.Port, _error), view.Tunnels.GetValueOrDefault(view.Self));
        }
    }

    private void Apply(TunnelPlan? plan, MeshView view, bool rotatesKey)
    {
        bool stood = !rotatesKey && plan is not null && plan.Equals(_applied) && _report.Faults.IsEmpty && _error.Length == 0;
        _error = _kernel.FindError() ?? "";
        TunnelReport report = plan is null ? view.IsSynced ? _kernel.Remove() : TunnelReport.Nothing
            : _error.Length > 0 ? TunnelReport.Nothing
            : _kernel.Reconcile(plan, rotatesKey);
        if (!report.Faults.IsEmpty && plan is not null)
        {
            // Most likely the device is as it was. Without its key all others would close their tunnels to it.
            report = report with { Key = _report.Key ?? view.Tunnels.GetValueOrDefault(view.Self)?.Key };
        }

        if (stood)
        {
            _repairs.Add(report.Edits);
        }

        foreach (string words in report.Faults.Except(_report.Faults).Select(fault => fault.Message))
        {
            _log.Warning("{0}", words);
        }

        (_applied, _report, _hasApplied) = (plan, report, true);
    }

    private void Tell(TunnelRecord record, TunnelRecord? known)
    {
        if (record != known && record != _told)
        {
            _told = record;
            Mesh.Tell(new DescribeTunnel(record));
        }
    }

    private sealed record ApplyView;
}
