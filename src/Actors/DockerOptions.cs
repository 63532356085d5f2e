using MeshNet.Protocol;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors;

/// <summary>Timeouts and limits of the Docker adapter.</summary>
public sealed record DockerOptions
{
    /// <summary>The resync interval: Docker and the mesh are compared this often even without events.</summary>
    public TimeSpan ListInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The debounce delay between an event that suggests drift and the next listing.</summary>
    public TimeSpan ListDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The minimum age of an object that a listing may invalidate: Docker's lists lag plugin calls by milliseconds.</summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Back-off for reconnecting to Docker. Short, because a starting dockerd may be waiting for MeshNet.</summary>
    public BackOff Reconnect { get; init; } = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(2));

    /// <summary>Back-off for operations that Docker or the mesh refused.</summary>
    public BackOff Again { get; init; } = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(30));

    /// <summary>The timeout of one request to another actor.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Limit on concurrent network creations and removals in Docker.</summary>
    public int MirrorStepsMax { get; init; } = 8;

    /// <summary>How many containers are inspected, adopted or started at once: each is a call to the engine.</summary>
    public int ContainersMax { get; init; } = 16;

    /// <summary>Container labels that begin with one of these are replicated.</summary>
    public ImmutableArray<string> LabelPrefixes { get; init; } = [];

    /// <summary>For simulations only.</summary>
    public Sabotage Sabotage { get; init; }
}
