namespace MeshNet.Actors.Docker.References;

/// <summary>
/// Tells the mesh which networks this engine's containers refer to, running or not, so that no other host removes such a network (R13);
/// and puts right the references that a network's new copy in the engine has left behind (R14). While the engine is away the mesh keeps
/// what it was told last.
/// </summary>
internal sealed class ReferencesActor : TaskActor, IWithTimers
{
    private const string SuspectTimer = "suspects";

    /// <summary>A container that is removed as soon as it ends is gone by then, and need not be looked at.</summary>
    private static readonly TimeSpan SuspectDelay = TimeSpan.FromMilliseconds(200);

    private readonly IEngine _engine;
    private readonly MeshActors _mesh;
    private readonly SortedDictionary<string, EngineContainer> _containers = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, EngineNetwork> _networks = new(StringComparer.Ordinal);

    /// <summary>Containers that came or went, and when: a list that was begun before does not tell of it.</summary>
    private readonly SortedDictionary<string, (TimeSpan At, bool Gone)> _recent = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _suspects = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _mending = new(StringComparer.Ordinal);

    /// <summary>Tried since the last list, and not seen to be right since: the next list is the occasion to try again.</summary>
    private readonly SortedSet<string> _tried = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, string> _problems = new(StringComparer.Ordinal);
    private MeshView? _view;

    /// <summary>When the last list was begun; null before the first.</summary>
    private TimeSpan? _listed;
    private ImmutableSortedDictionary<NetworkId, NetworkUse>? _told;

    public ReferencesActor(IEngine engine, MeshActors mesh)
    {
        _engine = engine;
        _mesh = mesh;
        Receive<EngineListed>(OnListed);
        Receive<EngineAway>(_ => { });
        Receive<EngineEvent>(OnEvent);
        Receive<Seen>(OnSeen);
        Receive<NetworkSeen>(OnNetworkSeen);
        Receive<LookAtSuspects>(_ => OnSuspects());
        Receive<MeshView>(OnView);
        Receive<Repaired>(OnRepaired);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _told = null);
        Receive<ListingWanted>(Context.Parent.Tell);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        _mesh.Mesh.Tell(GetMeshView.Instance);
    }

    private void OnListed(EngineListed listed)
    {
        _view ??= listed.View;
        _listed = listed.Began;
        // Whatever became of the last report: this one is taken or refused by itself.
        _told = null;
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
            // The list is younger. A container that was removed before it would come back as a ghost, and keep its network until the next.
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

    /// <summary>Its networks or its state may have changed. Most that are suspected have just been started or removed, as is known.</summary>
    private void Suspect(string id)
    {
        _suspects.Add(id);
        if (!Timers.IsTimerActive(SuspectTimer))
        {
            Timers.StartSingleTimer(SuspectTimer, new LookAtSuspects(), SuspectDelay);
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
        bool changed = _view is not { } last || IsMoved(last, view);
        _view = view;
        if (changed)
        {
            Compare();
        }
    }

    /// <summary>Views come with every container that starts anywhere: only what a reference can lead to matters.</summary>
    private static bool IsMoved(MeshView last, MeshView view) =>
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
        if (_told is null || !uses.SequenceEqual(_told))
        {
            _told = uses;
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
            TellProblems();
        }
    }

    /// <summary>The engine would try to give a new endpoint to one that runs or restarts, beside the one that it is making.</summary>
    private bool IsIdle(EngineContainer container) =>
        !container.Running && !container.Restarting && !_mending.Contains(container.Id);

    private void Repair(EngineContainer container, ImmutableArray<(EngineReference Reference, EngineNetwork Present)> broken)
    {
        _mending.Add(container.Id);
        string names = string.Join(", ", broken.Select(one => one.Present.Name));
        Await(
            RepairAsync(container, broken),
            told => new Repaired(container.Id, told, ""),
            failure => new Repaired(
                container.Id,
                "",
                $"container {container.Name} refers to network {names} as it was before this host's engine got it anew, and cannot be "
                    + $"connected to the present one: {failure.Message}. Remove the container and create it again"));
    }

    /// <summary>The engine is asked again before anything is changed: the references were read some time ago.</summary>
    private async Task<string> RepairAsync(
        EngineContainer container, ImmutableArray<(EngineReference Reference, EngineNetwork Present)> broken)
    {
        EngineContainerDetails? details = await _engine.InspectContainerAsync(container.Id, CancellationToken.None);
        if (details is null or { Running: true })
        {
            return "";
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
            return "";
        }

        string told = $"container {container.Name} referred to a network as it was before this host's engine got it anew, and was put right: "
            + "it can be started";
        if (details.NeverRan || details.RestartPolicy is not ("always" or "unless-stopped") || details.StartError.Length == 0)
        {
            return told;
        }

        await _engine.StartContainerAsync(container.Id, CancellationToken.None);
        return $"{told}, and has been, because its restart policy asks for it";
    }

    private void OnRepaired(Repaired repaired)
    {
        _mending.Remove(repaired.Id);
        if (!_containers.ContainsKey(repaired.Id))
        {
            return;
        }

        if (repaired.Told.Length > 0)
        {
            Context.Parent.Tell(new Notice(repaired.Told));
            LookUp(repaired.Id);
        }
        else if (repaired.Problem.Length > 0)
        {
            _problems[repaired.Id] = repaired.Problem;
            TellProblems();
        }
    }

    private void TellProblems() => Context.Parent.Tell(new ReferenceProblems([.. _problems.Values]));

    private sealed record Seen(string Id, EngineContainer? Container, TimeSpan Began);

    private sealed record NetworkSeen(EngineNetwork? Network);

    private sealed record Repaired(string Id, string Told, string Problem);

    private sealed record LookAtSuspects;
}

/// <summary>To the parent: containers whose references could not be put right, as sentences.</summary>
internal sealed record ReferenceProblems(ImmutableArray<string> Sentences);
