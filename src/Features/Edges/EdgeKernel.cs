using System.Text;
using MeshNet.Actors.Edges;
using MeshNet.Actors.Gossip;
using MeshNet.Linux.Edges;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Transit;
using MeshNet.Linux.WireGuard;
using MeshNet.Protocol.Edges;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Features.Edges;

internal sealed class EdgeKernel(OverlayHost host, IDurableStore store) : IEdgeKernel, IDisposable
{
    private readonly EdgeTunnels _tunnels = new(host);
    private WireGuardSecret? _secret;
    private WireGuardKey? _key;

    public WireGuardKey LoadKey(NodeId self)
    {
        try
        {
            _secret ??= LoadSecret(Encoding.ASCII.GetBytes($"{self}"));
            return _key ??= _secret.ToPublic();
        }
        catch (StoreException refused)
        {
            throw new IOException(refused.Message, refused);
        }
    }

    public KernelResult Reconcile(EdgePlan plan) => _tunnels.Ensure(plan, _secret);

    public KernelResult Remove() => _tunnels.Remove();

    public IDisposable WatchSettings(Action changed) => new TransitLinks(host).WatchSettings(changed);

    public WireGuardPeer? ReadPeer(EdgeRecord edge) => _tunnels.ReadPeer(edge);

    public void Dial(EdgeRecord edge, IPEndPoint server) => _tunnels.Dial(edge, server);

    public bool HasVisitor(EdgeTunnel tunnel, ushort port) => _tunnels.HasVisitor(tunnel, port);

    public Task<TimeSpan?> PingAsync(EdgeRecord edge, IPAddress target) => _tunnels.PingAsync(edge, target);

    public EdgeArrivals TakeArrivals(EdgeRecord edge) => _tunnels.TakeArrivals(edge);

    public Task<EdgePortState> ProbeAsync(IPEndPoint port) => _tunnels.ProbeAsync(port);

    public void Announce(EdgeRecord edge, string protocol, IPEndPoint port) => _tunnels.Announce(edge, protocol, port);

    public async Task<IPAddress> ResolveAsync(string name)
    {
        IPAddress[] addresses =
            await System.Net.Dns.GetHostAddressesAsync(name, AddressFamily.InterNetwork);
        return addresses.FirstOrDefault() ?? throw new IOException("no A record");
    }

    public void Dispose() => _tunnels.Dispose();

    /// <summary>The row is named by the host's id, because 0.4.0 does not erase it when the host leaves.</summary>
    private WireGuardSecret LoadSecret(byte[] row)
    {
        byte[]? stored = store.Read(Buckets.Edges).FirstOrDefault(one => one.Key.SequenceEqual(row)).Value;
        if (stored?.Length == WireGuardKey.Length)
        {
            return new(stored);
        }

        WireGuardSecret secret = PrivateKeys.Make();
        store.Commit([new(Buckets.Edges, row, secret.Bytes.ToArray())]);
        return secret;
    }
}
