using MeshNet.Actors.Bridges;

namespace MeshNet.Simulation.Adapters;

/// <summary>No simulated host exports a bridge: the lab tests that on a real kernel.</summary>
internal sealed class QuietBridges : IBridgeKernel
{
    public KernelResult Reconcile(BridgePlan plan) => new();

    public KernelResult Remove() => new();
}
