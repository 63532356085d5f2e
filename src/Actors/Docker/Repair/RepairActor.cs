using MeshNet.Actors.Gossip;
using MeshNet.Actors.Health;
using MeshNet.Protocol;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Docker.Repair;

/// <summary>
/// The only actor that changes containers. The work queue's keys are their ids. A step inspects the container, which
/// waits for the end of a start. It then renews one of its <see cref="Reconnections"/>, gives it back its networks or,
/// once it has them all and its dependencies run, starts it by the rule of <see cref="FailedStarts"/>.
/// </summary>
internal sealed class RepairActor : WorkQueueActor, IBlocks
{
    /// <summary>An inspection usually fails only because a start is slow.</summary>
    private const int QuietFailures = 5;

    /// <summary>For containers that have no address to get back.</summary>
    private const int StartsAtOnceMax = 8;

    private readonly IEngine _engine;
    private readonly IContainerProcesses _processes;
    private readonly BackOff _backOff;
    private readonly DroppedNetworks _dropped;
    private readonly FailedStarts _starts;
    private readonly Reconnections _reconnections;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ProblemReporter _reporter = new(Context.System);
    private readonly SortedDictionary<string, Failure> _failures = new(StringComparer.Ordinal);

    /// <summary>The names of starting containers that are not in the table yet.</summary>
    private readonly SortedSet<string> _connecting = new(StringComparer.Ordinal);

    /// <summary>Those that wait for their turn to request an address, by a start or a new connection.</summary>
    private readonly Queue<EngineContainerDetails> _startable = [];
    private int _starting;

    /// <summary>The containers that have not run under this host's new id, and so have no former address.</summary>
    private SortedSet<string> _withoutAddress = [];

    /// <summary>So that the plugin can tell which container requests its former address.</summary>
    private bool _isStartingAlone;
    private MeshView? _view;
    private ContainerTable _containers = ContainerTable.Empty;
    private ImmutableSortedDictionary<string, RunHistory>? _histories;
    private SortedSet<string> _inMesh = [];

    /// <summary>Null until they are known. A start before that could fail for one of them.</summary>
    private StaleReference[]? _stale;

    /// <summary>Null while the engine is away.</summary>
    private EngineDescription? _description;

    public RepairActor(IEngine engine, IContainerProcesses processes, IDurableStore store, DockerOptions options)
        : base(new(options.Again, options.ContainersMax))
    {
        _engine = engine;
        _processes = processes;
        _backOff = options.Again;
        _dropped = new(store, ReadConfig);
        _starts = new(store);
        _reconnections = new(store);
        Receive<CutOffListed>(listed =>
        {
            _reconnections.Follow(listed);
            Continue(_reconnections.Due.Select(one => one.Id));
        });
        Receive<EngineListed>(OnListed);
        Receive<EngineAway>(_ =>
        {
            _description = null;
            _withoutAddress.Clear();
        });
        Receive<LocalContainers>(local => OnHistories(local.Histories));
        Receive<ContainerTable>(OnContainers);
        Receive<ContainerConnecting>(_ => _description is not { HasFaultsOf29: true }, _ => { });
        Receive<ContainerConnecting>(connecting =>
        {
            _connecting.Add(connecting.Name);
            OnContainers(_containers);
        });
        Receive<StaleReference[]>(OnStale);
        Receive<Inspected>(OnInspected);
        Receive<NotInspected>(OnNotInspected);
        Receive<Restored>(OnRestored);
        Receive<Started>(OnStarted);
        Receive<Reconnected>(OnReconnected);
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<ContainerConnecting>(Self);
        Context.SubscribeToContainers();
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _reporter.Clear();
    }

    protected override void StartSteps()
    {
        Queue.RemoveWaiting(id => _description is null || !(_containers.MayHave(id) || IsCutOff(id)));
        foreach (string id in _stale is null ? [] : Queue.StartDue(Now))
        {
            Await(
                InspectAsync(id, _dropped.Of(id)?.AtRisk, new(_engine, _inMesh)),
                inspected => inspected,
                failure => new NotInspected(id, failure));
        }
    }

