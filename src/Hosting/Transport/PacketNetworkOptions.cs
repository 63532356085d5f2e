using MeshNet.Protocol.Membership;

namespace MeshNet.Hosting.Transport;

/// <summary>The sockets' listen address, timeouts and limits.</summary>
public sealed record PacketNetworkOptions
{
    public required IPEndPoint Listen { get; init; }

    /// <summary>Listens on all addresses of both families, in place of the wildcard address in <see cref="Listen"/>.</summary>
    public bool IsDualStack { get; init; }

    /// <summary>For the kernel's queue of datagrams: 4 MiB hold a push from each of 1,000 members while the daemon is busy.</summary>
    public int ReceiveBufferBytes { get; init; } = 4 * 1024 * 1024;

    /// <summary>
    /// Datagrams for a host that does not answer ARP wait in the kernel for 3 s, up to 208 KiB for each host, and count against this limit. The
    /// kernel doubles it, so 1,000 absent hosts leave room for the others. It takes no memory until it is used.
    /// </summary>
    public int SendBufferBytes { get; init; } = 128 * 1024 * 1024;

    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>An idle connection is closed after this long.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The time allowed for a whole message, so that a slow sender cannot tie up memory and a connection.</summary>
    public TimeSpan MessageTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Concurrent inbound connections.</summary>
    public int InboundMax { get; init; } = ConnectionsFor(SwimOptions.Default.MembersMax);

    /// <summary>Concurrent inbound connections from one address. Members share an address only behind NAT.</summary>
    public int InboundPerAddressMax { get; init; } = 16;

    /// <summary>Total memory for inbound messages that are not yet authenticated.</summary>
    public long InboundBytesMax { get; init; } = 256L * 1024 * 1024;

    /// <summary>Peers with an outgoing connection or queue at once.</summary>
    public int OutboundPeersMax { get; init; } = ConnectionsFor(SwimOptions.Default.MembersMax);

    /// <summary>Messages queued for one peer.</summary>
    public int QueuedMessagesMax { get; init; } = 1024;

    /// <summary>Bytes queued for one peer.</summary>
    public long QueuedBytesMax { get; init; } = 128L * 1024 * 1024;

    /// <summary>One connection for each member, since an epoch goes to all by TCP, plus some that are closing or belong to joiners.</summary>
    public static int ConnectionsFor(int membersMax) => Math.Max(1200, membersMax + (membersMax / 5));
}
