using MeshNet.Linux.Host;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Netlink;

namespace MeshNet.Dns;

/// <summary>A sandbox's DNS sockets, on ephemeral ports of 127.0.0.12: a fixed port would be unavailable to programs in the container.</summary>
internal sealed class SandboxSockets(Socket datagrams, Socket listener) : IDisposable
{
    private const int LoopbackIndex = 1;
    private const int ListenBacklog = 1024;

    private static readonly IPEndPoint AnyPort = new(ReservedRange.ContainerDns, 0);

    public Socket Datagrams => datagrams;

    public Socket Listener => listener;

    /// <exception cref="IOException">A system call failed; the message says which.</exception>
    public static SandboxSockets Open(NetworkNamespace sandbox)
    {
        // Docker creates the sandbox's namespace file before it brings the loopback up.
        using (NetlinkSocket netlink = NetlinkSocket.Open(sandbox))
        {
            new LinkOperations(netlink).Set(LoopbackIndex, new LinkChange { Up = true });
        }

        Socket datagrams = sandbox.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        Socket? listener = null;
        try
        {
            datagrams.Bind(AnyPort);
            datagrams.MakeRoomForBursts();
            listener = sandbox.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);
            listener.Bind(AnyPort);
            listener.Listen(ListenBacklog);
            return new SandboxSockets(datagrams, listener);
        }
        catch (SocketException exception)
        {
            datagrams.Dispose();
            listener?.Dispose();
            throw new IOException($"listen on {AnyPort.Address}: {exception.Message}", exception);
        }
    }

    public void Dispose()
    {
        Datagrams.Dispose();
        Listener.Dispose();
    }
}
