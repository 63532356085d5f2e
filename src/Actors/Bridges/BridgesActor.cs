using MeshNet.Actors.GatewayBridge;

namespace MeshNet.Actors.Bridges;

/// <summary>Reconciles this host's routes and firewall rules for exported bridges and routed networks. Changes nothing until the replica is synced.</summary>
public sealed class BridgesActor : ReconcilerActor
{
    /// <summary>The resync interval: bounds how long drift or a changed underlay route goes unnoticed.</summary>
    private static readonly TimeSpan ResyncInterval = TimeSpan.FromSeconds(10);

    private readonly IBridgeKernel _kernel;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly RepairLog _repairs;
    private BridgePlan? _applied;
    private BridgeReport _report = BridgeReport.Nothing;

    /// <param name="mesh">Answers <see cref="GetMeshView"/>.</param>
    public BridgesActor(IBridgeKernel kernel, IActorRef mesh)
        : base(mesh, ResyncInterval)
    {
        _kernel = kernel;
        _repairs = new("routes", _log);
        Receive<GetBridges>(_ => Sender.Tell(new BridgesStatus(_report.Faults, _repairs.Count, _repairs.Last)));
    }

    protected override void OnView(MeshView? former, MeshView view)
    {
        if (former is null || BridgePlan.HasRelevantChange(former, view))
        {
            Follow(resync: false);
        }
    }

    protected override void OnRound() => Follow(resync: true);

    /// <param name="resync">Reconcile even if the plan is unchanged.</param>
    private void Follow(bool resync)
    {
        // A host that has left the mesh has no plan, and removes its routes and rules.
        if (View is not { IsSynced: true } view || (BridgePlan.Of(view) ?? _applied?.Ended) is not { } plan)
        {
            return;
        }

        bool wasInSync = plan.Equals(_applied) && _report.Faults.IsEmpty;
        if (plan.Equals(_applied) && (!resync || plan.IsEmpty))
        {
            return;
        }

        BridgeReport report = _kernel.Reconcile(plan);
        if (wasInSync && !report.Edits.IsEmpty)
        {
            _repairs.Add(report.Edits);
        }

        foreach (string message in report.Faults.Except(_report.Faults).Select(fault => fault.Message))
        {
            _log.Warning("{0}", message);
        }

        (_applied, _report) = (plan, report);
    }
}