    private void OnListed(EngineListed listed)
    {
        _description = listed.Listing.Engine;
        _dropped.Follow(listed.Listing, listed.Containers);
        _inMesh = new(listed.Listing.MeshContainers.Select(one => one.Id).Concat(_dropped.Ids), StringComparer.Ordinal);
        string[] stopped = _starts.Follow(listed.Listing, _inMesh);
        Save(_starts.Save);
        FollowRejoin(listed.View, stopped);
        OnContainers(listed.Containers);
        _connecting.Clear();
        IEnumerable<string> stale = _stale?.Select(one => one.ContainerId) ?? [];
        Continue([.. stopped, .. stale, .. _dropped.Unsettled, .. _failures.Keys]);
    }

    /// <summary>The view can be older than a listing or an inspection, so it only asks for another step.</summary>
    private void OnHistories(ImmutableSortedDictionary<string, RunHistory>? histories)
    {
        foreach (string id in histories?.KeysChangedSince(_histories, ReferenceEquals) ?? [])
        {
            RunHistory former = _histories?.GetValueOrDefault(id) ?? RunHistory.None;
            if (!histories!.TryGetValue(id, out RunHistory? history))
            {
                _dropped.KeepOnly(other => other != id || _containers.MayHave(id));
                Continue();
            }
            else if (history.Transitions != former.Transitions)
            {
                _starts.Doubt(id);
                _failures.Remove(id);
                _withoutAddress.Remove(id);
                Continue([.. _starts.Waiting, .. _dropped.Ids.Intersect([id])]);
            }
            else if (history.Edits != former.Edits && _dropped.Of(id) is not null)
            {
                Continue(id);
            }
        }

        _histories = histories ?? _histories;
    }

    private void OnContainers(ContainerTable containers)
    {
        _containers = containers;
        if (_connecting.Count > 0)
        {
            string[] starting = [.. containers.ById.Keys.Where(id => _connecting.Remove(containers.ById[id].Name))];
            Array.ForEach(starting, _dropped.BeginStart);
            Continue(starting);
        }
    }

    private void OnStale(StaleReference[] stale)
    {
        if (_stale?.SequenceEqual(stale) != true)
        {
            StaleReference[] changed = [.. stale.Except(_stale ?? []), .. _stale?.Except(stale) ?? []];
            _stale = stale;
            Continue(changed.Select(one => one.ContainerId));
        }
    }

    private void FollowRejoin(MeshView view, string[] stopped)
    {
        if (_view is null && view.HasNewId)
        {
            _withoutAddress = new(_starts.Waiting.Union(stopped), StringComparer.Ordinal);
        }

        if (view.HasRejoinedSince(_view))
        {
            Array.ForEach([.. _failures.Keys], Queue.Retry);
            _failures.Clear();
        }

        _view = view;
    }

    private async Task<Inspected> InspectAsync(string id, ConfiguredNetwork[]? atRisk, Dependencies dependencies)
    {
        EngineContainerDetails? container = await _engine.InspectContainerAsync(id, CancellationToken.None);
        return new(id, atRisk, container, container is not null && await dependencies.AllowRetryAsync(container));
    }

    private void OnNotInspected(NotInspected step)
    {
        if (step.Cause is EngineException { Fault: EngineFault.TimedOut } && _dropped.Of(step.Id)?.AtRisk is not null)
        {
            // The start is slow. A pause could miss its end, and the user's next command.
            Queue.Succeeded(step.Id);
            Queue.Add(step.Id);
        }
        else if (Queue.Failed(step.Id, Now) >= QuietFailures && _starts.Has(step.Id))
        {
            string name = _containers.ById.GetValueOrDefault(step.Id)?.Name ?? EndpointRecord.ShortId(step.Id);
            Fail(step.Id, DockerProblems.NotRevived.Raise(name, (name, step.Cause.Message)));
        }

        Continue();
    }

