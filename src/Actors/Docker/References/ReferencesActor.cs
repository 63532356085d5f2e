using MeshNet.Actors.Health;

namespace MeshNet.Actors.Docker.References;

/// <summary>
/// Reports to the mesh which networks local containers refer to, running or not, so that no other host removes them (R13), and repairs references left stale by a
/// recreated network (R14). While the engine is down, the mesh keeps the last report.
/// </summary>
internal sealed class ReferencesActor : TaskActor, IWithTimers
{
    private const string SuspectTimer = "suspects";

    /// <summary>A container run with <c>--rm</c> is gone after this delay and needs no lookup.</summary>
    private static readonly TimeSpan SuspectDelay = TimeSpan.FromMilliseconds(200);

    private readonly IEngine _engine;
    private readonly MeshActors _mesh;
    private readonly SortedDictionary<string, EngineContainer> _containers = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, EngineNetwork> _networks = new(StringComparer.Ordinal);

    /// <summary>When containers were created or destroyed. A listing that began earlier misses the change.</summary>
    private readonly SortedDictionary<string, (TimeSpan At, bool Gone)> _recent = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _suspects = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _repairing = new(StringComparer.Ordinal);

    /// <summary>Containers with an unconfirmed repair attempt. They are retried after the next listing.</summary>
    private readonly SortedSet<string> _tried = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, Problem> _problems = new(StringComparer.Ordinal);
    private readonly ProblemReporter _reporter = new(Context.System);
    private MeshView? _view;

    /// <summary>When the last listing began; null before the first.</summary>
    private TimeSpan? _listed;
    private ImmutableSortedDictionary<NetworkId, NetworkUse>? _reported;

    public ReferencesActor(IEngine engine, MeshActors mesh)
    {
        _engine = engine;
        _mesh = mesh;
        Receive<EngineListed>(OnListed);
        Receive<EngineAway>(_ => { });
        Receive<EngineEvent>(OnEvent);
        Receive<Seen>(OnSeen);
        Receive<NetworkSeen>(OnNetworkSeen);
        Receive<CheckSuspects>(_ => OnSuspects());
        Receive<MeshView>(OnView);
        Receive<Repaired>(OnRepaired);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _reported = null);
        Receive<ListingWanted>(Context.Parent.Tell);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        _mesh.Mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop() => _reporter.Clear();

    private void OnListed(EngineListed listed)
    {
        _view ??= listed.View;
        _listed = listed.Began;
        // Report again after every listing, whatever happened to the last report.
        _reported = null;
        foreach (string old in _recent.Where(pair => pair.Value.At < listed.Began).Select(pair => pair.Key).ToArray())
        {
            _recent.Remove(old);
        }

        EngineContainer[] since = [.. _containers.Values.Where(container => _recent.ContainsKey(container.Id))];
        _containers.Clear();
        IEnumerable<EngineContainer> told = listed.Listing.Containers.Where(container => !_recent.ContainsKey(container.Id));
        foreach (EngineContainer container in told.Concat(since))
        {
            _containers[container.Id] = container;
        }

        _tried.Clear();
        _networks.Clear();
        foreach (EngineNetwork network in listed.Listing.Networks)
        {
            _networks[network.Id] = network;
        }

        Compare();
    }

    private void OnEvent(EngineEvent happened)
    {
        string id = happened.ContainerId;
        switch (happened.Kind)
        {
            case EngineEventKind.ContainerCreated:
                _recent[id] = (Now, Gone: false);
                LookUp(id);
                break;
            case EngineEventKind.ContainerDestroyed:
                _recent[id] = (Now, Gone: true);
                _containers.Remove(id);
                Compare();
                break;
            case EngineEventKind.ContainerRenamed:
                LookUp(id);
                break;
            case EngineEventKind.NetworkConnected or EngineEventKind.NetworkDisconnected when happened.Driver == EngineNames.Driver:
                Suspect(id);
                break;
            case EngineEventKind.ContainerDied:
                Suspect(id);
                break;
            case EngineEventKind.NetworkCreated:
                Await(
                    _engine.InspectNetworkAsync(happened.NetworkId, CancellationToken.None),
                    network => new NetworkSeen(network),
                    _ => new ListingWanted());
                break;
            case EngineEventKind.NetworkDestroyed:
                _networks.Remove(happened.NetworkId);
                Compare();
                break;
        }
    }

    private void LookUp(string id)
    {
        TimeSpan began = Now;
        Await(_engine.FindContainerAsync(id, CancellationToken.None), container => new Seen(id, container, began), _ => new ListingWanted());
    }

    private void OnSeen(Seen seen)
    {
        if (seen.Began < _listed)
        {
            // The listing is newer. This stale result could resurrect a removed container and pin its network until the next listing.
            return;
        }

        if (seen.Container is null)
        {
            _containers.Remove(seen.Id);
        }
        else if (!_recent.TryGetValue(seen.Id, out (TimeSpan At, bool Gone) recent) || !recent.Gone)
        {
            _containers[seen.Id] = seen.Container;
        }

        Compare();
    }

    private void OnNetworkSeen(NetworkSeen seen)
    {
        if (seen.Network is { } network)
        {
            _networks[network.Id] = network;
            Compare();
        }
    }

