using MeshNet.Actors.Tunnel;

namespace MeshNet.Simulation.Adapters;

/// <summary>No simulated network is encrypted: the lab tests that on a real kernel.</summary>
internal sealed class QuietTunnel : ITunnelKernel
{
    public ushort Port => 7949;

    public WireGuardKey? Key => null;

    public string? FindError() => null;

    public KernelResult Reconcile(TunnelPlan plan, bool rotatesKey) => new();

    public KernelResult Remove() => new();
}
