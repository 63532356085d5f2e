namespace MeshNet.Messages;

/// <summary>Sent by a node that probes which paths to another node are open.</summary>
/// <param name="ProbeId">Shared by all messages of one probe, including its packet to the VXLAN port.</param>
public sealed record PathAsk(ulong ProbeId, PathStage Stage) : IWireMessage
{
    public WireType Type => WireType.PathAsk;

    public bool NeedsStream => Stage == PathStage.Prepare;

    /// <summary>What is probed, in the stages from <see cref="PathStage.Offer"/> on.</summary>
    public ProbePath Path { get; init; }

    public void Write(WireWriter writer)
    {
        writer.UInt64(ProbeId);
        writer.Byte((byte)Stage);
        writer.Bytes([]);
        if (Stage >= PathStage.Offer)
        {
            writer.Byte((byte)Path);
        }
    }

    public static PathAsk Read(ref WireReader reader)
    {
        PathAsk ask = new(reader.UInt64(), (PathStage)reader.Byte());

        // The format has a field for padding.
        reader.Bytes();
        return ask.Stage >= PathStage.Offer ? ask with { Path = (ProbePath)reader.Byte() } : ask;
    }
}

/// <summary>The reply to the probing node.</summary>
/// <param name="DatagramHeard">In a report: a datagram from the prober has arrived.</param>
/// <param name="VxlanHeard">In a report: a packet from the prober has arrived at the VXLAN port.</param>
/// <param name="Clock">The sender's time of day, used to compare clocks and for nothing else; only in the stage Ready.</param>
public sealed record PathAnswer(
    ulong ProbeId,
    PathStage Stage,
    bool DatagramHeard,
    bool VxlanHeard,
    DateTimeOffset? Clock) : IWireMessage
{
    public WireType Type => WireType.PathAnswer;

    public bool NeedsStream => Stage is PathStage.Ready or PathStage.Report;

    public void Write(WireWriter writer)
    {
        writer.UInt64(ProbeId);
        writer.Byte((byte)Stage);
        writer.Boolean(DatagramHeard);
        writer.Boolean(VxlanHeard);
        writer.Bytes([]);
        if (Clock is { } clock)
        {
            writer.UInt64((ulong)clock.ToUnixTimeMilliseconds());
        }
    }

    public static PathAnswer Read(ref WireReader reader)
    {
        PathAnswer answer = new(reader.UInt64(), (PathStage)reader.Byte(), reader.Boolean(), reader.Boolean(), null);

        // The format has a field for padding.
        reader.Bytes();
        return reader.AtEnd ? answer : answer with { Clock = ReadClock(ref reader) };
    }

    private static DateTimeOffset ReadClock(ref WireReader reader)
    {
        ulong milliseconds = reader.UInt64();
        return milliseconds <= (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds((long)milliseconds)
            : throw new WireFormatException($"{milliseconds} ms after 1970 is no time of day");
    }
}

/// <summary>The stage of a path probe between two nodes.</summary>
public enum PathStage : byte
{
    /// <summary>Asks the peer to listen, and to reply on every path.</summary>
    Prepare = 0,

    /// <summary>The peer is listening.</summary>
    Ready = 1,

    /// <summary>Its arrival proves that UDP gets through.</summary>
    Datagram = 2,

    /// <summary>What the peer received.</summary>
    Report = 3,

    /// <summary>The first stage of a continuous probe of one data path: the sender asks the peer to listen.</summary>
    Offer = 4,
    Listening = 5,

    /// <summary>The probe packets have been sent.</summary>
    Sent = 6,
    Arrived = 7,
    Lost = 8,
}

/// <summary>The path that a probe takes to a peer. The first three are the plain paths of containers' packets, which <see cref="PathAsk"/> names.</summary>
public enum ProbePath : byte
{
    Vxlan = 0,

    /// <summary>VXLAN inside WireGuard.</summary>
    WireGuard = 1,

    /// <summary>Unencapsulated, on a shared L2 segment.</summary>
    Direct = 2,

    /// <summary>To the peer's gossip port, as a padded SWIM probe.</summary>
    Gossip = 3,

    /// <summary>A ping inside WireGuard, straight to a tunnelled peer.</summary>
    Tunnel = 4,

    /// <summary>A ping inside WireGuard, through the peer's relay.</summary>
    Relay = 5,

    /// <summary>A ping inside the inner tunnel, as the containers' packets take it to a relayed peer. Each direction takes its sender's relay.</summary>
    Inner = 6,

    /// <summary>A ping to the peer's underlay address, for doctor and trace.</summary>
    Underlay = 7,

    /// <summary>To one of the peer's gossip addresses, as a <see cref="LinkProbe"/> datagram.</summary>
    Link = 8,

    /// <summary>A <see cref="LinkProbe"/> datagram through a relay of gossip, which tells a broken link from a dead peer.</summary>
    RelayedLink = 9,
}
