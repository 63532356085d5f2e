using MeshNet.Protocol.Keys;

namespace MeshNet.Actors.Transport;

/// <summary>To the transport: encrypt this and send it to a member's current address. Delivery is best effort.</summary>
public sealed record SendTo(NodeId To, IWireMessage Message)
{
    /// <summary>The key to encrypt with, if the recipient may lack the one in use.</summary>
    public KeyId? Under { get; init; }
}

/// <summary>To the transport: these are the mesh's keys from now on.</summary>
/// <param name="News">The reply to members that still use a retired key; null while there is none.</param>
public sealed record UseKeys(Keyring Keys, KeyNews? News)
{
    /// <summary>Removed hosts, which are told so if they use a retired key.</summary>
    public ImmutableSortedSet<NodeId> LockedOut { get; init; } = [];
}

/// <summary>To the transport: encrypt this and send it to an address, member or not.</summary>
public sealed record SendToAddress(IPEndPoint To, IWireMessage Message)
{
    /// <summary>Who is expected there, by which the transport finds a path to a host behind NAT; null for the contact of a join.</summary>
    public NodeId? Peer { get; init; }
}

/// <summary>To the transport: pad this with zeros, encrypt it and send it as one datagram that may not be fragmented.</summary>
/// <param name="PacketBytes">The packet size, including the IP header.</param>
public sealed record SendPadded(IPEndPoint To, IWireMessage Message, int PacketBytes);

/// <summary>To the transport: heartbeats carry this root hash from now on; 0 for none.</summary>
public sealed record ShareRoot(ulong Hash);

/// <summary>To the transport: deliver messages of these types to this <see cref="TransportReceiver"/> from now on.</summary>
public sealed record Register(WireType First, WireType Last, IActorRef Receiver);

/// <summary>What the transport hands to an actor.</summary>
public closed record Delivery
{
    /// <summary>Its slot in the actor's <see cref="Inbox"/>, held until disposed.</summary>
    internal IDisposable? Place { get; init; }
}

/// <summary>From the transport: a message from <paramref name="From"/>, authenticated with the mesh's key and checked for replay.</summary>
/// <param name="From">The authenticated sender.</param>
/// <param name="Source">The source address; for a stream, with the member's listening port; from an envelope, the sender's advertised address.</param>
/// <param name="Message">Decoded.</param>
public sealed record Received(NodeId From, IPEndPoint Source, IWireMessage Message) : Delivery
{
    /// <summary>The sender's per-run nonce. Two live nonces for one id mean a cloned machine (R9).</summary>
    public ulong StartNonce { get; init; }

    /// <summary>Encrypted with a retired key, so the sender is not authenticated. Only <see cref="KeyNews"/> and <see cref="Withdrawal"/> are accepted this way.</summary>
    public bool IsRetired { get; init; }

    /// <summary>When the packet left the socket, by the scheduler's monotonic clock.</summary>
    public TimeSpan? ArrivedAt { get; init; }

    /// <summary>How long it has been in this host's queues.</summary>
    public TimeSpan Waited(TimeSpan now) => now - (ArrivedAt ?? now);
}

/// <summary>From the transport, once per key: a member uses a newer key that this host has but does not use yet.</summary>
public sealed record NewerKeyHeard(KeyId Key) : Delivery;

/// <summary>From the transport: a peer cannot decrypt this host's packets. Unauthenticated, so only a hint.</summary>
public sealed record RejectReceived(IPEndPoint Source) : Delivery;

/// <summary>To the sender of a join request: its contact has answered a link probe.</summary>
public sealed record ContactReached(IPEndPoint Contact);
