using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Bridges;

/// <summary>This host's routes and firewall rules for exported bridges and routed networks.</summary>
public interface IBridgeKernel : IBlockingAdapter
{
    /// <summary>Applies the plan. Idempotent; kernel errors are reported, not thrown.</summary>
    BridgeReport Reconcile(BridgePlan plan);
}

/// <summary>The result of applying a plan.</summary>
/// <param name="Edits">One description per route or rule set that was created, changed or removed.</param>
/// <param name="Faults">Errors, keyed by subnet or by the rules.</param>
public sealed record BridgeReport(ImmutableArray<string> Edits, ImmutableArray<KernelFault> Faults)
{
    public static readonly BridgeReport Nothing = new([], []);
}
