using MeshNet.Actors.Paths;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Paths;
using MeshNet.Linux.WireGuard;
using MeshNet.Protocol.Paths;

namespace MeshNet.Features.Paths;

/// <summary>Probes with sockets of this host, or of its WireGuard namespace.</summary>
/// <param name="host">For this object alone; disposed by the caller. Only the probes of the direct path use its netlink socket, so the tests may run on another thread.</param>
public sealed class PathProbes(OverlayHost host, int vxlanPort) : IProbeSockets
{
    /// <summary>Several, because even a healthy path can lose one.</summary>
    private const int Packets = 3;

    public IProbeListener Listen(ProbeTarget from, ulong probeId)
    {
        using NetworkNamespace? inside = OpenTunnel(from);
        return new Listener(ProbePackets.Listen(inside ?? host.Namespace, from.Direct is null ? from.To.AddressFamily : AddressFamily.Packet, probeId), vxlanPort);
    }

    public void Send(PathProbe probe)
    {
        (ProbeTarget to, ulong probeId) = (probe.Target, probe.Id);
        if (to.Direct is { } hop)
        {
            // struct sockaddr_ll: family, protocol, link.
            SocketAddress link = new(AddressFamily.Packet, 20);
            BitConverter.TryWriteBytes(link.Buffer.Span[4..], host.Netlink.Links.Get(hop.LinkName).Index);
            using Socket frames = host.Namespace.CreateSocket(AddressFamily.Packet, SocketType.Raw);
            Send(frames, ProbePackets.Frame(hop.OwnMac, hop.PeerMac, hop.Source, hop.Destination, probeId), link);
            return;
        }

        using NetworkNamespace? inside = OpenTunnel(to);
        using Socket socket = (inside ?? host.Namespace).CreateSocket(to.To.AddressFamily, SocketType.Dgram);
        if (inside is null)
        {
            Bind(socket, to.Source!);
        }

        Send(socket, ProbePackets.Payload(probeId), new IPEndPoint(to.To, vxlanPort).Serialize());
    }

    public async Task<ImmutableArray<int>> PingAsync(ImmutableArray<PathProbe> probes, TimeSpan timeout)
    {
        ProbeTarget to = probes[0].Target;
        using NetworkNamespace? inside = OpenTunnel(to);
        Echo echo = new(inside ?? host.Namespace, to.Source) { Timeout = timeout };
        TimeSpan?[] replies = await echo.SendAsync(to.To, [.. probes.Select(probe => probe.Bytes)], CancellationToken.None);
        return [.. probes.Where((_, index) => replies[index] is not null).Select(probe => probe.Bytes)];
    }

    /// <summary>VXLAN sends from the underlay address too, and the peer accepts no other.</summary>
    private static void Bind(Socket socket, IPAddress address)
    {
        try
        {
            socket.Bind(new IPEndPoint(address, 0));
        }
        catch (SocketException refusal)
        {
            throw new IOException($"no socket on {address}: {refusal.Message}", refusal);
        }
    }

    private static void Send(Socket socket, byte[] packet, SocketAddress to)
    {
        socket.Blocking = false;
        try
        {
            for (int sent = 0; sent < Packets; sent++)
            {
                socket.SendTo(packet, SocketFlags.None, to);
            }
        }
        catch (SocketException)
        {
            // This host's firewall or routes drop it, as they do the containers' packets. The peer reports the loss.
        }
    }

    private NetworkNamespace? OpenTunnel(ProbeTarget target) =>
        target.Path == ProbePath.WireGuard ? NetworkNamespace.Open(Path.Combine(host.NamespaceDirectory, TunnelEnd.Device)) : null;

    private sealed class Listener(Socket socket, int port) : IProbeListener
    {
        public bool HasArrived => socket.Available > 0;

        public IReadOnlyList<IPAddress> TakeSources() => ProbePackets.TakeSources(socket, port);

        public void Dispose() => socket.Dispose();
    }
}
