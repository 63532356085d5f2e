using MeshNet.Actors.Paths;
using MeshNet.Linux.Paths;
using MeshNet.Linux.WireGuard;
using MeshNet.Protocol.Paths;

namespace MeshNet.Features.Paths;

/// <summary>The WireGuard tunnels to other hosts, in the kernel or in a userspace implementation.</summary>
/// <param name="tunnel">Disposed by the caller.</param>
/// <param name="port">The device's UDP port.</param>
/// <param name="isTranslated">This host is behind NAT, where only outgoing packets keep a mapping open, so keepalives are needed.</param>
public sealed class TunnelKernel(TunnelEnd tunnel, ushort port, bool isTranslated) : ITunnelKernel
{
    public ushort Port { get; } = port;

    public WireGuardKey? Key { get; private set; }

    public string? FindError()
    {
        try
        {
            return tunnel.FindError();
        }
        catch (IOException)
        {
            // The next operation hits the same error and reports it as a fault.
            return null;
        }
    }

    public KernelResult Reconcile(TunnelPlan plan) =>
        Try(result => Key = tunnel.Ensure(isTranslated ? WithKeepalives(plan) : plan, result));

    public KernelResult Remove() => Try(result =>
    {
        result.Edited(tunnel.Delete() ? "removed the tunnel" : null);
        Key = null;
    });

    public ImmutableArray<WireGuardPeer> ReadPeers() => tunnel.Read()?.Peers ?? [];

    public IReadOnlySet<IPAddress>? ReadTraffic() => tunnel.ReadTraffic();

    public void OpenMapping(IPEndPoint endpoint, int hops) => tunnel.OpenMapping(Port, endpoint, hops);

    public IDisposable Watch(Action<uint> answered)
    {
        tunnel.Pings.Answered += answered;
        return new Subscription(tunnel.Pings, answered);
    }

    public void Ping(PathProbe probe) =>
        tunnel.Pings.Send(probe.Target.Source!, probe.Target.To, (uint)probe.Id, probe.Bytes);

    private static TunnelPlan WithKeepalives(TunnelPlan plan) =>
        plan with { Peers = [.. plan.Peers.Select(peer => peer with { Keepalive = WireGuardPeer.NatKeepalive })] };

    private static KernelResult Try(Action<KernelResult> operation)
    {
        KernelResult result = new();
        result.Try(KernelObject.Link, TunnelEnd.Device, () => operation(result));
        return result;
    }

    private sealed class Subscription(TunnelPings pings, Action<uint> answered) : IDisposable
    {
        public void Dispose() => pings.Answered -= answered;
    }
}