    private void OnInspected(Inspected step)
    {
        string id = step.Id;
        _dropped.EndStart(id, step.AtRisk);
        if (step.Container is null)
        {
            Array.ForEach([.. _reconnections.Due.Where(one => one.Id == id)], _reconnections.End);
        }

        if (step.Container is not { } container || _description is null)
        {
            EndStep(id);
            return;
        }

        // Docker sends no event when a stopped container is disconnected, or connected with other settings.
        StaleReference[] stale =
        [
            .. _stale!.Where(one => one.ContainerId == id && !container.Running && !container.Restarting)
                .IntersectBy(container.Endpoints.Select(one => one.NetworkId), one => one.FormerId),
        ];
        ValueArray<ConfiguredNetwork> dropped = _dropped.Of(id)?.Restorable ?? [];
        bool isToStart = _starts.Judge(container, () => ReadConfig(id) is { IsStoppedByUser: true })
            && step.AllowsRetry
            && _dropped.Of(id) is null or { Lost.IsEmpty: true };
        if (!IsCutOff(id) && (stale.Length > 0 || !dropped.IsEmpty))
        {
            Await(
                RestoreAsync(id, dropped, stale),
                isReconnected => new Restored(container, stale, isReconnected, Error: null),
                failure => new Restored(container, stale, IsReconnected: false, failure.Message));
            Continue();
        }
        else if (!isToStart && !IsCutOff(id))
        {
            EndStep(id);
        }
        else if (_failures.GetValueOrDefault(id) is { } failure && Now < failure.RetryAt)
        {
            // A failed start causes events, which ask for a step at once.
            Queue.Succeeded(id);
            Queue.AddAt(id, failure.RetryAt);
            Continue();
        }
        else
        {
            Save(_starts.Save);
            _startable.Enqueue(container);
            StartNext();
        }
    }

    /// <returns>Whether a stale reference was replaced.</returns>
    private async Task<bool> RestoreAsync(string id, ValueArray<ConfiguredNetwork> dropped, StaleReference[] stale)
    {
        foreach (ConfiguredNetwork network in dropped)
        {
            await _engine.ConnectAsync(id, network, CancellationToken.None);
            string container = EndpointRecord.ShortId(id);
            _log.Info("container {0} has network {1} again, which Docker had dropped", container, network.Name);
        }

        bool isReconnected = false;
        foreach (StaleReference reference in stale)
        {
            if (await _engine.InspectNetworkAsync(reference.FormerId, CancellationToken.None) is null)
            {
                await _engine.ReconnectAsync(id, reference.NetworkName, reference.PresentId, CancellationToken.None);
                isReconnected = true;
            }
        }

        return isReconnected;
    }

    private void OnRestored(Restored step)
    {
        (string id, string name) = (step.Container.Id, step.Container.Name);

        // The attempt counts as failed until the next inspection shows its effect.
        Queue.Failed(id, Now);
        _dropped.Compare(id);
        if (step.IsReconnected)
        {
            _log.Info("container {0} referred to an old copy of a recreated network, and was reconnected", name);
            Context.Parent.Tell(new LookupWanted(id));
        }
        else if (step is { Error: { } error, Stale: [_, ..] })
        {
            string networks = string.Join(", ", step.Stale.Select(one => one.NetworkName));
            Fail(id, DockerProblems.StaleReference.Raise(name, (name, networks, error)));
        }
        else if (step.Error is not null)
        {
            _log.Warning("container {0}: restoring its networks: {1}", name, step.Error);
        }

        Continue();
    }

    private void StartNext()
    {
        while (_startable.TryPeek(out EngineContainerDetails? next) && HasRoomFor(next.Id))
        {
            _startable.Dequeue();
            if (IsCutOff(next.Id))
            {
                Reconnect(next.Id);
                continue;
            }

            if (!_starts.IsDue(next.Id))
            {
                // A user may have started it while it waited for its turn, and stopped it again.
                EndStep(next.Id);
                continue;
            }

            _starting++;
            _isStartingAlone = !_withoutAddress.Contains(next.Id);
            Await(
                _engine.StartContainerAsync(next.Id, CancellationToken.None),
                () => new Started(next, Error: null),
                failure => new Started(next, failure.Message));
        }
    }

    private bool IsCutOff(string id) => _reconnections.Due.Any(one => one.Id == id);

    private void Reconnect(string id)
    {
        StoredContainer? stored = ReadConfig(id);
        Reconnection? connection = stored is null ? null : _reconnections.Begin(id, stored);
        if (connection is null || !Save(_reconnections.Save))
        {
            // If it is still cut off, every listing brings it up again.
            EndStep(id);
            Continue(IsCutOff(id) ? [] : [id]);
            return;
        }

        _starting++;
        _isStartingAlone = false;
        Await(
            ReconnectAsync(id, connection.Settings, isConnected: stored!.Has(connection.Settings.Name)),
            () => new Reconnected(connection, Error: null),
            failure => new Reconnected(connection, failure.Message));
    }

