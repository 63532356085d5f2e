using MeshNet.Linux.Overlay;
using MeshNet.Linux.Paths;
using MeshNet.Linux.WireGuard;
using MeshNet.Node.Contracts;
using MeshNet.Node.Paths;

namespace MeshNet.Node.Doctor;

/// <summary>Tests the path to another host: a TCP connection to its gossip port, unfragmented pings, and a ping through the tunnel.</summary>
internal static class PeerTest
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>Allows for one WireGuard handshake retry.</summary>
    private static readonly TimeSpan TunnelTimeout = TimeSpan.FromSeconds(6);

    /// <summary>Sends nothing to a host of a pair that is not plain: its address may be that of some other machine at this site.</summary>
    public static async Task<PeerProbe> RunAsync(OverlayHost host, MeshFacts mesh, NodeRow node, int mtu, CancellationToken cancellation)
    {
        PathRow? paths = mesh.Paths.FirstOrDefault(path => path.Id == node.Id);
        IPEndPoint address = IPEndPoint.Parse(node.Address);
        bool usesTcp = !mesh.IsOutboundOnly && !node.IsOutboundOnly();
        if (!node.ToPath().IsPlain() || (!usesTcp && node.PathAddress.Length == 0))
        {
            return new(node.Name, address, node.Status, null, mtu, 0, paths) { Indirect = node.ToPath(), UsesTcp = usesTcp };
        }

        // Probes leave from the advertised address, as the containers' packets do, unless the pair has found a path between other addresses.
        IPAddress own = IPEndPoint.Parse(mesh.Address).Address;
        IPAddress plain = node.PathAddress.Length > 0 ? IPAddress.Parse(node.PathAddress) : address.Address;
        IPAddress? source = own.AddressFamily == address.AddressFamily && host.Netlink.Addresses.List().Any(one => one.Address.Equals(own)) ? own : null;
        Echo echo = new(host.Namespace, plain.Equals(address.Address) ? source : null);
        return new(
            node.Name,
            new(plain, address.Port),
            node.Status,
            usesTcp ? await ConnectAsync(source, address, cancellation).ConfigureAwait(false) : null,
            mtu,
            await EchoMtu.MeasureAsync(echo, plain, mtu, cancellation).ConfigureAwait(false) ?? 0,
            paths)
        {
            IsReachableInTunnel = await AnswersInAsync(host.Tunnel, address.Address, cancellation).ConfigureAwait(false),
            UsesTcp = usesTcp,
        };
    }

    private static async Task<bool?> AnswersInAsync(TunnelEnd tunnel, IPAddress address, CancellationToken cancellation)
    {
        try
        {
            return await tunnel.ReachesAsync(address, TunnelTimeout, cancellation).ConfigureAwait(false);
        }
        catch (IOException)
        {
            // The daemon's status has the reason.
            return false;
        }
    }

    private static async Task<string?> ConnectAsync(IPAddress? source, IPEndPoint address, CancellationToken cancellation)
    {
        using Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Timeout);
        try
        {
            if (source is not null)
            {
                socket.Bind(new IPEndPoint(source, 0));
            }

            await socket.ConnectAsync(address, limit.Token).ConfigureAwait(false);
            return null;
        }
        catch (SocketException refusal)
        {
            return refusal.Message;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return $"no answer within {Timeout.TotalSeconds:0} s";
        }
    }
}
