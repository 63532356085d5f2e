namespace MeshNet.Actors.Docker.Revive;

/// <summary>
/// Retries container starts that Docker gave up on. dockerd tries a container with a restart policy once at its own start and once after an exit; if the plugin or an
/// address is unavailable, it never tries again. This actor restarts containers whose start failed for a network reason until they run.
/// </summary>
internal sealed class ReviveActor : WorkQueueActor
{
    /// <summary>The plugin's refusal of a start that is left to this actor on purpose.</summary>
    public const string PutOff = "meshnet starts this container once Docker is up, so that it keeps its address";

    private const int QuietFailures = 5;

    /// <summary>Docker's prefix for errors from a network or IPAM plugin.</summary>
    private const string PluginRefusal = "remote: ";

    private readonly IEngine _engine;
    private readonly DockerOptions _options;

    /// <summary>
    /// Stopped containers that Docker will not restart, already checked and with no event since. All others are checked at every listing, because a failed restart sends
    /// no event.
    /// </summary>
    private readonly SortedSet<string> _leftStopped = new(StringComparer.Ordinal);

    private bool _isAttempting;

    public ReviveActor(IEngine engine, DockerOptions options)
        : base(new(options.Again))
    {
        _engine = engine;
        _options = options;
        Receive<EngineListed>(listed => OnListed(listed.Listing));
        Receive<EngineAway>(_ => Queue.RemoveWaiting(_ => true));
        Receive<EngineEvent>(happened => { _leftStopped.Remove(happened.ContainerId); });
        Receive<Attempted>(OnAttempted);
        Receive<AttemptFailed>(OnAttemptFailed);
    }

    private void OnListed(EngineListing listing)
    {
        if (listing.First)
        {
            _leftStopped.Clear();
        }

        ImmutableSortedSet<string> ours = listing.Ours.SelectMany(network => new[] { network.Id, network.Name }).ToImmutableSortedSet(StringComparer.Ordinal);

        // A container that does not run has no endpoints, and its mode names only the first of its networks.
        bool IsInMesh(EngineContainer container) => ours.Contains(container.NetworkMode)
            || container.References.Any(reference => ours.Contains(reference.NetworkId) || ours.Contains(reference.NetworkName));

        // "--network container:NAME" cannot start while that one does not run.
        ImmutableSortedSet<string> shared = listing.Containers.Where(IsInMesh)
            .SelectMany(container => new[] { $"container:{container.Id}", $"container:{container.Name}" }).ToImmutableSortedSet(StringComparer.Ordinal);
        ImmutableSortedSet<string> ended = listing.Containers
            .Where(container => container is { Running: false, IsNewOrRemoved: false } && (IsInMesh(container) || shared.Contains(container.NetworkMode)))
            .Select(container => container.Id).ToImmutableSortedSet(StringComparer.Ordinal);
        _leftStopped.IntersectWith(ended);
        Queue.RemoveWaiting(id => !ended.Contains(id));
        foreach (string id in ended.Except(_leftStopped).Where(id => Queue.Failures(id) == 0))
        {
            Queue.Add(id);
        }

        StartSteps();
    }

    protected override void StartSteps()
    {
        if (_isAttempting || Queue.StartDue(Now) is not { IsEmpty: false } candidates)
        {
            return;
        }

        _isAttempting = true;
        Await(ReviveAsync(candidates), outcomes => new Attempted(outcomes), failure => new AttemptFailed(candidates, failure.Message));
    }

    private void OnAttempted(Attempted attempted)
    {
        _isAttempting = false;
        foreach (Outcome outcome in attempted.Outcomes)
        {
            if (outcome.Failed)
            {
                int failures = Queue.Failed(outcome.Id, Now);
                // A starting container cannot be inspected, so report that only if it persists.
                if (outcome.Seen || failures == QuietFailures)
                {
                    Context.Parent.Tell(new Notice(outcome.Notice!));
                }

                continue;
            }

            Queue.Succeeded(outcome.Id);
            if (outcome.Seen)
            {
                Context.Parent.Tell(new Notice(outcome.Notice!));
            }
            else if (!outcome.MayRestart)
            {
                _leftStopped.Add(outcome.Id);
            }
        }

        StartSteps();
    }

