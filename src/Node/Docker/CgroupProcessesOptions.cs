namespace MeshNet.Node.Docker;

/// <summary>Where and how long to look for a container's process.</summary>
public sealed record CgroupProcessesOptions
{
    public string CgroupRoot { get; init; } = "/sys/fs/cgroup";

    public string ProcRoot { get; init; } = "/proc";

    /// <summary>containerd's, below which it has a directory for each container.</summary>
    public IReadOnlyList<string> ContainerdStates { get; init; } = BundleWatch.States;

    /// <summary>After that the engine's own word, which comes with the start, must do. Measured: 33 to 70 ms when idle, seconds when not.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.FromSeconds(8);

    /// <summary>Looks at the likely place between two walks through all groups.</summary>
    public int LooksPerSearch { get; init; } = 10;

    /// <summary>How far below the root a container's group may lie: slices of slices, and a parent of the user's.</summary>
    public int DepthMax { get; init; } = 8;

    /// <summary>How many groups one walk looks into.</summary>
    public int GroupsMax { get; init; } = 20_000;
}
