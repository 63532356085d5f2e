using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Bridges;

/// <summary>The routes and rules of this host that join exported bridges and lead to the containers of routed networks.</summary>
public interface IBridgeKernel : IBlockingAdapter
{
    /// <summary>Makes them as planned. It is idempotent, and reports rather than throws what the kernel refuses.</summary>
    BridgeReport Reconcile(BridgePlan plan);
}

/// <summary>What has become of a plan.</summary>
/// <param name="Edits">In words, one for each route or set of rules that was made, changed or removed.</param>
/// <param name="Faults">What is wrong; the key is the subnet that it is about, or the rules.</param>
public sealed record BridgeReport(ImmutableArray<string> Edits, ImmutableArray<KernelFault> Faults)
{
    public static readonly BridgeReport Nothing = new([], []);
}
