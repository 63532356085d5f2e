using MeshNet.Linux.Overlay;
using MeshNet.Linux.WireGuard;
using MeshNet.Node.Contracts;
using MeshNet.Node.Trace;

namespace MeshNet.Node.Doctor;

/// <summary>Tests the path to another host: a TCP connection to its gossip port, unfragmented packets of growing size, and a ping through the tunnel.</summary>
internal static class PathProbe
{
    private const int PacketBytesMin = 576;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>Allows for one WireGuard handshake retry.</summary>
    private static readonly TimeSpan TunnelTimeout = TimeSpan.FromSeconds(6);

    /// <param name="own">The advertised address. Probes leave from it, as the containers' packets do, whichever address the routes would choose.</param>
    public static async Task<PeerProbe> RunAsync(OverlayHost host, IPAddress own, NodeRow node, PathRow? paths, int mtu, CancellationToken cancellation)
    {
        IPEndPoint address = IPEndPoint.Parse(node.Address);
        IPAddress? source = own.AddressFamily == address.AddressFamily && host.Netlink.Addresses.List().Any(one => one.Address.Equals(own)) ? own : null;
        Echo echo = new(host.Namespace, source);
        return new(
            node.Name,
            address,
            node.Status,
            await ConnectAsync(source, address, cancellation).ConfigureAwait(false),
            mtu,
            await LargestAsync(async bytes => await echo.TryAsync(address.Address, bytes, cancellation).ConfigureAwait(false) is not null, mtu).ConfigureAwait(false),
            paths)
        {
            IsReachableInTunnel = await Task.Run(() => AnswersIn(host.Tunnel, address.Address), cancellation).ConfigureAwait(false),
        };
    }

    private static bool? AnswersIn(TunnelEnd tunnel, IPAddress address)
    {
        try
        {
            return tunnel.Reaches(address, TunnelTimeout);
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

    /// <summary>The MTU if it passes; otherwise the largest size that does, found by bisection.</summary>
    private static async Task<int> LargestAsync(Func<int, Task<bool>> isAnswered, int mtu)
    {
        if (await isAnswered(mtu).ConfigureAwait(false))
        {
            return mtu;
        }

        if (!await isAnswered(PacketBytesMin).ConfigureAwait(false))
        {
            return 0;
        }

        (int passes, int fails) = (PacketBytesMin, mtu);
        while (fails - passes > 1)
        {
            int middle = (passes + fails) / 2;
            (passes, fails) = await isAnswered(middle).ConfigureAwait(false) ? (middle, fails) : (passes, middle);
        }

        return passes;
    }
}
