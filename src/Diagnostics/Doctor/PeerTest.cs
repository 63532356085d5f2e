using MeshNet.Contracts;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Paths;
using MeshNet.Linux.WireGuard;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>Joins what the daemon's tests have shown of the path to another host, and tries a TCP connection to its gossip port.</summary>
internal static class PeerTest
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>Sends nothing to a host of a pair that is not plain: its address may be that of some other machine at this site.</summary>
    public static async Task<PeerProbe> RunAsync(OverlayHost host, MeshFacts mesh, NodeRow node, int vxlanPort, CancellationToken cancellation)
    {
        PathRow? paths = mesh.Paths.FirstOrDefault(path => path.Id == node.Id);
        IPEndPoint address = IPEndPoint.Parse(node.Address);
        bool usesTcp = !mesh.IsOutboundOnly && !node.IsOutboundOnly();
        if (!node.ToPath().IsPlain() || (!usesTcp && node.PathAddress.Length == 0))
        {
            return new(node.Name, address, node.Status, null, 0, 0, paths) { Indirect = node.ToPath(), UsesTcp = usesTcp };
        }

        IPAddress own = IPEndPoint.Parse(mesh.Address).Address;
        IPAddress plain = node.PathAddress.Length > 0 ? IPAddress.Parse(node.PathAddress) : address.Address;
        IPAddress? source = own.AddressFamily == address.AddressFamily && host.Netlink.Addresses.List().Any(one => one.Address.Equals(own)) ? own : null;
        PingRow? pings = mesh.Pings.FirstOrDefault(row => row.Id == node.Id);
        return new(
            node.Name,
            new(plain, address.Port),
            node.Status,
            usesTcp ? await ConnectAsync(source, address, cancellation) : null,
            pings?.PacketBytesWanted ?? 0,
            pings is null ? null : pings.PacketBytesMax ?? 0,
            paths)
        {
            IsReachableInTunnel = IsPeerOf(host.Tunnel, address.Address) ? pings?.AnswersInTunnel : null,
            UsesTcp = usesTcp,
            IsGossipDroppedHere = paths is { DatagramOut: false } && !ProbePackets.MayLeave(host.Namespace, address),
            IsVxlanDroppedHere = paths is { VxlanOut: false } && !ProbePackets.MayLeave(host.Namespace, new(plain, vxlanPort)),
        };
    }

    private static bool IsPeerOf(TunnelEnd tunnel, IPAddress address)
    {
        try
        {
            return tunnel.Read()?.Peers.Any(peer => peer.Allowed.Contains(TunnelEnd.Whole(address))) == true;
        }
        catch (IOException)
        {
            // A device that cannot be read carries nothing, as the ping has shown. The daemon's status has the reason.
            return true;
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

            await socket.ConnectAsync(address, limit.Token);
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
