using System.Buffers.Binary;
using MeshNet.Actors.Paths;
using MeshNet.Linux.Host;
using MeshNet.Linux.Paths;

namespace MeshNet.Node.Paths;

/// <summary>
/// Probes the VXLAN port. A raw socket gets a copy of every UDP packet that the firewall accepts, whichever socket owns the port. Probe packets have no VXLAN flag set,
/// so the kernel's VXLAN socket drops them.
/// </summary>
/// <param name="own">This host's underlay address, which may change.</param>
/// <param name="port">The VXLAN UDP port.</param>
public sealed class VxlanPortProbe(Func<IPAddress> own, int port) : IPortProbe
{
    private const int UdpHeaderBytes = 8;
    private const int VxlanHeaderBytes = 8;
    private const int PayloadBytes = VxlanHeaderBytes + sizeof(ulong);
    private const int PacketBytesMax = 65_536;

    public IDisposable Listen(Action<IPAddress, ulong> heard)
    {
        IPAddress here = own();
        try
        {
            Socket socket = new(here.AddressFamily, SocketType.Raw, ProtocolType.Udp);
            // A plain path may end at any address of this host.
            socket.Bind(new IPEndPoint(here.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any, 0));
            ReceiveAsync(socket, heard).Observe("a probe of the VXLAN port");
            return socket;
        }
        catch (SocketException refusal)
        {
            throw new IOException($"no raw socket on {here}: {refusal.Message}", refusal);
        }
    }

    public void Send(IPAddress to, ulong trial, IPAddress? from)
    {
        using Socket socket = new(to.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            // The peer accepts VXLAN only from the address of the pair's path. The routes may choose another.
            socket.Bind(new IPEndPoint(from ?? own(), 0));
        }
        catch (SocketException)
        {
            // The host has lost its address, so VXLAN cannot send either.
            return;
        }

        // A send error shows up as a lost probe, which is what the test reports.
        _ = Send(socket, new IPEndPoint(to, port), trial);
    }

    /// <summary>Sends a probe packet on a UDP socket and returns the socket error.</summary>
    public static SocketError Send(Socket socket, IPEndPoint to, ulong trial)
    {
        try
        {
            socket.SendTo(ProbePackets.Payload(trial), to);
            return SocketError.Success;
        }
        catch (SocketException refusal)
        {
            return refusal.SocketErrorCode;
        }
    }

    private async Task ReceiveAsync(Socket socket, Action<IPAddress, ulong> heard)
    {
        byte[] packet = new byte[PacketBytesMax];
        bool isIPv6 = socket.AddressFamily == AddressFamily.InterNetworkV6;
        EndPoint any = new IPEndPoint(isIPv6 ? IPAddress.IPv6Any : IPAddress.Any, 0);
        while (true)
        {
            try
            {
                SocketReceiveFromResult received = await socket.ReceiveFromAsync(packet, SocketFlags.None, any).ConfigureAwait(false);
                if (ProbeId(packet.AsSpan(0, received.ReceivedBytes), isIPv6) is { } trial)
                {
                    heard(((IPEndPoint)received.RemoteEndPoint).Address, trial);
                }
            }
            catch (Exception end) when (end is ObjectDisposedException or SocketException)
            {
                // The caller closed the socket, or the host's network is gone.
                return;
            }
        }
    }

    /// <summary>The id in a packet from <see cref="Send(IPAddress, ulong, IPAddress)"/>; null for any other. IPv4 raw sockets include the IP header.</summary>
    private ulong? ProbeId(ReadOnlySpan<byte> packet, bool isIPv6)
    {
        if (!isIPv6)
        {
            int headerBytes = packet.IsEmpty ? 0 : (packet[0] & 0x0f) * 4;
            packet = packet.Length > headerBytes ? packet[headerBytes..] : [];
        }

        bool isOurs = packet.Length == UdpHeaderBytes + PayloadBytes
            && BinaryPrimitives.ReadUInt16BigEndian(packet[2..]) == port
            && BinaryPrimitives.ReadUInt64BigEndian(packet[UdpHeaderBytes..]) == 0;
        return isOurs ? BinaryPrimitives.ReadUInt64BigEndian(packet[(UdpHeaderBytes + VxlanHeaderBytes)..]) : null;
    }
}
