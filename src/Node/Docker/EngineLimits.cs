namespace MeshNet.Node.Docker;

/// <summary>How long the engine's calls may take.</summary>
public sealed record EngineLimits
{
    /// <summary>For calls that only read the daemon's memory, and the event stream's head: milliseconds, unless it is wedged.</summary>
    public TimeSpan Read { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>For container inspect, which waits for the container's lock: it answers in 3 ms or not until that is free.</summary>
    public TimeSpan Inspect { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>For calls that change something: the daemon retries an absent plugin for 15 s a call, up to three in a row.</summary>
    public TimeSpan Change { get; init; } = TimeSpan.FromSeconds(60);
}
