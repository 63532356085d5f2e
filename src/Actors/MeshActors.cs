using MeshNet.Protocol.Containers;

namespace MeshNet.Actors;

/// <summary>The mesh actors that the Docker adapters send requests to.</summary>
/// <param name="Mesh">Answers every <see cref="IMeshRequest"/>.</param>
/// <param name="Driver">Answers <see cref="PrepareLink"/>, <see cref="AttachLink"/>, <see cref="RemoveLink"/>.</param>
/// <param name="Names">Answers <see cref="ServeSandbox"/>, <see cref="ReleaseSandbox"/>.</param>
/// <param name="Gateway">Answers <see cref="ConnectGatewayBridge"/>, <see cref="DisconnectGatewayBridge"/>.</param>
public sealed record MeshActors(IActorRef Mesh, IActorRef Driver, IActorRef Names, IActorRef Gateway)
{
    /// <summary>The features' actors that answer <see cref="ContainerJoining"/>.</summary>
    public ImmutableArray<IActorRef> JoinHooks { get; init; } = [];
}
