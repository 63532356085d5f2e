using MeshNet.Actors.Diagnosis;
using MeshNet.Linux.Diagnosis;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.WireGuard;
using MeshNet.Node.Driver;

namespace MeshNet.Node.Health;

/// <summary>Probes the data path with sockets of this host, or of its WireGuard namespace. It keeps nothing open between probes.</summary>
/// <param name="host">Disposed with this object.</param>
/// <param name="own">This host's underlay address, which may change.</param>
public sealed class DataPathProbe(OverlayHost host, Func<IPAddress> own, int vxlanPort) : IDataPathProbe, IDisposable
{
    /// <summary>Several, because even a healthy path can lose one.</summary>
    private const int Packets = 3;

    public IProbeListener Listen(ProbeTarget from, ulong probeId)
    {
        using NetworkNamespace? tunnel = OpenTunnel(from);
        return new Listener(ProbePackets.Listen(tunnel ?? host.Namespace, from.Direct is null ? from.Vtep.AddressFamily : AddressFamily.Packet, probeId));
    }

    public void Send(ProbeTarget to, ulong probeId)
    {
        if (to.Direct is { } hop)
        {
            // struct sockaddr_ll: family, protocol, link.
            SocketAddress link = new(AddressFamily.Packet, 20);
            BitConverter.TryWriteBytes(link.Buffer.Span[4..], host.Netlink.Links.Get(hop.LinkName).Index);
            using Socket frames = host.Namespace.CreateSocket(AddressFamily.Packet, SocketType.Raw);
            Send(frames, ProbePackets.Frame(hop.OwnMac, hop.PeerMac, hop.Source, hop.Destination, probeId), link);
            return;
        }

        using NetworkNamespace? tunnel = OpenTunnel(to);
        using Socket socket = (tunnel ?? host.Namespace).CreateSocket(to.Vtep.AddressFamily, SocketType.Dgram);
        if (tunnel is null)
        {
            Bind(socket, to.Source ?? own());
        }

        Send(socket, ProbePackets.Payload(probeId), new IPEndPoint(to.Vtep, vxlanPort).Serialize());
    }

    public ImmutableArray<NetworkId> Overlays() => [.. OverlayKernel.List(host)];

    public ImmutableSortedSet<string> SpoofingPorts(NetworkId network)
    {
        using OverlayNetwork overlay = host.Open(network.ToString());
        return overlay.SpoofingPorts();
    }

    public void Dispose() => host.Dispose();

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
        target.Path == DataPath.WireGuard ? NetworkNamespace.Open(Path.Combine(host.NamespaceDirectory, TunnelEnd.Device)) : null;

    private sealed class Listener(Socket socket) : IProbeListener
    {
        public bool HasArrived => socket.Available > 0;

        public void Dispose() => socket.Dispose();
    }
}
