namespace MeshNet.Messages;

/// <summary>A frame of Akka.Remote traffic between the admin actor systems of two nodes.</summary>
/// <param name="Link">Drawn at random by the node that opened the link.</param>
/// <param name="Bytes">Akka.Remote's payload, up to <see cref="BytesMax"/>; empty when a link opens or ends.</param>
public sealed record ClusterFrame(ulong Link, ClusterFrameKind Kind, ReadOnlyMemory<byte> Bytes) : IWireMessage
{
    /// <summary>The largest message between two admin systems: a list of 10,000 endpoints has 3 MB.</summary>
    public const int BytesMax = 8 * 1024 * 1024;

    public WireType Type => WireType.ClusterFrame;

    /// <summary>Akka.Remote requires in-order delivery, except for a link's heartbeat, which would cost a TCP connection. A link that misses them is reopened.</summary>
    public bool NeedsStream => !Bytes.Span.SequenceEqual(Heartbeat);

    /// <summary>As Akka.Remote encodes it.</summary>
    private static ReadOnlySpan<byte> Heartbeat => [0x12, 0x02, 0x08, 0x03];

    public void Write(WireWriter writer)
    {
        writer.UInt64(Link);
        writer.Byte((byte)Kind);
        writer.Bytes(Bytes.Span);
    }

    public static ClusterFrame Read(ref WireReader reader)
    {
        ulong link = reader.UInt64();
        ClusterFrameKind kind = (ClusterFrameKind)reader.Byte();
        ReadOnlySpan<byte> bytes = reader.Bytes();
        return kind > ClusterFrameKind.End ? throw new WireFormatException($"frame kind {(byte)kind} is not known to this version")
            : bytes.Length > BytesMax ? throw new WireFormatException($"a frame of {bytes.Length} bytes is longer than {BytesMax}")
            : new(link, kind, bytes.ToArray());
    }
}

/// <summary>What a frame does to its link.</summary>
public enum ClusterFrameKind : byte
{
    Open = 0,
    Data = 1,

    /// <summary>The sender closes the link, or does not know its id.</summary>
    End = 2,
}
