namespace MeshNet.Protocol.Mesh;

/// <summary>How far a rejoin has come. Each row holds the id to which it applies.</summary>
public static class RejoinRows
{
    private static readonly byte[] s_confirmed = "confirmed"u8.ToArray();
    private static readonly byte[] s_finished = "finished"u8.ToArray();

    public static StoreWrite NotConfirmed => new(Buckets.Rejoin, s_confirmed, null);

    /// <summary>An operator has run <c>meshnet rejoin</c>, and the command has not ended.</summary>
    public static StoreWrite Confirmed(NodeId self) => new(Buckets.Rejoin, s_confirmed, Encode(self));

    /// <summary>The former ids have nothing any more.</summary>
    public static StoreWrite Finished(NodeId self) => new(Buckets.Rejoin, s_finished, Encode(self));

    /// <param name="self">Null for any id.</param>
    public static bool IsConfirmed(ReadBucket read, NodeId? self = null) => Has(read, s_confirmed, self);

    public static bool IsFinished(ReadBucket read, NodeId self) => Has(read, s_finished, self);

    private static bool Has(ReadBucket read, byte[] key, NodeId? self) => read(Buckets.Rejoin)
        .Where(row => row.Key.AsSpan().SequenceEqual(key))
        .Any(row => self is not { } id || row.Value.AsSpan().SequenceEqual(Encode(id)));

    private static byte[] Encode(NodeId id)
    {
        WireWriter writer = new();
        writer.Node(id);
        return writer.ToArray();
    }
}
