using MeshNet.Actors.Dns;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.MeshNode;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Egress;

namespace MeshNet.Actors.Docker.Local;

/// <summary>
/// Publishes <see cref="LocalContainers"/>: each container's labels, process, namespace and links, from whichever of
/// the join, Docker's API, the store and the kernel knows them first (docs/internals/design/docker.md).
/// </summary>
public sealed class LocalContainersActor : TaskActor, IWithTimers, IBlocks
{
    /// <summary>A container can change its own interfaces, so every fifth pass reads all that have rules.</summary>
    private const uint IntervalsPerReading = 5;

    /// <summary>Not every change within a container causes an event on the host.</summary>
    private static readonly TimeSpan s_recheckDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    private readonly ISandboxReader _sandboxes;
    private readonly IContainerProcesses _processes;
    private readonly IActorRef _mesh;
    private readonly BootLabels _stored;
    private readonly SavedSandboxes _saved;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ContainerFiles _files;
    private readonly ListedContainers _withLists;
    private readonly TrackedEndpoints _endpoints = new();

    /// <summary>The endpoints of each container whose process is being searched for, by container id.</summary>
    private readonly Dictionary<string, ImmutableArray<EndpointId>> _searches = [];

    /// <summary>The ids of the containers whose links have just changed, and may do so again.</summary>
    private readonly SortedSet<string> _changing = new(StringComparer.Ordinal);

    /// <summary>The joins that wait for the next pass. In a boot, one for each would take too long.</summary>
    private readonly List<IActorRef> _joiners = [];
    private ContainerTable _listed = ContainerTable.Empty;
    private RunningContainers _running = RunningContainers.None;
    private LocalContainers _current = LocalContainers.None;
    private LocalContainers? _published;
    private IDisposable? _watch;

    /// <summary>Something has changed since <see cref="_current"/> was derived.</summary>
    private bool _hasChanged = true;
    private bool _isUnpublished;

    /// <summary>False from a listing that found no unknown link until the kernel's next event.</summary>
    private bool _mayHaveUnknownLink = true;
    private string? _saveError;
    private uint _intervals;

