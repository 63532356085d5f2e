namespace MeshNet.Linux.Netlink;

/// <summary>The per-thread receive buffer for netlink. Each overlay has three mostly idle sockets; a buffer per socket would dominate its memory use.</summary>
internal static class NetlinkBuffer
{
    /// <summary>The largest datagram read. The kernel fills dumps up to 32 kB; details of virtual functions are not asked for.</summary>
    private const int Bytes = 64 * 1024;

    /// <summary>A shared scratch buffer for peeking; never read.</summary>
    private static readonly byte[] s_peek = new byte[1];

    [ThreadStatic]
    private static byte[]? s_ofThread;

    /// <summary>Holds a datagram until this thread reads the next one, from whichever socket. Pinned, because a compaction would copy its unused pages.</summary>
    public static Span<byte> OfThread => s_ofThread ??= GC.AllocateUninitializedArray<byte>(Bytes, pinned: true);

    /// <summary>Waits until there is a datagram, and leaves it in the socket.</summary>
    public static ValueTask<int> WaitAsync(Socket socket, CancellationToken stop) => socket.ReceiveAsync(s_peek, SocketFlags.Peek, stop);

    /// <summary>Reads the next datagram to <see cref="OfThread"/>.</summary>
    public static ReadOnlySpan<byte> Read(Socket socket) => OfThread[..socket.Receive(OfThread)];
}
