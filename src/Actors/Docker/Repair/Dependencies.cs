namespace MeshNet.Actors.Docker.Repair;

/// <summary>Asks the engine about the containers whose namespaces or links a container needs for its start.</summary>
/// <param name="inMesh">The ids of the containers on mesh networks.</param>
internal sealed class Dependencies(IEngine engine, IReadOnlySet<string> inMesh)
{
    /// <summary>Whether the mesh may be why a container's start has failed, and all that it depends on runs.</summary>
    public async Task<bool> AllowRetryAsync(EngineContainerDetails container)
    {
        bool lackedMesh = inMesh.Contains(container.Id) && FailedStarts.LackedNetwork(container);
        bool lackedOther = FailedStarts.LackedDependency(container);
        if (!lackedMesh && !(lackedOther && await NeedsMeshAsync(container, new(StringComparer.Ordinal))))
        {
            return false;
        }

        foreach (string dependency in container.Dependencies)
        {
            if (await engine.InspectContainerAsync(dependency, CancellationToken.None) is not { Running: true })
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether it is on a mesh network, or depends on such a container, even through others.</summary>
    private async Task<bool> NeedsMeshAsync(EngineContainerDetails container, SortedSet<string> visited)
    {
        if (inMesh.Contains(container.Id))
        {
            return true;
        }

        foreach (string dependency in container.Dependencies.Where(visited.Add))
        {
            EngineContainerDetails? other = await engine.InspectContainerAsync(dependency, CancellationToken.None);
            if (other is not null && await NeedsMeshAsync(other, visited))
            {
                return true;
            }
        }

        return false;
    }
}
