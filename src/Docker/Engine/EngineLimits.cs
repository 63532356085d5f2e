namespace MeshNet.Docker.Engine;

/// <summary>Timeouts for Docker Engine API calls.</summary>
public sealed record EngineLimits
{
    /// <summary>For calls that only read dockerd's memory, and the event stream's headers: milliseconds, unless dockerd hangs.</summary>
    public TimeSpan Read { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>For container inspect, which takes the container's lock: it answers in 3 ms or blocks until the lock is free.</summary>
    public TimeSpan Inspect { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>For calls that change something: dockerd retries an absent plugin for 15 s per call, up to three calls in a row.</summary>
    public TimeSpan Change { get; init; } = TimeSpan.FromSeconds(60);
}
