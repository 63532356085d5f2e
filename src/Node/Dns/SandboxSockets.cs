using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Netlink;

namespace MeshNet.Node.Dns;

/// <summary>127.0.0.12 at ports of the kernel's choice: a fixed one would forbid it to every program in the container.</summary>
internal sealed class SandboxSockets(Socket datagrams, Socket listener) : IDisposable
{
    private const int LoopbackIndex = 1;
    private const int ListenBacklog = 16;

    private static readonly IPEndPoint AnyPort = new(IPAddress.Parse("127.0.0.12"), 0);

    public Socket Datagrams => datagrams;

    public Socket Listener => listener;

    /// <exception cref="IOException">The kernel refused; the message says what.</exception>
    public static SandboxSockets Open(NetworkNamespace sandbox)
    {
        // Docker names the sandbox before it brings its loopback up.
        using (NetlinkSocket netlink = NetlinkSocket.Open(sandbox))
        {
            new LinkOperations(netlink).Set(LoopbackIndex, new LinkChange { Up = true });
        }

        Socket datagrams = sandbox.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        Socket? listener = null;
        try
        {
            datagrams.Bind(AnyPort);
            listener = sandbox.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);
            listener.Bind(AnyPort);
            listener.Listen(ListenBacklog);
            return new SandboxSockets(datagrams, listener);
        }
        catch (SocketException exception)
        {
            datagrams.Dispose();
            listener?.Dispose();
            throw new IOException($"listen on {AnyPort.Address} in {sandbox.Description}: {exception.Message}", exception);
        }
    }

    public void Dispose()
    {
        Datagrams.Dispose();
        Listener.Dispose();
    }
}