    private async Task ReconnectAsync(string id, ConfiguredNetwork network, bool isConnected)
    {
        if (isConnected)
        {
            await _engine.DisconnectAsync(network.Name, id, CancellationToken.None);
        }

        await _engine.ConnectAsync(id, network, CancellationToken.None);
    }

    private void OnReconnected(Reconnected step)
    {
        _starting--;
        (string id, string name, string network, _) = step.Connection.Container;
        if (step.Error is null)
        {
            _log.Info("container {0} was connected to network {1} again, after this host's rejoin", name, network);
            _reconnections.End(step.Connection.Container);
            EndStep(id);
            Continue(id);
        }
        else
        {
            _log.Warning("container {0}: connecting it to network {1} again: {2}", name, network, step.Error);
            Fail(id, DroppedNetworks.ToProblem(name, step.Connection.Settings));
            Queue.Failed(id, Now);
            Continue();
        }

        StartNext();
    }

    private bool HasRoomFor(string id) =>
        _starting == 0 || (_starting < StartsAtOnceMax && !_isStartingAlone && LacksFormerAddress(id));

    private bool LacksFormerAddress(string id) => _withoutAddress.Contains(id) || IsCutOff(id);

    private void OnStarted(Started step)
    {
        _starting--;
        EngineContainerDetails container = step.Container;
        (string id, string name) = (container.Id, container.Name);
        if (step.Error is null)
        {
            _log.Warning(
                "container {0} was started, after Docker's own attempt had failed ({1})", name, container.StartError);
            EndStep(id);
        }
        else
        {
            Fail(id, DockerProblems.NotRevived.Raise(name, (name, step.Error)));
            Queue.Failed(id, Now);
            Continue();
        }

        StartNext();
    }

    private void Fail(string id, Problem problem)
    {
        int count = 1 + (_failures.GetValueOrDefault(id)?.Count ?? 0);
        _failures[id] = new(problem, count, Now + _backOff.After(count));
    }

    private void EndStep(string id)
    {
        Queue.Succeeded(id);
        _failures.Remove(id);
        Continue();
    }

    /// <param name="wanted">The containers that need a step.</param>
    private void Continue(params IEnumerable<string> wanted)
    {
        Array.ForEach([.. wanted], Queue.Add);
        Array.ForEach([.. _failures.Keys.Where(id => !_containers.MayHave(id))], id => _failures.Remove(id));
        StartSteps();
        _reporter.Report(_dropped.Problems.Concat(_failures.Values.Select(failure => failure.Problem)));
        Save(_dropped.Save);
        Save(_reconnections.Save);
    }

    private StoredContainer? ReadConfig(string id)
    {
        try
        {
            return _description is null ? null : _processes.ReadConfig(_description.RootDirectory, id);
        }
        catch (IOException failure)
        {
            Notify("a container's configuration could not be read", failure);
            return null;
        }
    }

    /// <returns>Whether it succeeded.</returns>
    private static bool Save(Action save)
    {
        try
        {
            save();
            return true;
        }
        catch (StoreException failure)
        {
            Notify("the state of Docker's containers could not be saved", failure);
            return false;
        }
    }

    private static void Notify(string what, Exception failure) =>
        Context.Parent.Tell(new Notice(DockerProblems.CheckFailed.Raise("", (what, error: failure.Message))));

    private sealed record Failure(Problem Problem, int Count, TimeSpan RetryAt);

    private sealed record Inspected(
        string Id, ConfiguredNetwork[]? AtRisk, EngineContainerDetails? Container, bool AllowsRetry);

    private sealed record NotInspected(string Id, Exception Cause);

    private sealed record Restored(
        EngineContainerDetails Container, StaleReference[] Stale, bool IsReconnected, string? Error);

    private sealed record Reconnected(Reconnection Connection, string? Error);

    private sealed record Started(EngineContainerDetails Container, string? Error);
}

/// <summary>A stopped container's reference to a network that has been created again under another id (R14).</summary>
internal sealed record StaleReference(string ContainerId, string NetworkName, string FormerId, string PresentId);
