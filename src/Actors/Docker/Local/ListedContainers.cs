using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Docker.Local;

/// <summary>
/// Follows the running containers that have an egress list, or an allow rule with an address, by their processes.
/// Docker tells a plugin nothing about a container's other networks, and nothing at all about one without a mesh
/// network.
/// </summary>
/// <param name="labelsOf">A container's labels by its id; null while they are not known.</param>
internal sealed class ListedContainers(
    ISandboxReader sandboxes,
    IContainerProcesses processes,
    ContainerFiles files,
    Func<string, ImmutableSortedDictionary<string, string>?> labelsOf,
    ILoggingAdapter log)
{
    /// <summary>A start ends with Docker's event or, at a boot, after this many periodic passes.</summary>
    private const int PassesPerStart = 3;

    private const string HostNetwork = "host";
    private const string DefaultBridge = "bridge";

    private readonly SortedDictionary<string, Run> _byId = new(StringComparer.Ordinal);

    public bool IsAnySettling => _byId.Values.Any(run => run.IsSettling);

    public bool Has(string id) => _byId.ContainsKey(id);

    public bool IsSettling(string id) => _byId.GetValueOrDefault(id) is { IsSettling: true };

    /// <summary>Notes the start of a container with a list, unless the joins of mesh networks cover it.</summary>
    /// <param name="row">Null if Docker's API has not told of the container.</param>
    /// <returns>Whether its process must be found and held.</returns>
    public bool Begin(string id, EngineContainer? row, MeshView? view)
    {
        if (_byId.GetValueOrDefault(id) is { IsSettling: true } known && !HasEnded(known))
        {
            return false;
        }

        StoredContainer? config = files.Read(id);
        string[] networks =
        [
            .. config?.Networks.Select(one => one.Name) ?? row?.References.Select(one => one.NetworkName) ?? [],
        ];
        NetworkRecord[] ours =
        [
            .. from network in view?.Networks.Values ?? []
               where !network.IsIpamOnly && networks.Contains(network.Record.Name)
               select network.Record,
        ];
        bool hasList = HasLabel(id) || ours.Any(network => NetworkPolicy.EgressListOf(network) is not null);

        // Its labels are stored if one of its networks has a list.
        bool areNetworksUnknown = config is null && row is null;
        bool mayJoinList = areNetworksUnknown && !hasList && labelsOf(id) is not null;
        bool mayHaveOthers = config is null || ours.Length < networks.Length;
        bool hasOwnStack = areNetworksUnknown || networks is not ([] or [EngineNames.NoneMode] or [HostNetwork]);
        if (!hasOwnStack || !(hasList || mayJoinList) || !mayHaveOthers)
        {
            return false;
        }

        string name = row?.Name ?? config?.Name ?? EndpointRecord.ShortId(id);
        _byId[id] = new(name)
        {
            PassesLeft = PassesPerStart,
            JoinsMesh = ours.Length > 0 || mayJoinList,
            IsGuess = areNetworksUnknown,
        };
        return true;
    }

    /// <summary>Notes a container that runs already.</summary>
    /// <returns>Whether its process must be found.</returns>
    public bool Adopt(EngineContainer row) =>
        row.NetworkMode != EngineNames.NoneMode && !SharesStack(row) && HasLabel(row.Id)
        && _byId.TryAdd(row.Id, new(row.Name));

    public void OnFound(string id, int process) => _byId.GetValueOrDefault(id)?.ProcessId = process;

    /// <summary>The next pass still reads the container's links.</summary>
    public void OnStarted(string id)
    {
        Forget((known, run) => known == id && HasEnded(run));
        _byId.GetValueOrDefault(id)?.HasStarted = true;
    }

    /// <param name="attached">The containers on mesh networks.</param>
    /// <param name="isDue">Whether a container's links may have changed, by its id.</param>
    /// <returns>Whether anything has changed.</returns>
    public bool Refresh(LocalContainers attached, ContainerTable table, Pass pass, Func<string, bool> isDue)
    {
        foreach (LocalContainer container in attached.All.Where(IsFollowed))
        {
            _byId.TryAdd(container.Id, new(container.Name) { ProcessId = container.ProcessId });
        }

        HashSet<string> onMesh = [.. attached.All.Where(one => !one.HasExited).Select(one => one.Id)];
        bool hasChanged = false;
        foreach ((string id, Run run) in _byId)
        {
            Run before = run with { };
            if (run.IsSettling || !onMesh.Contains(id))
            {
                run.Links = run.IsSettling || run.Links is null || isDue(id) ? Read(run) : run.Links;
            }
            else
            {
                run.Links = null;
            }

            run.Follow(table.ById.GetValueOrDefault(id), pass);
            run.IsForeign |= files.IsEngineConnected && files.IsUnread(id) && !table.MayHave(id) && !run.IsSettling;
            hasChanged |= run != before;
        }

        return Forget((id, run) => IsOver(id, run) || (run.IsGuess && SharesStackNow(id))) || hasChanged;

        bool SharesStackNow(string id) => table.ById.GetValueOrDefault(id) is { } row && SharesStack(row);

        // A running container whose process was not found stays, so that a problem names it.
        bool IsOver(string id, Run run) => run.ProcessId == 0
            ? table.ById.GetValueOrDefault(id) is not { Running: true }
            : (pass == Pass.Periodic || !onMesh.Contains(id)) && HasEnded(run);
    }

    public LocalContainers AddTo(LocalContainers attached) => attached with
    {
        All = [.. attached.All.Select(WithStart)],
        Unattached =
        [
            .. from one in _byId.ExceptBy(attached.All.Select(container => container.Id), one => one.Key)
               where one.Value.ProcessId is not null
               select Describe(one.Key, one.Value),
        ],
    };

    /// <summary>Where DNS serves a container without a mesh network; null if it is about to join one.</summary>
    public EndpointSandbox? FindSandbox(LocalContainer unattached) =>
        _byId.GetValueOrDefault(unattached.Id) is { ProcessId: > 0 } run
        && unattached.MayHaveList
        && !(run.IsSettling && run.JoinsMesh)
            ? new(unattached.Endpoints[0], Network: default, run.Path, EngineResolver: true) { IsPending = true }
            : null;

    private static bool SharesStack(EngineContainer row) =>
        row.NetworkMode == HostNetwork || row.NetworkMode.StartsWith("container:", StringComparison.Ordinal);

    private LocalContainer WithStart(LocalContainer container)
    {
        if (_byId.GetValueOrDefault(container.Id) is not { IsSettling: true } run)
        {
            return container;
        }

        // Before Docker 28, the namespace that the join has named appears later than the process's.
        SandboxLinks? links = container.Links is { Path.Length: > 0 } ? container.Links : run.Links ?? container.Links;
        return container with { IsSettling = true, Links = links };
    }

    private LocalContainer Describe(string id, Run run)
    {
        AccessLabels? labels = labelsOf(id) is { } known ? AccessLabels.Of(known) with { IsWatched = false } : null;
        labels ??= run.IsForeign ? new(Egress: null, IsWatched: false, Project: "") : null;

        // A starting container may be about to join a network with a list.
        bool isUnknown = (run.IsSettling && run.JoinsMesh) || (labels is null && files.HasList(id));
        bool mayGuardPorts = labels is null ? files.HasPolicy(id) : labels.Outside is not null;
        return new(id, run.Name, [LocalContainers.StandInOf(id)], [])
        {
            Labels = isUnknown ? null : labels,
            IsUnidentified = isUnknown,
            AwaitsOutsideRules = mayGuardPorts,
            IsSettling = run.IsSettling,
            LacksResolver = run.IsOnlyOnDefaultBridge,
            ProcessId = run.ProcessId,
            Links = run.Links,
        };
    }

    private static bool IsFollowed(LocalContainer one) => one.ProcessId > 0 && (one.MayHaveList || one.MayGuardPorts);

    private bool HasLabel(string id) => labelsOf(id) is { } labels
        ? labels.ContainsKey(EgressList.Label) || AccessLabels.OutsideOf(labels) is not null
        : files.HasList(id) || files.HasPolicy(id);

    private bool HasEnded(Run run) => run.ProcessId is { } known && (known == 0 || !processes.IsRunning(known));

    /// <returns>Whether there was one.</returns>
    private bool Forget(Func<string, Run, bool> isOver)
    {
        string[] over = [.. _byId.Where(one => isOver(one.Key, one.Value)).Select(one => one.Key)];
        Array.ForEach(over, id => _byId.Remove(id));
        return over.Length > 0;
    }

    private SandboxLinks? Read(Run run)
    {
        try
        {
            return run.ProcessId > 0 ? sandboxes.FindLinks(run.Path, []) : null;
        }
        catch (IOException refusal)
        {
            // Docker may be changing the links. If this lasts, the egress actor reports it.
            log.Debug("container {0}: its links cannot be read: {1}", run.Name, refusal.Message);
            return run.Links;
        }
    }

    private sealed record Run(string Name)
    {
        public string Name { get; private set; } = Name;

        /// <summary>Null until the search has ended; 0 if that found none.</summary>
        public int? ProcessId { get; set; }

        public string Path => $"/proc/{ProcessId}/ns/net";

        public SandboxLinks? Links { get; set; }

        /// <summary>One of the networks with which it starts is the mesh's.</summary>
        public bool JoinsMesh { get; init; }

        /// <summary>Nothing told its networks when it started, so it may lack a network stack of its own.</summary>
        public bool IsGuess { get; init; }

        /// <summary>It was closed for lack of a file, and has turned out to belong to another engine.</summary>
        public bool IsForeign { get; set; }

        public bool IsOnlyOnDefaultBridge { get; private set; }

        public bool HasStarted { get; set; }

        public int PassesLeft { get; set; }

        public bool IsSettling => PassesLeft > 0;

        public void Follow(EngineContainer? row, Pass pass)
        {
            Name = row?.Name ?? Name;
            IsOnlyOnDefaultBridge = row?.References is [{ NetworkName: DefaultBridge }];
            if (HasStarted)
            {
                PassesLeft = 0;
            }
            else if (IsSettling && pass == Pass.Periodic)
            {
                PassesLeft--;
            }
        }
    }
}
