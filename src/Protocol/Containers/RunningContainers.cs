using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Containers;

/// <summary>This host's running containers as the engine reports them. Published on the event stream after each change and each listing.</summary>
/// <param name="ByEndpoint">By their endpoints on mesh networks.</param>
public sealed record RunningContainers(ImmutableSortedDictionary<EndpointId, ContainerDns> ByEndpoint, LocalNames LocalNames)
{
    public static readonly RunningContainers None = new(ImmutableSortedDictionary<EndpointId, ContainerDns>.Empty, LocalNames.Empty);

    /// <summary>The engine is unreachable: these containers may have stopped, and no report on others is to be expected.</summary>
    public bool IsStale { get; init; }
}
