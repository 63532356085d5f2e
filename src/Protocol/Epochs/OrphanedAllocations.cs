namespace MeshNet.Protocol.Epochs;

/// <summary>
/// A removed node's leftover blocks: those that its log shows as owned, or as granted but not accepted, minus what others claim. A member's ownership claim always
/// wins. Among other claims the higher version wins (R3), since every transfer raises it.
/// </summary>
public sealed class OrphanedAllocations
{
    /// <summary>Outranks every version: a member's claim always wins.</summary>
    private const ulong Absolute = ulong.MaxValue;

    private readonly List<(BlockClaim Claim, ulong Rank)> _pieces = [];
    private readonly SortedDictionary<SpaceId, List<(Block Block, ulong Rank)>> _claims = [];

    public void AddOwned(BlockClaim claim) => _pieces.Add((claim, RankOfOwned(claim)));

    public void AddGranted(BlockClaim claim) => _pieces.Add((claim, RankOfGranted(claim)));

    /// <summary>Excludes a block that a member owns.</summary>
    public void ExceptClaimed(BlockClaim claim) => Except(claim, Absolute);

    /// <summary>Excludes a block owned in another removed node's log.</summary>
    public void ExceptOwned(BlockClaim claim) => Except(claim, RankOfOwned(claim));

    /// <summary>Excludes a granted block, which its recipient may have passed on.</summary>
    public void ExceptGranted(BlockClaim claim) => Except(claim, RankOfGranted(claim));

    /// <summary>The blocks that remain, none overlapping another, each with a version above the one it had.</summary>
    public IEnumerable<BlockClaim> Remainder()
    {
        List<BlockClaim> remainder = [];
        foreach ((BlockClaim claim, ulong rank) in _pieces.OrderByDescending(piece => piece.Rank).ThenBy(piece => piece.Claim.Block))
        {
            foreach (Block block in Cut(claim.Space, claim.Block, rank).ToArray())
            {
                BlockClaim taken = new(claim.Space, block, claim.Version + 1);
                remainder.Add(taken);
                ExceptClaimed(taken);
            }
        }

        return remainder;
    }

    private IEnumerable<Block> Cut(SpaceId space, Block block, ulong rank)
    {
        (Block Block, ulong Rank)[] against = _claims.TryGetValue(space, out List<(Block Block, ulong Rank)>? claims)
            ? [.. claims.Where(claim => claim.Rank > rank && claim.Block.Overlaps(block))]
            : [];
        if (against.Length == 0)
        {
            return [block];
        }

        return against.Any(claim => claim.Block.Contains(block)) ? [] : Cut(space, block.Lower, rank).Concat(Cut(space, block.Upper, rank));
    }

    private void Except(BlockClaim claim, ulong rank)
    {
        if (!_claims.TryGetValue(claim.Space, out List<(Block Block, ulong Rank)>? claims))
        {
            _claims[claim.Space] = claims = [];
        }

        claims.Add((claim.Block, rank));
    }

    /// <summary>A grant and its recipient's claim have the same version; the claim is later, so it ranks higher.</summary>
    private static ulong RankOfOwned(BlockClaim claim) => (claim.Version * 2) + 1;

    private static ulong RankOfGranted(BlockClaim claim) => claim.Version * 2;
}
