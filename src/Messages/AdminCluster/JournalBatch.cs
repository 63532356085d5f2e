namespace MeshNet.Messages;

/// <summary>The newest part of a host's event journal, published to the hosts where somebody watches. Without events it is a heartbeat.</summary>
/// <param name="After">The number of the event before the first. A watcher that has not got that far reads the journal instead.</param>
/// <param name="Last">The number of the last event; <paramref name="After"/> if there is none.</param>
/// <param name="Events">JSON, as <c>/meshnet/events</c> returns it; empty if there is none.</param>
public sealed record JournalBatch(NodeId Host, ulong After, ulong Last, ReadOnlyMemory<byte> Events)
{
    public static JournalBatch Heartbeat(NodeId host, ulong last) => new(host, last, last, default);

    public byte[] Encode()
    {
        WireWriter writer = new(Events.Length + 48);
        writer.Node(Host);
        writer.Varint(After);
        writer.Varint(Last);
        writer.Bytes(Events.Span);
        return writer.ToArray();
    }

    /// <summary>Skips fields that a later version appended.</summary>
    public static JournalBatch Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(reader.Node(), reader.Varint(), reader.Varint(), reader.Bytes().ToArray());
    }
}
