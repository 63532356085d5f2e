namespace MeshNet.Messages;

/// <summary>A running daemon: an id alone may be a clone's too, and an address alone may exist in several sites.</summary>
/// <param name="Address">Its advertised address.</param>
public readonly record struct GossipPeer(NodeId Id, IPEndPoint Address)
{
    public void Write(WireWriter writer)
    {
        writer.Node(Id);
        writer.SocketAddress(Address);
    }

    public static GossipPeer Read(ref WireReader reader) => new(reader.Node(), reader.SocketAddress());
}

/// <summary>Gossip on a path that does not join two advertised addresses. Each hop encrypts the envelope; the packet in it is encrypted by its sender.</summary>
/// <param name="HopsLeft">How many more hosts may forward it.</param>
public sealed record GossipEnvelope(GossipPeer From, GossipPeer To, byte HopsLeft, EnvelopeContent Content) : IWireMessage
{
    /// <summary>The sender's relay, and the receiver's.</summary>
    public const byte HopsMax = 2;

    /// <summary>With all headers, an envelope fits the smallest IPv6 MTU, 1,280 bytes: NATs often drop fragments.</summary>
    public const int PayloadBytesMax = 1060;

    public WireType Type => WireType.Envelope;

    public void Write(WireWriter writer)
    {
        From.Write(writer);
        To.Write(writer);
        writer.Byte(HopsLeft);
        Content.Write(writer);
    }

    public static GossipEnvelope Read(ref WireReader reader) =>
        new(GossipPeer.Read(ref reader), GossipPeer.Read(ref reader), reader.Byte(), EnvelopeContent.Read(ref reader));
}

/// <summary>What an <see cref="GossipEnvelope"/> carries.</summary>
public closed record EnvelopeContent
{
    private const byte DatagramKind = 0;
    private const byte SegmentKind = 1;
    private const byte AckKind = 2;

    private EnvelopeContent()
    {
    }

    public abstract void Write(WireWriter writer);

    public static EnvelopeContent Read(ref WireReader reader) => reader.Byte() switch
    {
        DatagramKind => new Datagram(Payload(ref reader)),
        SegmentKind => new Segment(reader.UInt64(), reader.UInt32Varint(), reader.UInt32Varint(), reader.Boolean(), reader.Boolean(), Payload(ref reader)),
        AckKind => new SegmentAck(reader.UInt64(), reader.UInt32Varint(), reader.UInt64()),
        var other => throw new WireFormatException($"envelope content {other} is not known to this version"),
    };

    private static byte[] Payload(ref WireReader reader) => reader.Bytes() is { Length: <= GossipEnvelope.PayloadBytesMax } bytes
        ? bytes.ToArray()
        : throw new WireFormatException($"an envelope carries at most {GossipEnvelope.PayloadBytesMax} bytes");

    /// <summary>A whole encrypted datagram.</summary>
    public sealed record Datagram(ReadOnlyMemory<byte> Packet) : EnvelopeContent
    {
        public override void Write(WireWriter writer)
        {
            writer.Byte(DatagramKind);
            writer.Bytes(Packet.Span);
        }
    }

    /// <summary>A part of an encrypted stream message.</summary>
    /// <param name="Base">The sender's oldest unacknowledged segment, at which a receiver that has restarted takes up the stream.</param>
    public sealed record Segment(ulong Stream, uint Base, uint Number, bool IsFirst, bool IsLast, ReadOnlyMemory<byte> Bytes) : EnvelopeContent
    {
        public override void Write(WireWriter writer)
        {
            writer.Byte(SegmentKind);
            writer.UInt64(Stream);
            writer.Varint(Base);
            writer.Varint(Number);
            writer.Boolean(IsFirst);
            writer.Boolean(IsLast);
            writer.Bytes(Bytes.Span);
        }
    }

    /// <param name="Next">All segments below it have arrived.</param>
    /// <param name="Ahead">Bit n: segment <paramref name="Next"/> + n has arrived too.</param>
    public sealed record SegmentAck(ulong Stream, uint Next, ulong Ahead) : EnvelopeContent
    {
        public override void Write(WireWriter writer)
        {
            writer.Byte(AckKind);
            writer.UInt64(Stream);
            writer.Varint(Next);
            writer.UInt64(Ahead);
        }
    }
}
