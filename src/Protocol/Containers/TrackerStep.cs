using MeshNet.Protocol.Egress;
using LabelMap = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace MeshNet.Protocol.Containers;

/// <summary>
/// What the <see cref="ContainerTracker"/> asks of its actor, which sets the answer before it takes the next step.
/// A step that fails keeps its initial answer.
/// </summary>
public closed record TrackerStep
{
    public sealed record CheckProcess(int Id) : TrackerStep
    {
        public bool IsRunning { get; set; }
    }

    /// <summary>Starts a search, whose result goes to <see cref="ContainerTracker.OnProcessFound"/>.</summary>
    public sealed record FindProcess(string ContainerId) : TrackerStep;

    /// <summary>Starts a search, whose result goes to <see cref="ContainerTracker.OnProcessHeld"/>.</summary>
    public sealed record HoldProcess(string ContainerId) : TrackerStep;

    public sealed record ReadLinks(string Path, ImmutableArray<EndpointId> Endpoints) : TrackerStep
    {
        /// <summary>Null if there is no such namespace, yet or any more.</summary>
        public SandboxLinks? Links { get; set; }

        public bool HasFailed { get; set; } = true;
    }

    /// <summary>Lists the host's links that may be a container's.</summary>
    public sealed record ListLinks : TrackerStep
    {
        /// <summary>Null if the kernel refused.</summary>
        public ImmutableArray<int>? Indexes { get; set; }
    }

    /// <summary>Looks in Docker's files for the container of a namespace.</summary>
    public sealed record Identify(string Path) : TrackerStep
    {
        public string? ContainerId { get; set; }
    }

    /// <summary>Lists the containers that Docker has a file for.</summary>
    public sealed record ListFiles : TrackerStep
    {
        /// <summary>Null if the directory cannot be read.</summary>
        public ImmutableArray<string>? ContainerIds { get; set; }
    }

    public sealed record ReadFile(string ContainerId) : TrackerStep
    {
        /// <summary>Null if there is no such file.</summary>
        public StoredContainer? Config { get; set; }

        public bool HasFailed { get; set; } = true;
    }

    public sealed record TellMesh(IMeshRequest Request) : TrackerStep;

    public sealed record Save(TrackerMemory Memory) : TrackerStep;

    public sealed record Publish(LocalContainers View) : TrackerStep;

    /// <summary>Asks for a <see cref="Pass.Resync"/> soon: not every change in a container causes an event.</summary>
    public sealed record Recheck : TrackerStep;
}

/// <summary>What the next daemon needs, because Docker will not tell it in time or at all.</summary>
/// <param name="Labels">By container id: those that concern a policy, an egress list or watching.</param>
public sealed record TrackerMemory(
    ImmutableSortedDictionary<string, LabelMap> Labels,
    ImmutableSortedDictionary<EndpointId, EndpointSandbox> Sandboxes);
