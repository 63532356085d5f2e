using MeshNet.Actors.Tunnel;

namespace MeshNet.Simulation.Adapters;

/// <summary>No simulated network is encrypted: the lab tests that on a real kernel.</summary>
internal sealed class QuietTunnel : ITunnelKernel
{
    public ushort Port => 7949;

    public string? FindError() => null;

    public TunnelReport Reconcile(TunnelPlan plan, bool rotatesKey) => TunnelReport.Nothing;

    public TunnelReport Remove() => TunnelReport.Nothing;
}
