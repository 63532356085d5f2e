using MeshNet.Actors.Tunnel;
using MeshNet.Protocol.Paths;

namespace MeshNet.Simulation.Adapters;

/// <summary>No simulated network is encrypted: the lab tests that on a real kernel.</summary>
internal sealed class QuietTunnel : ITunnelKernel, ITunnelProbe
{
    public ushort Port => 7949;

    public WireGuardKey? Key => null;

    public string? FindError() => null;

    public KernelResult Reconcile(TunnelPlan plan, bool rotatesKey) => new();

    public KernelResult Remove() => new();

    public ImmutableArray<DevicePeer> Read() => [];

    public void Dial(WireGuardKey peer, IPEndPoint endpoint) => throw new InvalidOperationException("there is no peer to dial");

    public void Open(IPEndPoint endpoint) => throw new InvalidOperationException("there is no peer to dial");

    public void Ping(IPAddress source, IPAddress to, uint number) => throw new InvalidOperationException("there is no peer to ping");

    public IDisposable Watch(Action<uint> answered) => new MemoryStream();
}
