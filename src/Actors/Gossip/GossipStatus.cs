using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Gossip;

/// <summary>Reply: <see cref="GossipStatus"/>.</summary>
public sealed record GetGossipStatus;

/// <param name="Synced">The replica has caught up with a peer at least once, which completes a join.</param>
/// <param name="Quarantine">Why this node neither allocates nor donates, or null.</param>
/// <param name="Removed">An epoch has removed this host; <paramref name="Quarantine"/> has the message.</param>
/// <param name="RootHash">Equal on two nodes exactly when their replicas are.</param>
/// <param name="StoreError">Why the store is not writable, or null.</param>
public sealed record GossipStatus(
    bool Synced,
    string? Quarantine,
    bool Removed,
    ulong RootHash,
    int Logs,
    int Records,
    string? StoreError)
{
    /// <summary>How full each open network is.</summary>
    public ImmutableArray<AddressUse> Addresses { get; init; } = [];

    /// <summary>This host has not received the mesh's state yet, and the others do not depend on it.</summary>
    public bool IsJoining { get; init; }

    /// <summary>A leave has begun. It goes on after its command has failed, and cannot be undone.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>The leave has handed everything to another host, so this host's state may be erased.</summary>
    public bool HasLeft { get; init; }

    /// <summary>This host can be a member again only under a new id.</summary>
    public bool IsOut => Removed || HasLeft;

    /// <summary>The others have changed to a key that was not made for this host.</summary>
    public bool IsLeftOut { get; init; }

    /// <summary>Records that cannot be read and are ignored.</summary>
    public ImmutableArray<Problem> Unreadable { get; init; } = [];
}