    private void OnAttemptFailed(AttemptFailed failed)
    {
        _isAttempting = false;
        foreach (string id in failed.Candidates)
        {
            Queue.Failed(id, Now);
        }

        Context.Parent.Tell(new Notice(DockerProblems.CheckFailed.Raise("", (what: "could not check for containers that Docker failed to restart", error: failed.Reason))));
        StartSteps();
    }

    /// <summary>Starts them one at a time, so that the plugin can identify the one that requests an address and return its previous one.</summary>
    private async Task<ImmutableArray<Outcome>> ReviveAsync(ImmutableArray<string> candidates)
    {
        ImmutableArray<Outcome>.Builder outcomes = ImmutableArray.CreateBuilder<Outcome>();
        foreach (string[] some in candidates.Chunk(_options.ContainersMax))
        {
            foreach ((string id, EngineContainerDetails? details, EngineException? failure) in await Task.WhenAll(some.Select(InspectAsync)))
            {
                outcomes.Add(failure is not null ? NotStarted(id, id, seen: false, failure)
                    : details is { Running: false } && FailedForTheNetwork(details) ? await StartAsync(details)
                    : new(id, Failed: false, Seen: false, Notice: null) { MayRestart = details is not null && IsRestarted(details) });
            }
        }

        return outcomes.ToImmutable();
    }

    private async Task<(string Id, EngineContainerDetails? Details, EngineException? Failure)> InspectAsync(string id)
    {
        try
        {
            return (id, await _engine.InspectContainerAsync(id, CancellationToken.None), null);
        }
        catch (EngineException failure)
        {
            return (id, null, failure);
        }
    }

    private async Task<Outcome> StartAsync(EngineContainerDetails container)
    {
        try
        {
            await _engine.StartContainerAsync(container.Id, CancellationToken.None);
            if (container.StartError.Contains(PutOff, StringComparison.Ordinal))
            {
                return new(container.Id, Failed: false, Seen: false, Notice: null) { MayRestart = true };
            }

            return new(container.Id, Failed: false, Seen: true, DockerProblems.Revived.Raise(container.Name, (container: container.Name, error: container.StartError)));
        }
        catch (EngineException failure)
        {
            return NotStarted(container.Id, container.Name, seen: true, failure);
        }
    }

    private static Outcome NotStarted(string id, string name, bool seen, EngineException failure) =>
        new(id, Failed: true, seen, DockerProblems.NotRevived.Raise(name, (container: name, error: failure.Message)));

    /// <summary>Docker keeps the error of the last failed start; a container that a user stopped, or that simply ended, has none.</summary>
    private static bool FailedForTheNetwork(EngineContainerDetails container) =>
        !container.NeverRan
            && IsRestarted(container)
            && (container.StartError.Contains("plugin", StringComparison.Ordinal)
                || container.StartError.Contains(PluginRefusal, StringComparison.Ordinal)
                || container.StartError.Contains("network", StringComparison.Ordinal)
                || container.StartError.Contains("endpoint", StringComparison.Ordinal)
                || container.StartError.Contains(EngineNames.Driver, StringComparison.Ordinal));

    private static bool IsRestarted(EngineContainerDetails container) => container.RestartPolicy is "always" or "unless-stopped" or "on-failure";

    private sealed record Outcome(string Id, bool Failed, bool Seen, Problem? Notice)
    {
        /// <summary>Docker may still try to restart it, and fail.</summary>
        public bool MayRestart { get; init; }
    }

    private sealed record Attempted(ImmutableArray<Outcome> Outcomes);

    private sealed record AttemptFailed(ImmutableArray<string> Candidates, string Reason);
}
