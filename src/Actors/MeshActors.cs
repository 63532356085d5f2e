using MeshNet.Actors.Dns;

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

/// <summary>
/// To a feature, before a container that joins a network gets its gateway; for one that is attached by label, also
/// afterwards. Reply: <see cref="Acknowledged"/>, or <see cref="Refused"/> to fail the join.
/// </summary>
/// <param name="View">A view that has the endpoint.</param>
/// <param name="Sandbox">What is, or will be, the container's network namespace; null for the same.</param>
/// <param name="Labels">Null if Docker did not name the container in time.</param>
/// <param name="UsesOwnGateway">The container gets a link to MeshNet's gateway bridge instead of Docker's.</param>
public sealed record ContainerJoining(
    MeshView View,
    ImmutableArray<EndpointId> Endpoints,
    NameSandbox? Sandbox,
    ImmutableSortedDictionary<string, string>? Labels,
    bool UsesOwnGateway)
{
    /// <summary>The endpoint whose gateway the container loses, if that is why it gets another.</summary>
    public EndpointId? Leaving { get; init; }
}
