namespace MeshNet.Actors.Transport;

/// <summary>
/// The underlay: carries encrypted packets, and may lose, delay, duplicate or reorder them. The daemon implements it with sockets, the simulator with a queue. Sending
/// never blocks or throws; losses are counted.
/// </summary>
public interface IPacketNetwork
{
    /// <summary>The largest encrypted message that a stream carries.</summary>
    const int StreamBytesMax = 64 * 1024 * 1024;

    PacketNetworkStatus Status { get; }

    /// <summary>Starts delivery. Called once, before anything is sent.</summary>
    void Start(IPacketHandler handler);

    /// <summary>Sends one UDP datagram; the buffer may be reused once the call returns.</summary>
    void SendDatagram(IPEndPoint to, ReadOnlyMemory<byte> packet);

    /// <summary>Like <see cref="SendDatagram"/>, but the datagram is dropped if it exceeds the path MTU. Must not run concurrently with it.</summary>
    void SendUnfragmented(IPEndPoint to, ReadOnlyMemory<byte> packet);

    /// <summary>Queues one message for the TCP connection to the peer; the memory belongs to the network from now on.</summary>
    void SendStream(IPEndPoint to, ReadOnlyMemory<byte> packet);
}

/// <summary>Takes what arrives from the underlay. Called from any thread; must not block.</summary>
public interface IPacketHandler
{
    /// <param name="kind">How it came: <see cref="PacketKind.Datagram"/> or <see cref="PacketKind.Stream"/>.</param>
    /// <param name="source">The sender's address; for a stream its port is ephemeral and no one listens there.</param>
    /// <param name="packet">Valid during the call only: the network reuses its buffers.</param>
    void Receive(PacketKind kind, IPEndPoint source, ReadOnlySpan<byte> packet);
}

/// <summary>How an encrypted message travels. Each kind has its own keys, so that one cannot be passed off as the other.</summary>
public enum PacketKind : byte
{
    /// <summary>One UDP datagram: small, may be lost.</summary>
    Datagram = 0,

    /// <summary>One length-prefixed message on a TCP connection: up to <see cref="IPacketNetwork.StreamBytesMax"/>.</summary>
    Stream = 1,

    /// <summary>A cleartext hint that a packet could not be decrypted; never larger than that packet.</summary>
    Reject = 2,
}

/// <summary>Socket statistics since the start. Counters are monotonic.</summary>
public sealed record PacketNetworkStatus
{
    public static readonly PacketNetworkStatus Empty = new();

    /// <summary>Datagrams that the kernel refused to send: no route, no buffer space.</summary>
    public long DatagramsRefused { get; init; }

    /// <summary>Stream messages dropped because the peer's queue was full.</summary>
    public long StreamsOverflowed { get; init; }

    /// <summary>Stream messages dropped because no connection could be made or it broke.</summary>
    public long StreamsFailed { get; init; }

    /// <summary>Inbound connections refused because too many were open.</summary>
    public long ConnectionsRefused { get; init; }

    /// <summary>Inbound connections closed for a length out of range or for being too slow.</summary>
    public long ConnectionsCut { get; init; }

    /// <summary>Connections open now, in both directions.</summary>
    public int ConnectionsOpen { get; init; }
}