    public LocalContainersActor(
        ISandboxReader reader, ISandboxMemory saved, IContainerProcesses processes, IDurableStore store, IActorRef mesh)
    {
        _sandboxes = reader;
        _saved = new(saved, new(Context.System), _log);
        _processes = processes;
        _mesh = mesh;
        _stored = new(store);
        _files = new(reader, processes, _log);
        _withLists = new(reader, processes, _files, LabelsOf, _log);
        Receive<RuntimeStarting>(starting => OnRuntimeStarting(starting.Id));
        Receive<FoundListed>(OnFoundListed);
        Receive<MeshView>(OnView);
        Receive<ContainerJoining>(OnJoining);
        Receive<ContainerTable>(OnListed);
        Receive<RunningContainers>(running =>
        {
            _running = running;
            _files.IsEngineConnected = !running.IsStale;
            _saved.Follow(running);
        });
        Receive<EngineEvent>(OnEngineEvent);
        Receive<KernelChanged>(_ => OnLinkChanged());
        Receive<Found>(OnFound);
        Receive<LocalContainersWanted>(_ =>
        {
            _published = null;
            PublishSoon();
        });
        Receive<Pass>(Refresh);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>New links are held meanwhile, so every starting container waits for its link to be found.</summary>
    private bool IsUrgent => _current.All.Any(one => one.IsStarting && one.NeedsRules);

    public static FeatureActor Feature(ISandboxReader reader, ISandboxMemory saved, IContainerProcesses processes)
    {
        FeatureActor feature = FeatureActor.Of(
            "containers",
            (setup, parts) => new LocalContainersActor(reader, saved, processes, setup.Adapters.Store, parts.Mesh));
        return feature with { IsJoinHook = true };
    }

    protected override void PreStart()
    {
        IActorRef self = Self;
        _saved.Read();
        _watch = _sandboxes.WatchLinks(() => self.Tell(new KernelChanged(), ActorRefs.NoSender));
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.System.EventStream.Subscribe<ContainerTable>(Self);
        Context.System.EventStream.Subscribe<RunningContainers>(Self);
        Context.System.EventStream.Subscribe<EngineEvent>(Self);
        Context.System.EventStream.Subscribe<RuntimeStarting>(Self);
        Context.System.EventStream.Subscribe<LocalContainersWanted>(Self);
        Timers.StartPeriodicTimer(nameof(Pass.Periodic), Pass.Periodic, s_interval);
        _mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _watch?.Dispose();
        _saved.ClearProblem();
    }

    private void OnView(MeshView view)
    {
        if (_endpoints.Follow(view) || _hasChanged)
        {
            PublishSoon();
        }
    }

    private void OnJoining(ContainerJoining joining)
    {
        _endpoints.Follow(joining.View);
        if (joining.Leaving is { } id && _endpoints.Find(id) is { } leaving)
        {
            leaving.IsLeaving = true;
        }

        if (joining is { Labels: null, Sandbox: not null })
        {
            _files.ReadAll(isKnown: container => LabelsOf(container) is not null);
        }

        foreach (TrackedEndpoint endpoint in joining.Endpoints.Select(_endpoints.Find).OfType<TrackedEndpoint>())
        {
            if (joining.Sandbox is { } sandbox)
            {
                // A namespace has one DNS server, which is known by its path.
                sandbox = sandbox with { Path = FindServedPath(endpoint.ContainerId) ?? sandbox.Path };
                bool hasOwnGateway = joining.UsesOwnGateway && !endpoint.Network.HasNatGateway;
                _saved.Put(endpoint, sandbox with { HasOwnGateway = hasOwnGateway && sandbox.EngineResolver });
                OnStarted(endpoint.ContainerId);
                endpoint.JoinedPath = sandbox.Path;
                endpoint.NeedsProcess = hasOwnGateway;
                endpoint.ProcessId = null;
                endpoint.HasExited = false;
                endpoint.IsLeaving = false;
            }

            endpoint.Links = null;
            endpoint.IsStarting = !endpoint.Network.Internal;
            if (joining.Labels is { } labels)
            {
                SetLabels(endpoint, labels);
            }
            else if (!endpoint.IsClosed && AwaitsPolicy(endpoint))
            {
                endpoint.IsClosed = true;
                _mesh.Tell(new RestrictEndpoint(endpoint.Id, Allow: []), ActorRefs.NoSender);
            }
        }

        _saved.Follow(_running);
        _joiners.Add(Sender);
        PublishSoon();
    }

    private string? FindServedPath(string id) => _current.Unattached.Where(one => one.Id == id)
        .Select(_withLists.FindSandbox)
        .FirstOrDefault()?.SandboxPath;

    private bool AwaitsList(TrackedEndpoint endpoint) => endpoint.IsAnonymous
        ? _stored.HasLists || _files.HasList("")
        : IsUntold(endpoint) && _files.HasList(endpoint.ContainerId);

    private bool AwaitsPolicy(TrackedEndpoint endpoint) => endpoint.IsAnonymous
        ? _stored.HasPolicies || _files.HasPolicy("")
        : IsUntold(endpoint) && _files.HasPolicy(endpoint.ContainerId);

    private void FindAwaitedOutsideRules()
    {
        Lazy<bool> mayAnyHave = new(() => _stored.HasOutsideRules || _files.HasPolicy(""));
        foreach (TrackedEndpoint endpoint in _endpoints.All)
        {
            endpoint.AwaitsOutsideRules = endpoint.IsAnonymous ? mayAnyHave.Value : AwaitsPolicy(endpoint);
        }
    }

    private bool IsUntold(TrackedEndpoint endpoint) =>
        endpoint is { Labels: null, ContainerId.Length: > 0 } && LabelsOf(endpoint.ContainerId) is null;

    private void OnListed(ContainerTable listed)
    {
        IReadOnlyList<string> changed = listed.ById.KeysChangedSince(_listed.ById, ReferenceEquals);
        _listed = listed;
        foreach (EngineContainer container in changed.Select(listed.ById.GetValueOrDefault).OfType<EngineContainer>())
        {
            _stored.Add(container.Id, container.Labels);
        }

        HashSet<string> attached = [.. _endpoints.All.Select(one => one.ContainerId)];
        _stored.KeepOnly(id => listed.MayHave(id) || attached.Contains(id));
        _files.KeepOnly(id => LabelsOf(id) is null && (listed.MayHave(id) || MayBeRunning(id)));
        Array.ForEach([.. listed.ById.Values.Where(one => one.Running && !attached.Contains(one.Id))], Adopt);
        _hasChanged |= !_current.Unattached.IsEmpty;
        Coalesce(Pass.Change);
    }

    private bool MayBeRunning(string id) =>
        _withLists.Has(id) || _endpoints.All.Any(one => one.IsAnonymous || one.ContainerId == id);

    /// <summary>
    /// When a container leaves a network, or joins another driver's, Docker may change its gateway link.
    /// </summary>
    private void OnEngineEvent(EngineEvent happened)
    {
        if (happened.Kind == EngineEventKind.ContainerStarted)
        {
            OnStarted(happened.ContainerId);
            OnListedStarted(happened.ContainerId);
        }
        else if (happened.Kind is EngineEventKind.NetworkConnected or EngineEventKind.NetworkDisconnected
            && _current.All.Concat(_current.Unattached).Any(one => one.Id == happened.ContainerId && one.NeedsRules))
        {
            bool isJoin = happened is { Kind: EngineEventKind.NetworkConnected, Driver: EngineNames.Driver };
            _changing.Add(happened.ContainerId);
            Coalesce(isJoin ? Pass.Change : Pass.Resync);
        }
    }

    /// <summary>Docker adds the container's interfaces only after the hold, so it closes them in advance.</summary>
    private void OnRuntimeStarting(string id)
    {
        if (_withLists.Begin(id, _listed.ById.GetValueOrDefault(id), _endpoints.View))
        {
            Await(
                _processes.HoldAsync(id, CancellationToken.None),
                process => new FoundListed(id, process),
                failure => new FoundListed(id, new(0, failure.Message)));
            PublishSoon();
        }
    }

    private void OnListedStarted(string id)
    {
        _withLists.OnStarted(id);
        if (_listed.ById.GetValueOrDefault(id) is { } row)
        {
            Adopt(row);
        }

        if (_withLists.Has(id))
        {
            Coalesce(Pass.Change);
        }
    }

    private void Adopt(EngineContainer row)
    {
        if (!_endpoints.All.Any(one => one.ContainerId == row.Id) && _withLists.Adopt(row))
        {
            Await(
                _processes.FindAsync(row.Id, CancellationToken.None),
                process => new FoundListed(row.Id, new(process)),
                failure => new FoundListed(row.Id, new(0, failure.Message)));
        }
    }

    private void OnFoundListed(FoundListed found)
    {
        if (found.Process.Error.Length > 0)
        {
            _log.Warning("container {0}: its egress list may apply late: {1}", found.Id, found.Process.Error);
        }

        _withLists.OnFound(found.Id, found.Process.Id);
        _hasChanged = true;
        Refresh(Pass.Change);
        Context.System.EventStream.Publish(new ProcessHeld(found.Process, LocalContainers.StandInOf(found.Id)));
    }

    /// <summary>A container that is attached by label may keep its endpoint through a restart.</summary>
    private void OnStarted(string id)
    {
        foreach (TrackedEndpoint endpoint in _endpoints.All.Where(one => one.ContainerId == id && HasLostProcess(one)))
        {
            endpoint.ProcessId = null;
            PublishSoon();
        }
    }

    private bool HasLostProcess(TrackedEndpoint endpoint) =>
        endpoint.ProcessId is { } known && (known == 0 || !_processes.IsRunning(known));

    private void OnLinkChanged()
    {
        _mayHaveUnknownLink = true;
        if (IsUrgent || _withLists.IsAnySettling)
        {
            Coalesce(Pass.Change);
        }

        RecheckSoon();
    }

    private void OnFound(Found found)
    {
        _searches.Remove(found.ContainerId, out ImmutableArray<EndpointId> waiting);
        if (found.Error is { } error)
        {
            _log.Warning("container {0}: its process cannot be found: {1}", found.ContainerId, error);
        }

        // A search may outlast a restart of this actor.
        IEnumerable<TrackedEndpoint> endpoints =
            waiting.IsDefault ? [] : waiting.Select(_endpoints.Find).OfType<TrackedEndpoint>();
        foreach (TrackedEndpoint endpoint in endpoints.Where(one => one.ContainerId == found.ContainerId))
        {
            endpoint.ProcessId = found.ProcessId;
        }

        PublishSoon();
    }

    private void PublishSoon()
    {
        _hasChanged = true;
        Coalesce(Pass.Change);
    }

    private void RecheckSoon()
    {
        if (!Timers.IsTimerActive(nameof(Pass.Resync)))
        {
            Timers.StartSingleTimer(nameof(Pass.Resync), Pass.Resync, s_recheckDelay);
        }
    }

    private void Refresh(Pass pass)
    {
        if (_endpoints.View is null)
        {
            return;
        }

        FindLabels();
        bool isUrgent = IsUrgent;
        string[] changing = pass == Pass.Change ? [] : [.. _changing];
        _changing.ExceptWith(changing);
        foreach (LocalContainer container in _current.All)
        {
            bool isDue = _withLists.IsSettling(container.Id);
            isDue |= pass == Pass.Change
                ? (container.IsStarting && isUrgent) || (container.NeedsRules && container.Links is null)
                : container.IsStarting || container.Links is null
                    || (container.NeedsRules && changing.Contains(container.Id))
                    || container.Links is { GatewayLink: not null, GatewayAddresses: [] };
            foreach (TrackedEndpoint endpoint in container.Endpoints.Select(_endpoints.Find).OfType<TrackedEndpoint>())
            {
                FindProcess(endpoint, container, pass);
                if (isDue || (endpoint.IsClosed && (endpoint.Links is null || pass != Pass.Change)))
                {
                    ReadSandbox(endpoint, container);
                }

                ApplyStoredPolicy(endpoint);
            }
        }

        ReadRestricted(pass);
        FindLabels();
        bool readsAll = pass == Pass.Periodic && _intervals % IntervalsPerReading == 0;
        if (_withLists.Refresh(_current, _listed, pass, id => readsAll || changing.Contains(id)))
        {
            _hasChanged = true;
            FindLabels();
        }

        SaveLabels();
        if (_isUnpublished)
        {
            Publish();
        }

        _joiners.ForEach(joiner => joiner.Tell(Acknowledged.Instance));
        _joiners.Clear();
    }

    /// <summary>Most changes of an endpoint, such as its health, leave its container as it is.</summary>
    private void Publish()
    {
        _isUnpublished = false;
        _saved.KeepOnly(_endpoints);
        _endpoints.TakeEgressChanges(_current).ForEach(change => _mesh.Tell(change, ActorRefs.NoSender));
        IEnumerable<KeyValuePair<EndpointId, EndpointSandbox>> standIns = _current.Unattached
            .Select(_withLists.FindSandbox)
            .OfType<EndpointSandbox>()
            .Select(one => KeyValuePair.Create(one.Endpoint, one));
        LocalContainers next = _current with { Sandboxes = _saved.All.SetItems(standIns) };
        bool isSame = _published?.Sandboxes == next.Sandboxes
            && _published.All.SequenceEqual(next.All)
            && _published.Unattached.SequenceEqual(next.Unattached);
        if (!isSame)
        {
            _published = next;
            Context.System.EventStream.Publish(next);
        }

        RecheckSoon();
    }

    /// <summary>Reads the containers that have rules, in their turn or if one of them may have a new link.</summary>
    private void ReadRestricted(Pass pass)
    {
        _intervals += pass == Pass.Periodic ? 1u : 0;
        bool isDue = pass == Pass.Periodic && _intervals % IntervalsPerReading == 0;

        // An unknown link is most likely a starting container's, and in a boot there is always one.
        bool waits = pass == Pass.Change || (pass == Pass.Resync && _current.All.Any(one => one.IsStarting));
        if (waits || !_current.All.Any(one => one.NeedsRules) || !(isDue || HasUnknownLink()))
        {
            return;
        }

        foreach (LocalContainer container in _current.All.Where(one => one.NeedsRules))
        {
            foreach (TrackedEndpoint endpoint in container.Endpoints.Select(_endpoints.Find).OfType<TrackedEndpoint>())
            {
                ReadSandbox(endpoint, container);
            }
        }
    }

    private bool HasUnknownLink()
    {
        IEnumerable<int> known = _endpoints.All.SelectMany(one => one.Links?.Links ?? []).Select(link => link.Index);
        try
        {
            _mayHaveUnknownLink = (_mayHaveUnknownLink || _watch is null) && _sandboxes.ListLinks().Except(known).Any();
            return _mayHaveUnknownLink;
        }
        catch (IOException refusal)
        {
            _log.Debug("the host's links cannot be listed: {0}", refusal.Message);
            return true;
        }
    }

    private void ApplyStoredPolicy(TrackedEndpoint endpoint)
    {
        if (endpoint is { IsClosed: true, ContainerId.Length: > 0 } && !AwaitsPolicy(endpoint))
        {
            endpoint.IsClosed = false;
            ImmutableArray<AllowRule>? policy = LabelsOf(endpoint.ContainerId) is { } labels
                ? EffectiveLabels.PolicyOf(labels, endpoint.Network)
                : null;
            _mesh.Tell(new RestrictEndpoint(endpoint.Id, policy), ActorRefs.NoSender);
        }
    }

    private void FindLabels()
    {
        foreach (TrackedEndpoint endpoint in _endpoints.All.Where(one => one.Labels is null))
        {
            if (LabelsOf(endpoint.ContainerId) is { } labels)
            {
                SetLabels(endpoint, labels);
            }
        }

        if (_hasChanged)
        {
            FindAwaitedOutsideRules();
            _current = _withLists.AddTo(_endpoints.ToContainers(AwaitsList));
            _hasChanged = false;
            _isUnpublished = true;
        }
    }

    private ImmutableSortedDictionary<string, string>? LabelsOf(string id) =>
        _listed.ById.GetValueOrDefault(id)?.Labels ?? _stored.Of(id);

    private void SetLabels(TrackedEndpoint endpoint, ImmutableSortedDictionary<string, string> labels)
    {
        endpoint.ReadLabels(labels);
        _stored.Add(endpoint.ContainerId, labels, hasNetworkList: endpoint.List is not null);
        _hasChanged = true;
    }

    /// <summary>A search polls, so it begins during a start only if the first packets depend on it.</summary>
    private void FindProcess(TrackedEndpoint endpoint, LocalContainer container, Pass pass)
    {
        string id = endpoint.ContainerId;
        bool isDue = endpoint.ProcessId is null
            ? !endpoint.IsJoining || pass != Pass.Change || endpoint.Network.Mtu > 0 || endpoint.NeedsProcess
            : pass == Pass.Periodic && HasLostProcess(endpoint);
        if (_searches.ContainsKey(id))
        {
            _searches[id] = container.Endpoints;
        }
        else if (isDue && !endpoint.HasExited && id.Length > 0)
        {
            _searches.Add(id, container.Endpoints);
            Await(
                _processes.FindAsync(id, CancellationToken.None),
                process => new Found(id, process, null),
                failure => new Found(id, 0, failure.Message));
        }
    }

    private void ReadSandbox(TrackedEndpoint endpoint, LocalContainer container)
    {
        string? path = endpoint.SandboxPath ?? _saved.All.GetValueOrDefault(endpoint.Id)?.SandboxPath;
        if (path is null || endpoint is { HasExited: true, IsStarting: false })
        {
            return;
        }

        (SandboxLinks?, bool, string) before = (endpoint.Links, endpoint.IsStarting, endpoint.ContainerId);
        try
        {
            SandboxLinks? found = _sandboxes.FindLinks(
                path, container.Endpoints.RemoveAll(id => _endpoints.Find(id) is { IsLeaving: true }));

            // The same object is quicker to compare.
            endpoint.Links = found == endpoint.Links ? endpoint.Links : found;
            if (endpoint is { IsAnonymous: true, Links: not null })
            {
                endpoint.ContainerId = _sandboxes.FindContainerId(path) ?? "";
            }
        }
        catch (IOException refusal)
        {
            // Docker may be changing the links. If this lasts, the features that need them report it.
            _log.Debug("container {0}: its links cannot be read: {1}", endpoint.Name, refusal.Message);
        }

        // A list needs only the link, which comes first. Watching and allow rules need its address.
        bool lacksAddress = endpoint.Links is { GatewayLink: not null, GatewayAddresses: [] }
            && (endpoint.Labels is { IsWatched: true } or { Outside: not null } || endpoint.AwaitsOutsideRules);
        endpoint.IsStarting &= endpoint.Links is { } links ? !links.HasGateway || lacksAddress : !endpoint.HasExited;
        if (before != (endpoint.Links, endpoint.IsStarting, endpoint.ContainerId))
        {
            _hasChanged = true;
            _changing.Add(endpoint.ContainerId);
        }

        if (endpoint.IsStarting || endpoint.IsClosed)
        {
            RecheckSoon();
        }
    }

    private void SaveLabels()
    {
        try
        {
            _stored.Save();
            _saveError = null;
        }
        catch (StoreException failure)
        {
            // After a boot, Docker's own files keep such containers closed until its API answers.
            if (_saveError != failure.Message)
            {
                _log.Warning("containers' labels cannot be stored for the next boot: {0}", failure.Message);
            }

            _saveError = failure.Message;
        }
    }

    private sealed record FoundListed(string Id, StartingProcess Process);

    private sealed record Found(string ContainerId, int ProcessId, string? Error);
}
