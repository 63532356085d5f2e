namespace MeshNet.Actors.Docker.Revive;

internal enum RevivalState
{
    /// <summary>It is on a mesh network, but is gone or has no restart policy.</summary>
    LeftAlone,

    /// <summary>It is on no mesh network of the listing, and has no restart policy or no dependency on one.</summary>
    OutsideMesh,

    /// <summary>Docker may still try to restart it, and fail.</summary>
    MayRestart,

    /// <summary>A container that it depends on does not run.</summary>
    Waiting,
    Started,
    Refused,

    /// <summary>It cannot be inspected, as during a start, or has yet to get a lost network back.</summary>
    NotReady,
}

/// <param name="Error">That of the failed call or, for a container that was started, of Docker's own attempt.</param>
internal sealed record RevivalOutcome(string Id, RevivalState State, string Error = "");

/// <summary>Decides which stopped containers of a listing should be running, and starts them.</summary>
internal sealed class Revival(IEngine engine, EngineListing listing, RequiredNetworks required)
{
    /// <summary>"remote: " is Docker's prefix for errors from a network or IPAM plugin.</summary>
    private static readonly string[] s_networkErrors =
        ["plugin", "remote: ", "network", "endpoint", EngineNames.Driver];
    private static readonly string[] s_dependencyErrors = ["non running container", "is not running", "is restarting"];

    private readonly HashSet<string> _inMesh = [.. InMesh(listing, required)];

    public static IEnumerable<string> InMesh(EngineListing listing, RequiredNetworks required) =>
        listing.MeshContainers.Select(container => container.Id).Concat(required.ById.Keys);

    /// <summary>Starts them one at a time, so that the plugin can tell which one requests an address.</summary>
    public async Task<ImmutableArray<RevivalOutcome>> RunAsync(ImmutableArray<string> ids)
    {
        List<RevivalOutcome> outcomes = [];
        foreach (string id in ids.OrderByDescending(_inMesh.Contains))
        {
            try
            {
                outcomes.Add(await ReviveAsync(id));
            }
            catch (EngineException failure)
            {
                outcomes.Add(new(id, RevivalState.NotReady, failure.Message));
            }
        }

        return [.. outcomes];
    }

    /// <summary>
    /// Docker keeps the error of the last failed start. A container that ended or was stopped has none.
    /// </summary>
    private static bool HasFailed(EngineContainerDetails container, string[] errors) =>
        container is { Running: false, NeverRan: false }
        && errors.Any(error => container.StartError.Contains(error, StringComparison.Ordinal));

    private async Task<RevivalOutcome> ReviveAsync(string id)
    {
        EngineContainerDetails? container = await InspectAsync(id);
        if (container is not { RestartPolicy: "always" or "unless-stopped" or "on-failure" }
            || !await NeedsMeshAsync(container, new(StringComparer.Ordinal)))
        {
            return new(id, _inMesh.Contains(id) ? RevivalState.LeftAlone : RevivalState.OutsideMesh);
        }

        bool lackedNetwork = _inMesh.Contains(id) && HasFailed(container, s_networkErrors);
        bool lackedDependency = !container.Dependencies.IsEmpty && HasFailed(container, s_dependencyErrors);
        if (!lackedNetwork && !lackedDependency)
        {
            return new(id, RevivalState.MayRestart);
        }

        foreach (string dependency in container.Dependencies)
        {
            if (await InspectAsync(dependency) is not { Running: true })
            {
                return new(id, RevivalState.Waiting);
            }
        }

        return required.AreMissingIn(container)
            ? new(id, RevivalState.NotReady, "Docker has dropped one of its networks")
            : await StartAsync(container);
    }

    /// <summary>Whether it is on a mesh network, or depends on such a container, even through others.</summary>
    private async Task<bool> NeedsMeshAsync(EngineContainerDetails container, SortedSet<string> visited)
    {
        if (_inMesh.Contains(container.Id))
        {
            return true;
        }

        foreach (string dependency in container.Dependencies.Where(visited.Add))
        {
            if (await InspectAsync(dependency) is { } other && await NeedsMeshAsync(other, visited))
            {
                return true;
            }
        }

        return false;
    }

    private async Task<RevivalOutcome> StartAsync(EngineContainerDetails container)
    {
        try
        {
            await engine.StartContainerAsync(container.Id, CancellationToken.None);
            return new(container.Id, RevivalState.Started, container.StartError);
        }
        catch (EngineException failure)
        {
            return new(container.Id, RevivalState.Refused, failure.Message);
        }
    }

    private Task<EngineContainerDetails?> InspectAsync(string idOrName) =>
        engine.InspectContainerAsync(idOrName, CancellationToken.None);
}
