namespace MeshNet.Messages;

/// <summary>Requests part of a space from its owner (R2). A retry with the same id gets the same grant.</summary>
/// <param name="AskId">Rises with each new request from this node; unchanged in retries.</param>
/// <param name="Wanted">The exact block wanted (<c>--ip</c>, <c>--subnet</c>), or null for any.</param>
/// <param name="PrefixLength">If any block will do: the smallest useful one has this prefix length.</param>
/// <param name="Known">The requester's watermark of the donor's log: the reply's delta begins there.</param>
/// <param name="RecentlyReleased">A recently released block is acceptable, because no owner had a free one.</param>
public sealed record BlockAsk(SpaceId Space, ulong AskId, Block? Wanted, byte PrefixLength, LogVersion Known, bool RecentlyReleased = false) : IWireMessage
{
    private const int BlockBytes = 5;

    /// <summary>
    /// The ranges that the block must lie in, in order of preference: a network's subnets, or their <c>--ip-range</c> parts. Empty: anywhere.
    /// </summary>
    public ImmutableArray<Block> Within { get; init; } = [];

    public WireType Type => WireType.BlockAsk;

    public void Write(WireWriter writer)
    {
        writer.UInt128(Space.Value);
        writer.Varint(AskId);
        writer.Boolean(Wanted is not null);
        writer.Block(Wanted ?? default);
        writer.Byte(PrefixLength);
        writer.Version(Known);
        if (RecentlyReleased || !Within.IsEmpty)
        {
            writer.Boolean(RecentlyReleased);
            writer.Boolean(!Within.IsEmpty);
        }

        if (!Within.IsEmpty)
        {
            writer.Block(Within[0]);
            writer.Varint((ulong)Within.Length - 1);
            foreach (Block further in Within.Skip(1))
            {
                writer.Block(further);
            }
        }
    }

    public static BlockAsk Read(ref WireReader reader)
    {
        SpaceId space = new(reader.UInt128());
        ulong askId = reader.Varint();
        bool given = reader.Boolean();
        Block wanted = reader.Block();
        byte prefixLength = reader.Byte();
        if (prefixLength > 32)
        {
            throw new WireFormatException($"a prefix length of {prefixLength} is above 32");
        }

        LogVersion known = reader.Version();
        bool recentlyReleased = !reader.AtEnd && reader.Boolean();
        List<Block> within = [];
        if (!reader.AtEnd && reader.Boolean())
        {
            within.Add(reader.Block());
            for (int left = reader.Count(BlockBytes); left > 0; left--)
            {
                within.Add(reader.Block());
            }
        }

        return new(space, askId, given ? wanted : null, prefixLength, known, recentlyReleased) { Within = [.. within] };
    }
}

/// <summary>The donor's reply: a grant is a record in <paramref name="Delta"/>, a refusal is a message with the reason.</summary>
public sealed record BlockAnswer(SpaceId Space, ulong AskId, string Refusal, LogDelta Delta) : IWireMessage
{
    public WireType Type => WireType.BlockAnswer;

    public bool Granted => Refusal.Length == 0;

    public void Write(WireWriter writer)
    {
        writer.UInt128(Space.Value);
        writer.Varint(AskId);
        writer.Text(Refusal);
        Delta.Write(writer);
    }

    public static BlockAnswer Read(ref WireReader reader)
    {
        SpaceId space = new(reader.UInt128());
        return new(space, reader.Varint(), reader.Text(), LogDelta.Read(ref reader));
    }
}
