using MeshNet.Protocol.Lifecycle;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Gossip;

/// <summary>Reply: <see cref="GossipStatus"/>.</summary>
public sealed record GetGossipStatus;

/// <param name="Synced">The replica has caught up with a peer at least once.</param>
/// <param name="RootHash">Equal on two nodes exactly when their replicas are.</param>
/// <param name="StoreError">Why the store is not writable, or null.</param>
public sealed record GossipStatus(
    bool Synced,
    HostStanding Standing,
    ulong RootHash,
    int Logs,
    int Records,
    string? StoreError)
{
    /// <summary>How full each open network is.</summary>
    public ImmutableArray<AddressUse> Addresses { get; init; } = [];

    /// <summary>Records that cannot be read and are ignored.</summary>
    public ImmutableArray<Problem> Unreadable { get; init; } = [];
}
