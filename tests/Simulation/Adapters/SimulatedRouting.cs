using MeshNet.Actors.Bridges;
using MeshNet.Actors.Transit;

namespace MeshNet.Simulation.Adapters;

/// <summary>A host's transit links and its routes to exported bridges. They outlive the daemon.</summary>
internal sealed class SimulatedRouting : IBridgeKernel, ITransitKernel
{
    public ImmutableArray<TransitPeer> Transit { get; private set; } = [];

    public ImmutableArray<ExportedBridge> Bridges { get; private set; } = [];

    public bool ForwardsIpv6() => false;

    public IDisposable? WatchSettings(Action changed) => null;

    public KernelResult Reconcile(BridgePlan plan)
    {
        Bridges = [.. plan.Own, .. plan.Others.Select(remote => remote.Bridge)];
        return new();
    }

    public KernelResult Reconcile(TransitPlan plan)
    {
        Transit = plan.Peers;
        return new();
    }

    KernelResult IBridgeKernel.Remove()
    {
        Bridges = [];
        return new();
    }

    KernelResult ITransitKernel.Remove()
    {
        Transit = [];
        return new();
    }
}
