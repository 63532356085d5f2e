using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Tmds.Linux;

namespace MeshNet.Lab.Tests;

/// <summary>Sockets of this process in the network namespace of a host or a container: where a socket was made it stays.</summary>
internal static class NamespaceSocket
{
    /// <summary>Of answers that nobody had time to read: those of many seconds.</summary>
    private const int ReceiveBufferBytes = 32 * 1024 * 1024;

    /// <param name="networkNamespace">The file of the namespace.</param>
    public static Task<Socket> OpenIcmp(string networkNamespace) => Open(networkNamespace, AddressFamily.InterNetwork, SocketType.Raw, ProtocolType.Icmp);

    /// <param name="networkNamespace">The file of the namespace.</param>
    public static Task<Socket> OpenUdp(string networkNamespace, AddressFamily family = AddressFamily.InterNetwork) =>
        Open(networkNamespace, family, SocketType.Dgram, ProtocolType.Udp);

    /// <param name="networkNamespace">The file of the namespace.</param>
    public static Task<Socket> OpenTcp(string networkNamespace, AddressFamily family = AddressFamily.InterNetwork) =>
        Open(networkNamespace, family, SocketType.Stream, ProtocolType.Tcp);

    /// <param name="networkNamespace">The file of the namespace.</param>
    public static Task<Socket> OpenRawUdp(string networkNamespace) =>
        Open(networkNamespace, AddressFamily.InterNetwork, SocketType.Raw, ProtocolType.Udp);

    /// <summary>The packets that found its receive buffer full. The kernel's trace of drops does not have those of a raw socket.</summary>
    public static uint Dropped(Socket socket)
    {
        const int MemoryInfo = 55, Drops = 8;
        Span<uint> counters = stackalloc uint[Drops + 1];
        socket.GetRawSocketOption(LibC.SOL_SOCKET, MemoryInfo, MemoryMarshal.AsBytes(counters));
        return counters[Drops];
    }

    private static Task<Socket> Open(string networkNamespace, AddressFamily family, SocketType type, ProtocolType protocol) => Task.Factory.StartNew(
        () => OpenHere(networkNamespace, family, type, protocol),
        CancellationToken.None,
        // A thread of its own, which ends with this: it must not do anything else in that namespace.
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    private static Socket OpenHere(string networkNamespace, AddressFamily family, SocketType type, ProtocolType protocol)
    {
        using SafeFileHandle file = File.OpenHandle(networkNamespace, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        if (LibC.setns((int)file.DangerousGetHandle(), LibC.CLONE_NEWNET) != 0)
        {
            throw new IOException($"{networkNamespace} cannot be entered: {Marshal.GetPInvokeErrorMessage(LibC.errno)}");
        }

        Socket socket = new(family, type, protocol);
        socket.SetRawSocketOption(LibC.SOL_SOCKET, LibC.SO_RCVBUFFORCE, BitConverter.GetBytes(ReceiveBufferBytes));
        return socket;
    }
}
