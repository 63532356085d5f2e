using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Random;

namespace MeshNet.Actors.Gossip;

/// <summary>To the gossip actor: this host's current record. Idempotent.</summary>
/// <param name="Record">The record to replicate.</param>
public sealed record DescribeHost(NodeRecord Record);

/// <summary>The gossip actor's dependencies and settings.</summary>
/// <param name="Epoch">The start epoch, already raised on disk (R7).</param>
/// <param name="Founds">This host founds the mesh and initially owns all allocation spaces.</param>
/// <param name="Record">This host's record, to replicate.</param>
/// <param name="Secret">The secret that this host joined the mesh with.</param>
/// <param name="Membership">Answers <see cref="GetMembershipView"/>.</param>
public sealed record GossipSetup(
    NodeId Self,
    uint Epoch,
    bool Founds,
    MeshSettings Settings,
    NodeRecord Record,
    IRandomSource Random,
    IDurableStore Store,
    ClusterSecret Secret,
    IActorRef Transport,
    IActorRef Membership)
{
    /// <summary>Called with the time a local change took to reach all live members.</summary>
    public Action<TimeSpan> Spread { get; init; } = _ => { };

    /// <summary>This start is part of a join.</summary>
    public bool Joins { get; init; }

    /// <summary>Shows at the start which containers have exited since the last run; null leaves that to the engine.</summary>
    public IProcessTable? ProcessTable { get; init; }

    /// <summary>Kept here so that it survives a restart of the actor.</summary>
    public StoreHealth Health { get; } = new();

    /// <summary>This host's latest record, which also survives a restart of the actor.</summary>
    public DescribeHost Described { get; set; } = new(Record);
}
