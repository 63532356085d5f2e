using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Tmds.Linux;

namespace MeshNet.Linux.Ingress;

/// <summary>
/// Lists listening TCP sockets by sock_diag(7). For /proc/net/tcp, the kernel would also walk the hash table of the
/// whole machine's connections, which takes milliseconds even when it is empty.
/// </summary>
internal static class TcpListeners
{
    private const ushort ByFamily = 20;
    private const int ListenState = 10;

    /// <summary>The size of struct inet_diag_sockid.</summary>
    private const int SocketIdBytes = 48;

    // The offsets of the local port and address in struct inet_diag_msg.
    private const int PortOffset = 4;
    private const int AddressOffset = 8;

    /// <summary>Those of the calling thread's network namespace.</summary>
    /// <returns>Null if the kernel lacks the module tcp_diag.</returns>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static ImmutableArray<IPEndPoint>? TryList()
    {
        try
        {
            using NetlinkSocket socket = NetlinkSocket.OpenSocketDiagnostics();
            return [.. List(socket, LibC.AF_INET), .. List(socket, LibC.AF_INET6)];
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

    internal static bool TryRead(in NetlinkMessage message, [MaybeNullWhen(false)] out IPEndPoint listener)
    {
        ReadOnlySpan<byte> bytes = message.Payload;
        if (message.Type != ByFamily || bytes.Length < PortOffset + SocketIdBytes)
        {
            listener = null;
            return false;
        }

        IPAddress address = new(bytes.Slice(AddressOffset, bytes[0] == LibC.AF_INET ? 4 : 16));
        ushort port = BinaryPrimitives.ReadUInt16BigEndian(bytes[PortOffset..]);
        listener = new(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, port);
        return true;
    }

    private static List<IPEndPoint> List(NetlinkSocket socket, int family)
    {
        NetlinkWriter request = new();
        using (request.Message(ByFamily, 0))
        {
            // struct inet_diag_req_v2: family, protocol, extensions, padding, states, and an empty socket id.
            request.Bytes([(byte)family, (byte)ProtocolType.Tcp, 0, 0]);
            request.Structure(1u << ListenState);
            request.Bytes(new byte[SocketIdBytes]);
        }

        return socket.Dump<IPEndPoint>(request, "list listening sockets", TryRead);
    }
}
