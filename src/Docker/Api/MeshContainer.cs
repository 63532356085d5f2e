namespace MeshNet.Docker.Api;

/// <summary>A running container of any host, as the Docker API shows it.</summary>
/// <param name="Labels">Its replicated labels, and <see cref="HostLabel"/>.</param>
/// <param name="Attachments">Its mesh networks, by name. Never empty.</param>
internal sealed record MeshContainer(
    string Id,
    string Name,
    NodeId Host,
    EndpointHealth Health,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableArray<PortRange> Ports,
    ImmutableArray<ContainerAttachment> Attachments)
{
    /// <summary>Added by the API, because Docker's format has no field for a container's host.</summary>
    public const string HostLabel = "meshnet.host";

    /// <summary>Docker's format has no port ranges, and one range may hold 65,535 ports.</summary>
    /// <limit of="Docker API" beyond="the rest are left out">Exposed ports shown per container</limit>
    public const int PortsMax = 1024;

    /// <summary>The id of the container whose network stack it shares, and whose <see cref="Attachments"/> it has; null if it has a stack of its own.</summary>
    public string? StackOwner { get; init; }

    public string NetworkMode => StackOwner is null ? Attachments[0].Network.Name : $"container:{StackOwner}";

    public string State => Health == EndpointHealth.Paused ? "paused" : "running";

    /// <summary>In Docker's words. A paused container counts as unhealthy, so that a proxy which reads only health avoids it.</summary>
    public string HealthStatus => Health switch
    {
        EndpointHealth.None => "none",
        EndpointHealth.Starting => "starting",
        EndpointHealth.Healthy => "healthy",
        _ => "unhealthy",
    };

    public bool IsReady => Health is EndpointHealth.None or EndpointHealth.Healthy;

    public IEnumerable<(int Number, string Protocol)> ListedPorts =>
        Ports.SelectMany(range => Enumerable.Range(range.First, Math.Max(0, range.Last - range.First + 1)).Select(port => (port, range.Protocol))).Take(PortsMax);
}

/// <summary>A container's endpoint on one network.</summary>
internal sealed record ContainerAttachment(NetworkId NetworkId, NetworkRecord Network, EndpointId Id, EndpointRecord Endpoint);
