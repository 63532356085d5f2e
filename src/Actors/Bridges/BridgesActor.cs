using MeshNet.Actors.GatewayBridge;

namespace MeshNet.Actors.Bridges;

/// <summary>
/// Keeps this host's routes to the bridges that others export and to the containers of routed networks, and lets their packets pass. Nothing
/// changes before others were heard.
/// </summary>
public sealed class BridgesActor : KeeperActor
{
    /// <summary>By then drift is repaired, and a new way between the hosts is taken.</summary>
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(10);

    private readonly IBridgeKernel _kernel;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly RepairLog _repairs;
    private BridgePlan? _applied;
    private BridgeReport _report = BridgeReport.Nothing;

    /// <param name="mesh">Answers <see cref="GetMeshView"/>.</param>
    public BridgesActor(IBridgeKernel kernel, IActorRef mesh)
        : base(mesh, Round)
    {
        _kernel = kernel;
        _repairs = new("routes", _log);
        Receive<GetBridges>(_ => Sender.Tell(new BridgesStatus(_report.Faults, _repairs.Count, _repairs.Last)));
    }

    protected override void OnView(MeshView? former, MeshView view)
    {
        if (former is null || BridgePlan.IsMoved(former, view))
        {
            Follow(again: false);
        }
    }

    protected override void OnRound() => Follow(again: true);

    /// <param name="again">Look at the kernel although the plan is what it was.</param>
    private void Follow(bool again)
    {
        // A host that has left has no place in the mesh any more, and takes its routes and rules away.
        if (View is not { IsSynced: true } view || (BridgePlan.Of(view) ?? _applied?.Ended) is not { } plan)
        {
            return;
        }

        bool stood = plan.Equals(_applied) && _report.Faults.IsEmpty;
        if (plan.Equals(_applied) && (!again || plan.IsEmpty))
        {
            return;
        }

        BridgeReport report = _kernel.Reconcile(plan);
        if (stood && !report.Edits.IsEmpty)
        {
            _repairs.Add(report.Edits);
        }

        foreach (string words in report.Faults.Except(_report.Faults).Select(fault => fault.Message))
        {
            _log.Warning("{0}", words);
        }

        (_applied, _report) = (plan, report);
    }
}
