using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Tmds.Linux;

namespace MeshNet.Linux.Ingress;

internal sealed record TcpSocket(IPEndPoint Own, IPEndPoint Peer, bool IsListening);

/// <summary>
/// Lists TCP sockets by sock_diag(7). For /proc/net/tcp, the kernel walks the hash table of the whole machine's
/// connections ten times as slowly, and does so even for the listeners.
/// </summary>
internal static class TcpSockets
{
    private const ushort ByFamily = 20;
    private const int ListenState = 10;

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
    /// <returns>Null if the kernel lacks the module tcp_diag.</returns>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static ImmutableArray<TcpSocket>? TryList(bool onlyListeners)
    {
        uint states = onlyListeners ? 1u << ListenState : AllStates;
        try
        {
            using NetlinkSocket socket = NetlinkSocket.OpenSocketDiagnostics();
            return [.. List(socket, LibC.AF_INET, states), .. List(socket, LibC.AF_INET6, states)];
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

    internal static bool TryRead(in NetlinkMessage message, [MaybeNullWhen(false)] out TcpSocket found)
    {
        ReadOnlySpan<byte> bytes = message.Payload;
        if (message.Type != ByFamily || bytes.Length < PortOffset + SocketIdBytes)
        {
            found = null;
            return false;
        }

        IPEndPoint own = ReadEndPoint(bytes, AddressOffset, PortOffset);
        found = new(own, ReadEndPoint(bytes, PeerAddressOffset, PeerPortOffset), bytes[StateOffset] == ListenState);
        return true;
    }

    private static IPEndPoint ReadEndPoint(ReadOnlySpan<byte> bytes, int addressOffset, int portOffset)
    {
        IPAddress address = new(bytes.Slice(addressOffset, bytes[0] == LibC.AF_INET ? 4 : 16));
        ushort port = BinaryPrimitives.ReadUInt16BigEndian(bytes[portOffset..]);
        return new(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, port);
    }

    private static List<TcpSocket> List(NetlinkSocket socket, int family, uint states)
    {
        NetlinkWriter request = new();
        using (request.Message(ByFamily, 0))
        {
            // struct inet_diag_req_v2: family, protocol, extensions, padding, states, and an empty socket id.
            request.Bytes([(byte)family, (byte)ProtocolType.Tcp, 0, 0]);
            request.Structure(states);
            request.Bytes(new byte[SocketIdBytes]);
        }

        return socket.Dump<TcpSocket>(request, "list TCP sockets", TryRead);
    }
}
