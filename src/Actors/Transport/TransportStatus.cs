namespace MeshNet.Actors.Transport;

/// <summary>To the transport: answer with a <see cref="TransportStatus"/>.</summary>
public sealed record GetTransportStatus;

/// <summary>Transport statistics since the start. Counters are monotonic.</summary>
public sealed record TransportStatus(
    long DatagramsSent,
    long DatagramsReceived,
    long StreamsSent,
    long StreamsReceived,
    ImmutableSortedDictionary<DropReason, long> Dropped,
    long WithoutAddress,
    long RejectsSent,
    PacketNetworkStatus Network)
{
    /// <summary>By the type of the message.</summary>
    public ImmutableSortedDictionary<WireType, Traffic> Traffic { get; init; } = ImmutableSortedDictionary<WireType, Traffic>.Empty;
}

/// <summary>Counts of one message type, with their encrypted size.</summary>
public readonly record struct Traffic(long MessagesSent, long BytesSent, long MessagesReceived, long BytesReceived);

/// <summary>Why an inbound packet was dropped (I6). Everything up to <see cref="Replayed"/> is dropped before any decoding.</summary>
public enum DropReason
{
    /// <summary>Shorter than a header and a tag.</summary>
    Truncated,

    /// <summary>Longer than its kind may be.</summary>
    TooLong,

    /// <summary>An unknown packet format version.</summary>
    UnknownVersion,

    /// <summary>The header's kind does not match how the packet arrived.</summary>
    WrongKind,

    /// <summary>The cluster tag is not ours: another mesh, or a wrong token.</summary>
    ForeignCluster,

    /// <summary>Encrypted with a key that this host does not have (yet).</summary>
    UnknownKey,

    /// <summary>The cluster tag matches but authentication failed: corrupted or forged.</summary>
    NotAuthentic,

    /// <summary>Encrypted with a retired key. A member is sent the new one.</summary>
    RetiredKey,

    /// <summary>Seen before, or older than the replay window.</summary>
    Replayed,

    /// <summary>This node's own packet came back.</summary>
    OwnEcho,

    /// <summary>Authentic, but not a message that this version can read.</summary>
    Undecodable,

    /// <summary>No actor is registered for the type.</summary>
    NobodyListens,

    /// <summary>More arrived than the actors could take.</summary>
    Overflow,
}
