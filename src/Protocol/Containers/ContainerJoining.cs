namespace MeshNet.Protocol.Containers;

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

/// <summary>
/// To the join hooks, in their order: a starting container's process is held before its first instruction. Reply:
/// <see cref="Acknowledged"/> once the hook's rules for it are in place.
/// </summary>
/// <param name="ProcessId">0 if none was found.</param>
public sealed record ContainerHeld(string Id, int ProcessId);
