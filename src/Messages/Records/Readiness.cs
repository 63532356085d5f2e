namespace MeshNet.Messages;

/// <summary>What a container's <see cref="EndpointHealth"/> means for its share of a service's requests.</summary>
public static class Readiness
{
    public const int Ready = 0;

    /// <summary>The containers with the lowest rank get the requests.</summary>
    public static int Rank(this EndpointHealth health) => health switch
    {
        EndpointHealth.None or EndpointHealth.Healthy => Ready,
        EndpointHealth.Listening => 1,
        EndpointHealth.NotListening or EndpointHealth.Joining => 3,
        EndpointHealth.Stopping => 4,
        EndpointHealth.Paused => 5,
        _ => 2,
    };

    /// <summary>The health without what MeshNet has seen of the container's sockets.</summary>
    public static EndpointHealth ByDocker(this EndpointHealth health) => health switch
    {
        EndpointHealth.NotListening => EndpointHealth.None,
        EndpointHealth.Listening => EndpointHealth.Starting,
        _ => health,
    };

    /// <summary>The word in lists.</summary>
    public static string ToText(this EndpointHealth health) =>
        health == EndpointHealth.NotListening ? "not-listening" : health.ByDocker().ToString().ToLowerInvariant();
}
