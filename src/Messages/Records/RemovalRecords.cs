namespace MeshNet.Messages;

/// <summary>Acknowledges a removal (R20): no more grants of that node are taken, and those taken before are named here.</summary>
/// <param name="Watermark">This member's watermark of the removed node's log.</param>
/// <param name="Owned">All blocks that this member owns.</param>
/// <param name="Granted">Blocks that this member has given to others, without knowing yet that they were taken.</param>
public sealed record RemovalSeen(LogVersion Watermark, ImmutableArray<BlockClaim> Owned, ImmutableArray<BlockClaim> Granted)
{
    /// <summary>
    /// The removed node's blocks, grants and networks in the member's replica. The watermark does not imply them if
    /// the node's disk was rolled back.
    /// </summary>
    public ImmutableArray<RecordVersion> Records { get; init; } = [];

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Version(Watermark);
        Write(writer, Owned);
        Write(writer, Granted);
        writer.Varint((ulong)Records.Length);
        foreach (RecordVersion record in Records)
        {
            record.Key.Write(writer);
            writer.Version(record.Version);
        }

        return writer.ToArray();
    }

    public static RemovalSeen Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        RemovalSeen seen = new(reader.Version(), Read(ref reader), Read(ref reader));
        RecordVersion[] records = new RecordVersion[reader.AtEnd ? 0 : reader.Count(RecordKey.EncodedBytes)];
        for (int i = 0; i < records.Length; i++)
        {
            records[i] = new(RecordKey.Read(ref reader), reader.Version());
        }

        return seen with { Records = [.. records] };
    }

    private static void Write(WireWriter writer, ImmutableArray<BlockClaim> claims)
    {
        writer.Varint((ulong)claims.Length);
        foreach (BlockClaim claim in claims)
        {
            claim.Write(writer);
        }
    }

    private static ImmutableArray<BlockClaim> Read(ref WireReader reader)
    {
        BlockClaim[] claims = new BlockClaim[reader.Count(BlockClaim.EncodedBytesMin)];
        for (int i = 0; i < claims.Length; i++)
        {
            claims[i] = BlockClaim.Read(ref reader);
        }

        return [.. claims];
    }
}

/// <summary>Names one version of a record in a log.</summary>
public readonly record struct RecordVersion(RecordKey Key, LogVersion Version);

/// <summary>An operator's assertion that a removed node is permanently off, kept to explain why its addresses were reused (R19).</summary>
/// <param name="By">The name of the host on which it was asserted, or of the removed host if it withdrew after it was locked out.</param>
public sealed record AssertedOff(string By)
{
    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Text(By);
        return writer.ToArray();
    }

    public static AssertedOff Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(reader.Text());
    }
}

/// <summary>A node's statement that it leaves, and who gets its blocks and its networks (R21).</summary>
/// <param name="InheritedAt">
/// Zero until it has left; then the version of the successor's log at which it held everything. A replica that dropped the leaver's records before reaching that
/// version would briefly lose networks that still exist.
/// </param>
public sealed record LeavingRecord(NodeId Successor, LogVersion InheritedAt)
{
    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Node(Successor);
        writer.Version(InheritedAt);
        return writer.ToArray();
    }

    public static LeavingRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(reader.Node(), reader.Version());
    }
}
