using Tmds.Linux;

namespace MeshNet.Linux.Host;

/// <summary>
/// Sends a UDP reply from the address that the request was sent to. On a multihomed host the kernel would choose the source by the return route, which the
/// client does not expect.
/// </summary>
public static class SourcedDatagram
{
    /// <summary>struct cmsghdr: its length, level and type.</summary>
    private const int ControlHeaderBytes = 16;

    /// <summary>struct in6_pktinfo: an address and a link, 0 for any.</summary>
    private const int PacketInformationBytes = 20;

    /// <param name="socket">An IPv6 socket, which may be dual-stack.</param>
    /// <param name="payload">What to send.</param>
    /// <param name="to">An IPv6 or IPv4-mapped endpoint.</param>
    /// <param name="from">One of this host's addresses, of the same family.</param>
    /// <exception cref="SystemCallException">The kernel refused.</exception>
    public static unsafe void Send(Socket socket, ReadOnlySpan<byte> payload, IPEndPoint to, IPAddress from)
    {
        ArgumentNullException.ThrowIfNull(socket);
        ArgumentNullException.ThrowIfNull(to);
        ArgumentNullException.ThrowIfNull(from);
        SocketAddress target = to.Serialize();
        Span<byte> control = stackalloc byte[ControlHeaderBytes + PacketInformationBytes + 4];
        control.Clear();
        MemoryMarshal.Write(control, (ulong)(ControlHeaderBytes + PacketInformationBytes));
        MemoryMarshal.Write(control[8..], LibC.IPPROTO_IPV6);
        MemoryMarshal.Write(control[12..], LibC.IPV6_PKTINFO);
        from.MapToIPv6().TryWriteBytes(control[ControlHeaderBytes..], out _);
        fixed (byte* name = target.Buffer.Span, data = payload, information = control)
        {
            iovec part = new() { iov_base = data, iov_len = payload.Length };
            msghdr message = new()
            {
                msg_name = name,
                msg_namelen = (uint)target.Size,
                msg_iov = &part,
                msg_iovlen = 1,
                msg_control = information,
                msg_controllen = control.Length,
            };
            SystemCallException.ThrowIfNegative(
                (int)LibC.sendmsg((int)socket.SafeHandle.DangerousGetHandle(), &message, LibC.MSG_DONTWAIT | LibC.MSG_NOSIGNAL), $"answer {to} from {from}");
        }
    }
}
