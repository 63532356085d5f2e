using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Tmds.Linux;

namespace MeshNet.Linux.Ingress;

internal sealed record ListedSocket(IPEndPoint Own, IPEndPoint Peer, bool IsListening)
{
    /// <summary>It is an established connection.</summary>
    public bool IsOpen { get; init; }

    /// <summary>It has IPV6_V6ONLY. Only sock_diag tells that.</summary>
    public bool IsIpv6Only { get; init; }
}

/// <summary>
/// Lists sockets by sock_diag(7). For /proc/net/tcp, the kernel walks the hash table of the whole machine's
/// connections ten times as slowly, and does so even for the listeners.
/// </summary>
internal static class SocketDiagnostics
{
    private const ushort ByFamily = 20;
    private const int EstablishedState = 1;
    private const int ListenState = 10;
    private const int UnconnectedState = 7;

    /// <summary>INET_DIAG_SKV6ONLY.</summary>
    private const ushort Ipv6OnlyAttribute = 11;

    /// <summary>The size of struct inet_diag_msg, which the attributes follow.</summary>
    private const int MessageBytes = 72;

    /// <summary>From TCP_ESTABLISHED to TCP_CLOSING.</summary>
    private const uint AllStates = 0xffe;

    /// <summary>The size of struct inet_diag_sockid.</summary>
    private const int SocketIdBytes = 48;

    // The offsets in struct inet_diag_msg.
    private const int StateOffset = 1;
    private const int PortOffset = 4;
    private const int PeerPortOffset = 6;
    private const int AddressOffset = 8;
    private const int PeerAddressOffset = 24;

    /// <summary>Those of the calling thread's network namespace.</summary>
    /// <returns>Null if the kernel lacks the module tcp_diag or udp_diag.</returns>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static ImmutableArray<ListedSocket>? TryList(ProtocolType protocol, bool onlyListeners)
    {
        int listening = protocol == ProtocolType.Tcp ? ListenState : UnconnectedState;
        uint states = onlyListeners ? 1u << listening : AllStates;
        try
        {
            using NetlinkSocket socket = NetlinkSocket.OpenSocketDiagnostics();
            return [.. List(socket, LibC.AF_INET, protocol, states), .. List(socket, LibC.AF_INET6, protocol, states)];
        }
        catch (NetlinkException refusal) when (refusal.Errno == LibC.ENOENT)
        {
            return null;
        }
        catch (SystemCallException refusal) when (refusal.Errno == LibC.EPROTONOSUPPORT)
        {
            return null;
        }
    }

    internal static bool TryRead(in NetlinkMessage message, [MaybeNullWhen(false)] out ListedSocket found)
    {
        ReadOnlySpan<byte> bytes = message.Payload;
        if (message.Type != ByFamily || bytes.Length < PortOffset + SocketIdBytes)
        {
            found = null;
            return false;
        }

        IPEndPoint own = ReadEndPoint(bytes, AddressOffset, PortOffset);
        IPEndPoint peer = ReadEndPoint(bytes, PeerAddressOffset, PeerPortOffset);
        found = new(own, peer, bytes[StateOffset] == ListenState)
        {
            IsOpen = bytes[StateOffset] == EstablishedState,
            IsIpv6Only = IsIpv6Only(bytes),
        };
        return true;
    }

    private static bool IsIpv6Only(ReadOnlySpan<byte> bytes)
    {
        foreach (NetlinkAttribute attribute in new AttributeReader(bytes[Math.Min(MessageBytes, bytes.Length)..]))
        {
            if (attribute.Type == Ipv6OnlyAttribute)
            {
                return attribute.Data is [not 0];
            }
        }

        return false;
    }

    private static IPEndPoint ReadEndPoint(ReadOnlySpan<byte> bytes, int addressOffset, int portOffset)
    {
        IPAddress address = new(bytes.Slice(addressOffset, bytes[0] == LibC.AF_INET ? 4 : 16));
        ushort port = BinaryPrimitives.ReadUInt16BigEndian(bytes[portOffset..]);
        return new(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, port);
    }

    private static List<ListedSocket> List(NetlinkSocket socket, int family, ProtocolType protocol, uint states)
    {
        NetlinkWriter request = new();
        using (request.Message(ByFamily, 0))
        {
            // struct inet_diag_req_v2: family, protocol, extensions, padding, states, and an empty socket id.
            request.Bytes([(byte)family, (byte)protocol, 0, 0]);
            request.Structure(states);
            request.Bytes(new byte[SocketIdBytes]);
        }

        return socket.Dump<ListedSocket>(request, "list sockets", TryRead);
    }
}
