using Tmds.Linux;

namespace MeshNet.Linux.Host;

public static class ReceiveBuffer
{
    /// <summary>The kernel doubles it, and charges about 1 kB for each datagram. Its default holds about 250.</summary>
    private const int BurstBytes = 1024 * 1024;

    /// <summary>Lets the kernel queue about 2,000 datagrams for a socket.</summary>
    public static void MakeRoomForBursts(this Socket datagrams)
    {
        try
        {
            datagrams.SetRawSocketOption(LibC.SOL_SOCKET, LibC.SO_RCVBUFFORCE, BitConverter.GetBytes(BurstBytes));
        }
        catch (SocketException refused) when (refused.SocketErrorCode == SocketError.AccessDenied)
        {
            // In a user namespace, net.core.rmem_max is the limit.
            datagrams.ReceiveBufferSize = BurstBytes;
        }
    }
}
