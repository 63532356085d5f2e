namespace MeshNet.Protocol.Epochs;

/// <summary>The voters that decide the next epoch, and how many votes are needed.</summary>
public sealed record EpochQuorum(ImmutableSortedSet<NodeId> Voters)
{
    /// <summary>A majority of the epoch's voters, including the node to be removed (R19), so any two intersect.</summary>
    public int Needed => (Voters.Count / 2) + 1;

    /// <summary>Excludes voters that the operator asserts are off, both from the vote and from the majority.</summary>
    public EpochQuorum Without(IEnumerable<NodeId> assertedOff) => new(Voters.Except(assertedOff));

    public bool IsReached(IEnumerable<NodeId> votes) => Voters.Count > 0 && votes.Count(Voters.Contains) >= Needed;
}
