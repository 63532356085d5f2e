using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Edges;
using Tmds.Linux;

namespace MeshNet.Linux.Edges;

/// <summary>Packets to an edge's public ports that no container sees.</summary>
internal static class EdgeProbes
{
    /// <summary>
    /// Marks a probe. It is below the 536 bytes that every real client takes, and routers only lower larger values.
    /// </summary>
    public const int SegmentBytes = 531;

    private const int TCP_MAXSEG = 2;

    /// <summary>Long enough for the SYN to be sent three times.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(3.5);

    /// <summary>
    /// Connects over the internet. A host answers with "protocol unreachable", which no firewall does.
    /// </summary>
    public static async Task<EdgePortState> ConnectAsync(NetworkNamespace host, IPEndPoint port)
    {
        using Socket socket = host.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.SetRawSocketOption(LibC.IPPROTO_TCP, TCP_MAXSEG, BitConverter.GetBytes(SegmentBytes));
        using CancellationTokenSource timeout = new(s_timeout);
        try
        {
            await socket.ConnectAsync(port, timeout.Token);
            return EdgePortState.Taken;
        }
        catch (SocketException answer) when (answer.SocketErrorCode == SocketError.ProtocolOption)
        {
            return EdgePortState.Works;
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            return EdgePortState.Closed;
        }
    }

    /// <summary>Sends one packet through the tunnel, with a TTL that keeps the server from forwarding it.</summary>
    /// <exception cref="IOException">It cannot be sent.</exception>
    public static void Announce(NetworkNamespace tunnel, string protocol, IPEndPoint port)
    {
        SocketType type = protocol == "tcp" ? SocketType.Stream : SocketType.Dgram;
        using Socket socket = tunnel.CreateSocket(AddressFamily.InterNetwork, type);
        socket.Ttl = 1;
        socket.Blocking = false;
        try
        {
            socket.Connect(port);
            socket.Send([0]);
        }
        catch (SocketException pending)
            when (pending.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            // The SYN is on its way, and closing the socket ends the attempt.
            return;
        }
        catch (SocketException refusal)
        {
            throw new IOException($"nothing can be sent to {port}: {refusal.Message}", refusal);
        }
    }
}
