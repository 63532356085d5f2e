namespace MeshNet.Actors.MeshNode;

/// <summary>To the root actor. Reply: <see cref="MeshNodeParts"/>.</summary>
public sealed record GetMeshNodeParts;

/// <summary>A host's actors, for callers outside the actor tree.</summary>
public sealed record MeshNodeParts(
    MeshActors Actors, IActorRef Transport, IActorRef Membership, IActorRef Docker, IActorRef Ingress, IActorRef Bridges, IActorRef Tunnel);
