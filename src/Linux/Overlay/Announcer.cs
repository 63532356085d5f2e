using System.Buffers.Binary;
using MeshNet.Linux.Namespaces;
using Tmds.Linux;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Overlay;

/// <summary>
/// Announces an address's current MAC to the containers on an overlay's bridge. A stale neighbour entry would black-hole traffic for up to half a minute;
/// containers without an entry ignore it. The VXLAN device drops its copy, so nothing leaves the host.
/// </summary>
internal sealed class Announcer : IDisposable
{
    private const int AddressFamilyPacket = 17;
    private const int FrameBytes = 60;
    private const ushort EtherTypeArp = 0x0806;
    private const ushort EtherTypeIPv4 = 0x0800;

    /// <summary>A reply, not a request: the VXLAN's ARP proxy would answer a request.</summary>
    private const ushort ArpReply = 2;

    private readonly SafeDescriptor _descriptor;

    private Announcer(SafeDescriptor descriptor) => _descriptor = descriptor;

    public static Announcer Open(NetworkNamespace hidden) => hidden.Run(() => new Announcer(new SafeDescriptor(
        SystemCallException.ThrowIfNegative(socket(AddressFamilyPacket, SOCK_RAW | SOCK_CLOEXEC, 0), "open a packet socket"))));

    /// <param name="bridgeIndex">The bridge, which floods the frame to every port.</param>
    /// <param name="neighbours">Addresses and their MACs.</param>
    /// <exception cref="SystemCallException">The bridge is gone or down.</exception>
    public void Announce(int bridgeIndex, IEnumerable<KeyValuePair<IPAddress, MacAddress>> neighbours)
    {
        Span<byte> frame = stackalloc byte[FrameBytes];
        Span<byte> advertisement = stackalloc byte[NeighbourAdvertisement.FrameBytes];
        foreach ((IPAddress address, MacAddress mac) in neighbours)
        {
            if (address.AddressFamily == AddressFamily.InterNetwork)
            {
                Write(frame, address, mac);
                Send(bridgeIndex, frame);
            }
            else
            {
                NeighbourAdvertisement.Write(advertisement, address, mac);
                Send(bridgeIndex, advertisement);
            }
        }
    }

    public void Dispose() => _descriptor.Dispose();

    /// <summary>A gratuitous ARP reply (RFC 5227, 3), broadcast in the endpoint's name.</summary>
    private static void Write(Span<byte> frame, IPAddress address, MacAddress mac)
    {
        frame.Clear();
        frame[..MacAddress.Length].Fill(0xff);
        mac.CopyTo(frame[6..]);
        BinaryPrimitives.WriteUInt16BigEndian(frame[12..], EtherTypeArp);
        BinaryPrimitives.WriteUInt16BigEndian(frame[14..], 1);
        BinaryPrimitives.WriteUInt16BigEndian(frame[16..], EtherTypeIPv4);
        frame[18] = MacAddress.Length;
        frame[19] = sizeof(uint);
        BinaryPrimitives.WriteUInt16BigEndian(frame[20..], ArpReply);
        mac.CopyTo(frame[22..]);
        address.TryWriteBytes(frame[28..], out _);
        mac.CopyTo(frame[32..]);
        address.TryWriteBytes(frame[38..], out _);
    }

    private unsafe void Send(int bridgeIndex, ReadOnlySpan<byte> frame)
    {
        // struct sockaddr_ll: family, protocol, link, hardware type, packet type, length of the address, address.
        byte* to = stackalloc byte[20];
        new Span<byte>(to, 20).Clear();
        *(ushort*)to = AddressFamilyPacket;
        *(int*)(to + 4) = bridgeIndex;
        using BorrowedDescriptor used = new(_descriptor);
        fixed (byte* start = frame)
        {
            SystemCallException.ThrowIfNegative(
                (int)sendto(used, start, frame.Length, 0, (sockaddr*)to, 20), $"announce an address on link {bridgeIndex}");
        }
    }
}
