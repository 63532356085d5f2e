using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Gossip;

/// <summary>Answer: <see cref="GossipStatus"/>.</summary>
public sealed record GetGossipStatus;

/// <param name="Synced">This node has once had all that a peer had; a join is complete.</param>
/// <param name="Quarantine">Why this node neither allocates nor donates, or null.</param>
/// <param name="Removed">An epoch has removed this node; <paramref name="Quarantine"/> says so as a sentence.</param>
/// <param name="RootHash">Equal on two nodes exactly when their replicas are.</param>
/// <param name="Notices">What the brain warned of lately, oldest first.</param>
/// <param name="StoreError">What keeps the store from taking rows, or null.</param>
public sealed record GossipStatus(
    bool Synced,
    string? Quarantine,
    bool Removed,
    ulong RootHash,
    int Logs,
    int Records,
    string? StoreError,
    ImmutableArray<string> Notices)
{
    /// <summary>How full each open network is.</summary>
    public ImmutableArray<AddressUse> Addresses { get; init; } = [];

    /// <summary>This node has not had the mesh's state yet, and the others do not count on it.</summary>
    public bool IsJoining { get; init; }

    /// <summary>Sentences about records that cannot be read, and are ignored.</summary>
    public ImmutableArray<string> Unreadable { get; init; } = [];
}
