using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Containers;

/// <summary>What the engine reports about the names and resolvers of this host's running containers.</summary>
/// <param name="ByEndpoint">By their endpoints on mesh networks.</param>
public sealed record EngineDns(ImmutableSortedDictionary<EndpointId, ContainerDns> ByEndpoint, LocalNames LocalNames)
{
    public static readonly EngineDns None =
        new(ImmutableSortedDictionary<EndpointId, ContainerDns>.Empty, LocalNames.Empty);

    /// <summary>
    /// The engine is unreachable: these containers may have stopped, and no report on others is to be expected.
    /// </summary>
    public bool IsStale { get; init; }
}
