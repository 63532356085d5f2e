using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Ownership;

/// <summary>Who owns what, by all logs; of two claims the higher version is right (R3). Only for finding donors.</summary>
public sealed class OwnerMap
{
    private readonly Dictionary<SpaceId, SortedDictionary<(Block Block, NodeId Owner), ulong>> _spaces = [];

    public void Apply(RecordChange change)
    {
        if (change.Key.Kind != RecordKind.Block)
        {
            return;
        }

        if (!_spaces.TryGetValue(change.Key.SpaceId, out SortedDictionary<(Block, NodeId), ulong>? claims))
        {
            _spaces[change.Key.SpaceId] = claims = [];
        }

        if (change.New is not null)
        {
            claims[(change.Key.BlockValue, change.Owner)] = BlockRecord.Decode(change.New).Version;
            return;
        }

        claims.Remove((change.Key.BlockValue, change.Owner));
        if (claims.Count == 0)
        {
            _spaces.Remove(change.Key.SpaceId);
        }
    }

    /// <summary>Every claim on a space: block, owner, version, in the order of blocks.</summary>
    public IEnumerable<(Block Block, NodeId Owner, ulong Version)> Claims(SpaceId space) =>
        _spaces.GetValueOrDefault(space)?.Select(claim => (claim.Key.Block, claim.Key.Owner, claim.Value)) ?? [];

    /// <summary>Who owns any of a space, those with most first.</summary>
    public IReadOnlyList<NodeId> OwnersBySize(SpaceId space)
    {
        SortedDictionary<NodeId, ulong> sizes = [];
        foreach ((Block block, NodeId owner, _) in Claims(space))
        {
            sizes[owner] = sizes.GetValueOrDefault(owner) + block.Size;
        }

        return [.. sizes.OrderByDescending(pair => pair.Value).ThenBy(pair => pair.Key).Select(pair => pair.Key)];
    }
}