    /// <summary>Schedules a lookup, as its networks or state may have changed. Most such containers were merely started or removed.</summary>
    private void Suspect(string id)
    {
        _suspects.Add(id);
        if (!Timers.IsTimerActive(SuspectTimer))
        {
            Timers.StartSingleTimer(SuspectTimer, new CheckSuspects(), SuspectDelay);
        }
    }

    private void OnSuspects()
    {
        foreach (string id in _suspects.Where(_containers.ContainsKey))
        {
            LookUp(id);
        }

        _suspects.Clear();
    }

    private void OnView(MeshView view)
    {
        bool changed = _view is not { } last || HasRelevantChange(last, view);
        _view = view;
        if (changed)
        {
            Compare();
        }
    }

    /// <summary>Every container start in the mesh changes the view, but only networks and bindings affect references.</summary>
    private static bool HasRelevantChange(MeshView last, MeshView view) =>
        !ReferenceEquals(last.Bindings, view.Bindings)
        || last.Networks.Count != view.Networks.Count
        || view.Networks.KeysChangedSince(last.Networks, (former, now) => former.Closing == now.Closing && former.NameLoses == now.NameLoses).Count > 0;

    private void Compare()
    {
        if (_view is null || _listed is null)
        {
            return;
        }

        NetworkReferences references = new(_networks, _view);
        ImmutableSortedDictionary<NetworkId, NetworkUse> uses = references.Uses(_containers.Values);
        if (_reported is null || !uses.SequenceEqual(_reported))
        {
            _reported = uses;
            _mesh.Mesh.Tell(new ReportNetworkUses(uses));
        }

        foreach (EngineContainer container in _containers.Values.Where(IsIdle).ToArray())
        {
            ImmutableArray<(EngineReference, EngineNetwork)> broken = [.. references.Broken(container)];
            if (broken.IsEmpty)
            {
                _tried.Remove(container.Id);
            }
            else if (_tried.Add(container.Id))
            {
                Repair(container, broken);
            }
        }

        string[] over =
        [
            .. _problems.Keys.Where(id => !_containers.TryGetValue(id, out EngineContainer? container) || !references.Broken(container).Any()),
        ];
        if (over.Length > 0)
        {
            Array.ForEach(over, id => _problems.Remove(id));
            ReportProblems();
        }
    }

    /// <summary>Reconnecting a running or restarting container would give it a second endpoint.</summary>
    private bool IsIdle(EngineContainer container) =>
        !container.Running && !container.Restarting && !_repairing.Contains(container.Id);

    private void Repair(EngineContainer container, ImmutableArray<(EngineReference Reference, EngineNetwork Present)> broken)
    {
        _repairing.Add(container.Id);
        string names = string.Join(", ", broken.Select(one => one.Present.Name));
        Await(
            RepairAsync(container, broken),
            notice => new Repaired(container.Id, notice, Failure: null),
            failure => new Repaired(
                container.Id, Notice: null, DockerProblems.StaleReference.Raise(container.Name, (container: container.Name, networks: names, error: failure.Message))));
    }

    /// <summary>Inspects again before changing anything, because the references may be stale.</summary>
    private async Task<Problem?> RepairAsync(
        EngineContainer container, ImmutableArray<(EngineReference Reference, EngineNetwork Present)> broken)
    {
        EngineContainerDetails? details = await _engine.InspectContainerAsync(container.Id, CancellationToken.None);
        if (details is null or { Running: true })
        {
            return null;
        }

        bool isReconnected = false;
        foreach ((EngineReference reference, EngineNetwork present) in broken)
        {
            if (await _engine.InspectNetworkAsync(reference.NetworkId, CancellationToken.None) is null)
            {
                await _engine.ReconnectAsync(container.Id, reference.NetworkName, present.Id, CancellationToken.None);
                isReconnected = true;
            }
        }

        if (!isReconnected)
        {
            return null;
        }

        if (details.NeverRan || details.RestartPolicy is not ("always" or "unless-stopped") || details.StartError.Length == 0)
        {
            return DockerProblems.Reconnected.Raise(container.Name, (container: container.Name, started: ""));
        }

        await _engine.StartContainerAsync(container.Id, CancellationToken.None);
        return DockerProblems.Reconnected.Raise(container.Name, (container: container.Name, started: ", and has been, because its restart policy asks for it"));
    }

    private void OnRepaired(Repaired repaired)
    {
        _repairing.Remove(repaired.Id);
        if (!_containers.ContainsKey(repaired.Id))
        {
            return;
        }

        if (repaired.Notice is { } notice)
        {
            Context.Parent.Tell(new Notice(notice));
            LookUp(repaired.Id);
        }
        else if (repaired.Failure is { } failure)
        {
            _problems[repaired.Id] = failure;
            ReportProblems();
        }
    }

    private void ReportProblems() => _reporter.Report(_problems.Values);

    private sealed record Seen(string Id, EngineContainer? Container, TimeSpan Began);

    private sealed record NetworkSeen(EngineNetwork? Network);

    private sealed record Repaired(string Id, Problem? Notice, Problem? Failure);

    private sealed record CheckSuspects;
}
