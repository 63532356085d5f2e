using MeshNet.Actors.Health;

namespace MeshNet.Actors.Docker.Revive;

/// <summary>
/// Retries container starts that Docker gave up on. dockerd tries a container with a restart policy once at its own
/// start and once after an exit; if the plugin or an address is unavailable, it never tries again. This actor starts
/// such containers until they run, and then the containers that depend on them.
/// </summary>
internal sealed class ReviveActor : WorkQueueActor
{
    private const int QuietFailures = 5;

    private readonly IEngine _engine;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ProblemReporter _reporter = new(Context.System);
    private readonly SortedDictionary<string, Problem> _notices = new(StringComparer.Ordinal);

    /// <summary>
    /// Stopped containers that Docker will not restart, already checked and with no event since. All others are checked at every listing, because a failed restart sends
    /// no event.
    /// </summary>
    private readonly SortedSet<string> _leftStopped = new(StringComparer.Ordinal);

    /// <summary>Those of <see cref="_leftStopped"/> that were on no mesh network when they were checked.</summary>
    private readonly SortedSet<string> _outsideMesh = new(StringComparer.Ordinal);

    /// <summary>Containers that wait for another one. They are checked again after every start.</summary>
    private readonly SortedSet<string> _waiting = new(StringComparer.Ordinal);

    /// <summary>The last listing's stopped containers, unless they were started or removed since.</summary>
    private SortedSet<string> _stopped = [];
    private EngineListing? _listing;
    private RequiredNetworks? _required;
    private bool _isAttempting;

    public ReviveActor(IEngine engine, DockerOptions options)
        : base(new(options.Again))
    {
        _engine = engine;
        Receive<EngineListed>(listed => OnListed(listed.Listing));
        Receive<EngineAway>(_ => Queue.RemoveWaiting(_ => true));
        Receive<EngineEvent>(OnEvent);
        Receive<RequiredNetworks>(required =>
        {
            _required = required;
            StartSteps();
        });
        Receive<Attempted>(OnAttempted);
    }

    protected override void PostStop() => _reporter.Clear();

    protected override void StartSteps()
    {
        if (_isAttempting || _listing is null || _required is null || Queue.StartDue(Now) is not [_, ..] ids)
        {
            return;
        }

        _isAttempting = true;
        Await(
            new Revival(_engine, _listing, _required).RunAsync(ids),
            outcomes => new Attempted(outcomes),
            failure => new Attempted([.. ids.Select(id => Failed(id, failure))]));

        static RevivalOutcome Failed(string id, Exception failure) => new(id, RevivalState.Refused, failure.Message);
    }

    private void OnListed(EngineListing listing)
    {
        // When a removed network returns, its stopped containers are in the mesh again without an event of their own.
        if (listing.First || (_required is not null && _outsideMesh.Overlaps(Revival.InMesh(listing, _required))))
        {
            _leftStopped.Clear();
        }

        // Only an inspection shows whether a container outside the mesh depends on one in it.
        ImmutableArray<EngineContainer> concerned = listing.Ours.Any() ? listing.Containers : [];
        _listing = listing;
        IEnumerable<EngineContainer> stopped = concerned.Where(one => one is { Running: false, IsNewOrRemoved: false });
        _stopped = new(stopped.Select(one => one.Id), StringComparer.Ordinal);
        _leftStopped.IntersectWith(_stopped);
        _outsideMesh.IntersectWith(_leftStopped);
        foreach (string id in _stopped.Except(_leftStopped).Where(id => Queue.Failures(id) == 0))
        {
            Queue.Add(id);
        }

        Continue(hasStarted: false);
    }

    private void OnEvent(EngineEvent happened)
    {
        _leftStopped.Remove(happened.ContainerId);
        if (happened.Kind is EngineEventKind.ContainerStarted or EngineEventKind.ContainerDestroyed)
        {
            _stopped.Remove(happened.ContainerId);
            Continue(hasStarted: happened.Kind == EngineEventKind.ContainerStarted);
        }
    }

    private void OnAttempted(Attempted attempted)
    {
        _isAttempting = false;
        foreach (RevivalOutcome outcome in attempted.Outcomes)
        {
            Record(outcome);
        }

        Continue(hasStarted: attempted.Outcomes.Any(outcome => outcome.State == RevivalState.Started));
    }

    private void Record(RevivalOutcome outcome)
    {
        (string id, RevivalState state, string error) = outcome;
        string name = _listing!.Containers.FirstOrDefault(one => one.Id == id)?.Name ?? EndpointRecord.ShortId(id);
        if (state is RevivalState.Refused or RevivalState.NotReady)
        {
            // A container is usually not ready for only a moment.
            int failures = Queue.Failed(id, Now);
            if (state == RevivalState.Refused || failures >= QuietFailures)
            {
                _notices[id] = DockerProblems.NotRevived.Raise(name, (container: name, error));
            }

            return;
        }

        Queue.Succeeded(id);
        _notices.Remove(id);
        switch (state)
        {
            case RevivalState.LeftAlone:
                _leftStopped.Add(id);
                break;
            case RevivalState.OutsideMesh:
                _leftStopped.Add(id);
                _outsideMesh.Add(id);
                break;
            case RevivalState.Waiting:
                _waiting.Add(id);
                break;
            case RevivalState.Started:
                _log.Warning("container {0} was started, after Docker's own attempt had failed ({1})", name, error);
                break;
        }
    }

    private void Continue(bool hasStarted)
    {
        _waiting.IntersectWith(_stopped);
        if (hasStarted)
        {
            Array.ForEach([.. _waiting], Queue.Add);
            _waiting.Clear();
        }

        Queue.RemoveWaiting(id => !_stopped.Contains(id));
        Array.ForEach([.. _notices.Keys.Except(_stopped)], id => _notices.Remove(id));
        _reporter.Report(_notices.Values);
        StartSteps();
    }

    private sealed record Attempted(ImmutableArray<RevivalOutcome> Outcomes);
}
