namespace MeshNet.Protocol.Bootstrap;

/// <param name="SeedsMin">The fewest distinct hosts that may found a mesh.</param>
/// <param name="StableMargin">How long a seed listens, with an unchanged seed list, before it votes.</param>
public sealed record BootstrapOptions(int SeedsMin, TimeSpan StableMargin)
{
    /// <summary>How long a round waits for its answers, and the interval of a member's probes.</summary>
    public static readonly TimeSpan Round = TimeSpan.FromSeconds(1);

    /// <summary>For tests only: no setting reaches it.</summary>
    public BootstrapSabotage Sabotage { get; init; }
}

/// <summary>A rule of founding that is broken on purpose, to show that the simulation notices.</summary>
public enum BootstrapSabotage
{
    None,
    IgnoreSilentSeeds,
    VoteTwice,
    ForgetVote,
    IgnoreMembersProbes,
}

/// <summary>The seeds as one try has resolved them.</summary>
/// <param name="Error">Why some are missing; null if the list is complete.</param>
public sealed record SeedList(ImmutableArray<IPEndPoint> Addresses, string? Error = null);
