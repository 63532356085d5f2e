namespace MeshNet.Messages;

/// <summary>Acknowledges a removal (R20): no more grants of that node are taken, and those taken before are named here.</summary>
/// <param name="Watermark">This member's watermark of the removed node's log.</param>
/// <param name="Owned">All blocks that this member owns.</param>
/// <param name="Granted">Blocks that this member has given to others, without knowing yet that they were taken.</param>
public sealed record RemovalSeen(LogVersion Watermark, ImmutableArray<BlockClaim> Owned, ImmutableArray<BlockClaim> Granted)
{
    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Version(Watermark);
        Write(writer, Owned);
        Write(writer, Granted);
        return writer.ToArray();
    }

    public static RemovalSeen Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(reader.Version(), Read(ref reader), Read(ref reader));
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
