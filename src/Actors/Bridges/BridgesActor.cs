namespace MeshNet.Actors.Bridges;

/// <summary>Reconciles this host's routes and firewall rules for exported bridges and routed networks.</summary>
public sealed class BridgesActor(IBridgeKernel kernel, IActorRef mesh) : Reconciler<BridgePlan>(new("routes", TimeSpan.FromSeconds(10)) { FollowsFirewall = true }, mesh)
{
    protected override string Title => "routes";

    /// <summary>A host without a record of its own has either left the mesh, and removes its routes, or has yet to announce itself.</summary>
    protected override bool IsReady => View is { } view && (view.Nodes.ContainsKey(view.Self) || Applied is not null || !Faults.IsEmpty);

    protected override bool IsAffected(MeshView former, MeshView view) => BridgePlan.HasRelevantChange(former, view);

    protected override BridgePlan? Desire() => BridgePlan.IsWanted(View!) && BridgePlan.Of(View!) is { IsEmpty: false } plan ? plan : null;

    protected override KernelResult Apply(BridgePlan desired) => kernel.Reconcile(desired);

    protected override KernelResult Remove() => kernel.Remove();
}

/// <summary>This host's routes and firewall rules for exported bridges and routed networks. Operations are idempotent; kernel errors are reported, not thrown.</summary>
public interface IBridgeKernel : IBlockingAdapter
{
    KernelResult Reconcile(BridgePlan plan);

    KernelResult Remove();
}
