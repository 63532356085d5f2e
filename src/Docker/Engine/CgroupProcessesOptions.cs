namespace MeshNet.Docker.Engine;

/// <summary>Where and how long to look for a container's process.</summary>
public sealed record CgroupProcessesOptions
{
    public string CgroupRoot { get; init; } = "/sys/fs/cgroup";

    public string ProcRoot { get; init; } = "/proc";

    /// <summary>containerd's state directories, which contain a bundle directory for each container.</summary>
    public IReadOnlyList<string> ContainerdStates { get; init; } = BundleWatch.States;

    /// <summary>The search timeout, after which the engine's start event has to suffice. Measured: 33 to 70 ms when idle, seconds under load.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.FromSeconds(8);

    /// <summary>Polls of the likely path between two full searches.</summary>
    public int PollsPerSearch { get; init; } = 10;

    /// <summary>Maximum depth of a container's cgroup: allows for nested slices and a user-defined parent.</summary>
    public int DepthMax { get; init; } = 8;

    /// <summary>How many cgroups one search visits.</summary>
    public int GroupsMax { get; init; } = 20_000;
}
