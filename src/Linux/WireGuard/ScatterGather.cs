using System.Text;
using MeshNet.Linux.Namespaces;
using static MeshNet.Linux.Interop.LibcAdditions;

namespace MeshNet.Linux.WireGuard;

/// <summary>
/// The kernel cuts a VXLAN flow into packets before WireGuard gets it. With scatter-gather, those packets share the
/// flow's pages, and WireGuard must allocate each one again to encrypt it in place. Without, each is copied once, as
/// WireGuard itself does with a bare flow.
/// </summary>
internal static unsafe class ScatterGather
{
    /// <returns>A description of the change; null if it was off.</returns>
    /// <exception cref="IOException">There is no such device, or the kernel refuses.</exception>
    public static string? TurnOff(NetworkNamespace place, string device)
    {
        using Socket socket = place.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        if (Call(socket, device, ETHTOOL_GSG) == 0)
        {
            return null;
        }

        Call(socket, device, ETHTOOL_SSG);
        return $"turned scatter-gather off on {device}";
    }

    /// <summary>Sends a command with the value 0.</summary>
    /// <returns>The value that the kernel has answered.</returns>
    private static uint Call(Socket socket, string device, uint command)
    {
        // struct ethtool_value, and struct ifreq with the device's name and a pointer to it.
        uint* value = stackalloc uint[] { command, 0 };
        byte* request = stackalloc byte[IfreqBytes];
        new Span<byte>(request, IfreqBytes).Clear();
        Encoding.ASCII.GetBytes(device, new Span<byte>(request, IFNAMSIZ - 1));
        *(uint**)(request + IFNAMSIZ) = value;
        int result = Tmds.Linux.LibC.ioctl((int)socket.Handle, SIOCETHTOOL, request);
        SystemCallException.ThrowIfNegative(result, $"turn scatter-gather off on {device}");
        return value[1];
    }
}
