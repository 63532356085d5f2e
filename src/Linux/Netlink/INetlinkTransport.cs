namespace MeshNet.Linux.Netlink;

/// <summary>What a <see cref="NetlinkSocket"/> sends through. It is an interface only so that tests can fake the kernel.</summary>
internal interface INetlinkTransport : IDisposable
{
    /// <summary>Names the socket's namespace and, unlike an inode, is never reused. Null before Linux 5.14.</summary>
    ulong? NamespaceCookie => null;

    void Send(ReadOnlySpan<byte> messages, string operation);

    /// <summary>The next datagram; valid until this thread reads another, from any socket.</summary>
    ReadOnlySpan<byte> Receive(string operation);
}
