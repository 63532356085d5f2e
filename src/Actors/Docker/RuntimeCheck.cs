using MeshNet.Actors.Health;

namespace MeshNet.Actors.Docker;

/// <summary>Reports the running containers of the mesh whose OCI runtime does not use the host's network stack.</summary>
internal sealed class RuntimeCheck(ProblemReporter problems)
{
    /// <summary>Parts of the names of such runtimes, of their programs and of their containerd shims.</summary>
    private static readonly ImmutableArray<string> s_sandboxed = ["runsc", "gvisor", "kata"];

    private readonly SortedDictionary<string, Problem> _open = new(StringComparer.Ordinal);
    private ImmutableSortedDictionary<string, string> _programs = ImmutableSortedDictionary<string, string>.Empty;

    /// <param name="container">A running container that is on a network of the mesh, or asks for one.</param>
    public void Check(EngineContainerDetails container)
    {
        string names = $"{container.Runtime} {Path.GetFileName(_programs.GetValueOrDefault(container.Runtime))}";
        if (s_sandboxed.Any(name => names.Contains(name, StringComparison.OrdinalIgnoreCase)))
        {
            _open[container.Id] = RuntimeProblems.Unsupported.Raise(container.Name, (container: container.Name, runtime: container.Runtime));
            problems.Report(_open.Values);
        }
    }

    /// <returns>Whether the container had been reported.</returns>
    public bool Forget(string containerId)
    {
        bool wasOpen = _open.Remove(containerId);
        problems.Report(_open.Values);
        return wasOpen;
    }

    /// <summary>Containers may have stopped while no events arrived, and after a first listing all that run are checked again.</summary>
    public void Follow(EngineListing listing)
    {
        _programs = listing.Engine.Runtimes;
        if (listing.First)
        {
            Clear();
        }
    }

    public void Clear()
    {
        _open.Clear();
        problems.Clear();
    }
}
