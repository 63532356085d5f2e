using System.Buffers.Binary;
using MeshNet.Linux.Host;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Namespaces;
using static MeshNet.Linux.Monitoring.SocketFilter;

namespace MeshNet.Linux.Paths;

/// <summary>
/// The UDP packets that probe a data path: an empty VXLAN header, then an id. Without VXLAN's flag the kernel drops them before any overlay, and no filter of ours counts
/// them.
/// </summary>
public static class ProbePackets
{
    /// <summary>Both ports of a probe on the direct path, by which the receiver's rules drop it: the discard service's.</summary>
    public const ushort DirectPort = 9;

    private const int EthernetHeaderBytes = 14;
    private const int IPv4HeaderBytes = 20;
    private const int UdpHeaderBytes = 8;
    private const int VxlanHeaderBytes = 8;
    private const int PayloadBytes = VxlanHeaderBytes + sizeof(ulong);

    /// <summary>ETH_P_ALL in network byte order: such a socket sees a frame before the rules of the direct path do.</summary>
    private const ProtocolType Everything = (ProtocolType)0x0300;

    public static byte[] Payload(ulong probeId)
    {
        byte[] payload = new byte[PayloadBytes];
        BinaryPrimitives.WriteUInt64BigEndian(payload.AsSpan(VxlanHeaderBytes), probeId);
        return payload;
    }

    /// <summary>Sends one packet that no listener waits for. That fails at once if an output rule drops it.</summary>
    public static bool MayLeave(NetworkNamespace from, IPEndPoint to)
    {
        using Socket socket = from.CreateSocket(to.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            return socket.SendTo(Payload(probeId: 0), to) > 0;
        }
        catch (SocketException refusal)
        {
            return refusal.SocketErrorCode != SocketError.AccessDenied;
        }
    }

    /// <summary>A whole Ethernet frame for the direct path, with IPv4 addresses.</summary>
    public static byte[] Frame(MacAddress from, MacAddress to, uint source, uint destination, ulong probeId)
    {
        byte[] frame = new byte[EthernetHeaderBytes + IPv4HeaderBytes + UdpHeaderBytes + PayloadBytes];
        to.CopyTo(frame);
        from.CopyTo(frame.AsSpan(MacAddress.Length));
        BinaryPrimitives.WriteUInt16BigEndian(frame.AsSpan(12), 0x0800);
        Span<byte> ip = frame.AsSpan(EthernetHeaderBytes);
        (ip[0], ip[8], ip[9]) = (0x45, 64, (byte)ProtocolType.Udp);
        BinaryPrimitives.WriteUInt16BigEndian(ip[2..], (ushort)ip.Length);
        BinaryPrimitives.WriteUInt32BigEndian(ip[12..], source);
        BinaryPrimitives.WriteUInt32BigEndian(ip[16..], destination);
        BinaryPrimitives.WriteUInt16BigEndian(ip[10..], InternetChecksum.Of(ip[..IPv4HeaderBytes]));
        Span<byte> udp = ip[IPv4HeaderBytes..];
        BinaryPrimitives.WriteUInt16BigEndian(udp, DirectPort);
        BinaryPrimitives.WriteUInt16BigEndian(udp[2..], DirectPort);
        BinaryPrimitives.WriteUInt16BigEndian(udp[4..], (ushort)udp.Length);
        Payload(probeId).CopyTo(udp[UdpHeaderBytes..]);
        return frame;
    }

    /// <summary>Empties an IPv4 or IPv6 socket of <see cref="Listen"/>, and gives the sources of the packets to this port.</summary>
    public static List<IPAddress> TakeSources(Socket listener, int port)
    {
        ArgumentNullException.ThrowIfNull(listener);
        List<IPAddress> sources = [];
        Span<byte> packet = stackalloc byte[IPv4HeaderBytes + UdpHeaderBytes + PayloadBytes];
        int udp = listener.AddressFamily == AddressFamily.InterNetworkV6 ? 0 : IPv4HeaderBytes;
        EndPoint from = new IPEndPoint(udp == 0 ? IPAddress.IPv6Any : IPAddress.Any, 0);
        while (listener.Available > 0)
        {
            listener.ReceiveFrom(packet, ref from);
            sources.AddRange(BinaryPrimitives.ReadUInt16BigEndian(packet[(udp + 2)..]) == port ? [((IPEndPoint)from).Address] : []);
        }

        return sources;
    }

    /// <summary>Opens a socket that queues one probe's packets and nothing else, however much traffic there is.</summary>
    /// <param name="family">IPv4 or IPv6 for what passes the firewall, whichever socket owns the port; <see cref="AddressFamily.Packet"/> for any frame.</param>
    /// <exception cref="IOException">The socket cannot be opened.</exception>
    public static Socket Listen(NetworkNamespace where, AddressFamily family, ulong probeId)
    {
        ArgumentNullException.ThrowIfNull(where);
        Socket socket = family == AddressFamily.Packet
            ? where.CreateSocket(family, SocketType.Dgram, Everything)
            : where.CreateSocket(family, SocketType.Raw, ProtocolType.Udp);
        try
        {
            // An IPv6 raw socket's packets begin at the UDP header, the others' at the IPv4 header.
            SocketFilter.Attach(
                (int)socket.Handle,
                new() { Code = family == AddressFamily.InterNetworkV6 ? BPF_LDX_IMM : BPF_LDX_MSH },
                new() { Code = BPF_LD_W_IND, Value = UdpHeaderBytes + VxlanHeaderBytes },
                new() { Code = BPF_JMP_JEQ_K, JumpFalse = 3, Value = (uint)(probeId >> 32) },
                new() { Code = BPF_LD_W_IND, Value = UdpHeaderBytes + VxlanHeaderBytes + sizeof(uint) },
                new() { Code = BPF_JMP_JEQ_K, JumpFalse = 1, Value = (uint)probeId },
                new() { Code = BPF_RET_K, Value = uint.MaxValue },
                new() { Code = BPF_RET_K, Value = 0 });

            // Discard what arrived before the filter.
            Span<byte> packet = stackalloc byte[1];
            while (socket.Available > 0)
            {
                socket.Receive(packet, SocketFlags.None, out SocketError _);
            }

            // All hosts answer a port test at the same time.
            socket.MakeRoomForBursts();
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
