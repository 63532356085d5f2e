using MeshNet.Actors.Health;
using MeshNet.Actors.Ingress;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Policy;
using MeshNet.Protocol.Services;
using Histories =
    System.Collections.Immutable.ImmutableSortedDictionary<string, MeshNet.Protocol.Containers.RunHistory>;

namespace MeshNet.Actors.Services;

/// <summary>
/// Tells the mesh which of this host's containers have crashed, and reports those that keep crashing. In the replica, a
/// crash and a stop look the same.
/// </summary>
public sealed class CrashesActor : CoalescingActor, IWithTimers
{
    /// <summary>A single crash is over before this.</summary>
    private static readonly TimeSpan s_loopDelay = TimeSpan.FromSeconds(14);

    /// <summary>A container with <c>--rm</c> is gone before this, and so is never announced.</summary>
    private static readonly TimeSpan s_reviewDelay = TimeSpan.FromSeconds(1);

    private readonly IActorRef _mesh;
    private readonly ProblemReporter _problems = new(Context.System);

    /// <summary>By container id and network. Docker removes the endpoints before it reports an exit.</summary>
    private readonly SortedDictionary<string, SortedDictionary<string, EndpointView>> _endpoints =
        new(StringComparer.Ordinal);

    /// <summary>The newest first.</summary>
    private List<CrashedContainer> _crashed = [];

    /// <summary>Those that the last daemon has listed, until this one reports them by its own count.</summary>
    private List<CrashLoop> _inherited = [];
    private Histories? _histories;
    private Histories? _reviewed;
    private MeshView? _view;

    public CrashesActor(IActorRef mesh)
    {
        _mesh = mesh;
        ReceiveNewest<MeshView>(OnView);
        ReceiveNewest<LocalContainers>(local =>
        {
            _histories = local.Histories ?? _histories;
            ReviewIf(_histories != _reviewed);
        });
        Receive<Review>(review => OnReview(review.Histories, _view!));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.SubscribeToContainers();
        _mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop() => _problems.Clear();

    private static bool IsListed(MeshView view, string title) => view.Networks.Values
        .SelectMany(network => network.Uses.GetValueOrDefault(view.Self)?.Services ?? [])
        .Any(service => NameComparer.AreOne(service.Title, title));

    private static bool IsOfMesh(EngineContainer row, MeshView view) =>
        row.Labels.ContainsKey(EngineNames.IngressLabel)
        || row.Labels.ContainsKey(EngineNames.NetworkLabel)
        || view.Networks.Values.Any(network => row.References.Any(one => one.NetworkName == network.Record.Name));

    private void OnView(MeshView view)
    {
        if (_view is null)
        {
            _crashed = [.. CrashedContainer.On(view, view.Self)];
            _inherited = [.. CrashLoop.On(view, view.Self)];
        }

        foreach (NetworkId id in view.Networks.ChangedSince(_view?.Networks))
        {
            NetworkView? network = view.Networks.GetValueOrDefault(id);
            IEnumerable<EndpointView> own = NetworkView.EndpointChanges(_view?.Networks.GetValueOrDefault(id), network)
                .Select(change => change.New).OfType<EndpointView>()
                .Where(one => one.Owner == view.Self && one.Name.Length > 0 && MeshService.IsServer(one.Record));
            foreach (EndpointView endpoint in own)
            {
                string container = endpoint.Record.ContainerId;
                _endpoints.TryAdd(container, new(StringComparer.Ordinal));
                _endpoints[container][network!.Record.Name] = endpoint;
            }
        }

        _view = view;
        ReviewIf(_crashed.Count > 0 || _histories != _reviewed);
    }

    private void ReviewIf(bool isDue)
    {
        if (isDue && _view is not null && _histories is not null && !Timers.IsTimerActive(nameof(Review)))
        {
            Timers.StartSingleTimer(nameof(Review), new Review(_histories), s_reviewDelay);
        }
    }

    private void OnReview(Histories due, MeshView view)
    {
        IEnumerable<(string Id, ContainerExit Exit)> exits =
            from id in due.KeysChangedSince(_reviewed, (one, other) => one.Exit == other.Exit)
            let exit = due.GetValueOrDefault(id)?.Exit
            where exit is not null
            orderby exit.At
            select (id, exit);
        foreach ((string id, ContainerExit exit) in exits)
        {
            OnExit(id, exit.ErrorCode, view);
        }

        _reviewed = due;
        ForgetEndpoints(view);
        UpdateCrashes(view);
        bool hasLoops = ReportLoops(view);
        bool isOutdated = Announce(view, CrashedContainer.Attribute, CrashedContainer.Describe(_crashed));
        ReviewIf(hasLoops || isOutdated || _histories != _reviewed || !_crashed.TrueForAll(IsSettled));
    }

    private void OnExit(string id, int code, MeshView view)
    {
        // A container that was lost before the last daemon's time stays as that daemon has listed it.
        if (code != 0 && !_endpoints.ContainsKey(id))
        {
            return;
        }

        _crashed.RemoveAll(one => one.Id == id);
        _crashed.InsertRange(
            0,
            from one in code == 0 ? [] : _endpoints.GetValueOrDefault(id, [])
            let services = MeshService.TitlesOf(one.Value.Record, alias => IsListed(view, alias))
            select new CrashedContainer(id, one.Value.Name, code, one.Key, [.. services])
            {
                Alias = WatchLabel.ServiceOf(one.Value),
            });
    }

    /// <summary>Forgets those of removed containers, and of stopped ones, which may get other networks.</summary>
    private void ForgetEndpoints(MeshView view)
    {
        foreach ((string id, SortedDictionary<string, EndpointView> known) in _endpoints.ToArray())
        {
            bool isOver = _histories!.GetValueOrDefault(id) is null or { RunsSince: null, Exit.ErrorCode: 0 };
            if (isOver && !view.Networks.Values.Any(one => known.Values.Any(own => one.Endpoints.ContainsKey(own.Id))))
            {
                _endpoints.Remove(id);
            }
        }
    }

    private void UpdateCrashes(MeshView view)
    {
        _crashed.RemoveAll(one => _histories!.GetValueOrDefault(one.Id)?.IsSteady(Now) != false);

        // Commands that somebody has tried must not crowd out the services.
        _crashed = [.. _crashed.OrderBy(one => one.Services.IsEmpty).Take(CrashedContainer.PerHostMax)];
        if (_crashed.Exists(MayBeOutlived))
        {
            HashSet<string> working = new(
                ServiceHealth.All(view).Where(one => one.Works).Select(one => one.Subject), NameComparer.Instance);
            _crashed = _crashed.ConvertAll(
                one => MayBeOutlived(one) && one.Services.All(working.Contains) ? one with { IsOutlived = true } : one);
        }
    }

    private bool MayBeOutlived(CrashedContainer crash) =>
        crash is { IsOutlived: false, Services.IsEmpty: false } && IsSettled(crash);

    /// <summary>Whether it has stayed down until the replica shows if its service's others have crashed too.</summary>
    private bool IsSettled(CrashedContainer crash) => _histories![crash.Id] is { RunsSince: null } history
        && (history.Exit is null || Now - history.Exit.At >= RunHistory.Steady);

    /// <returns>Whether another review is needed.</returns>
    private bool ReportLoops(MeshView view)
    {
        _inherited.RemoveAll(one => !one.Continues(_histories!.GetValueOrDefault(one.Id), Now));
        RunHistory[] restarting =
            [.. _histories!.Values.Where(one => one.IsRestarting(Now) && IsOfMesh(one.Row!, view))];
        RunHistory[] lasting = [.. restarting.Where(one => Now - one.RestartsSince >= s_loopDelay)];
        _inherited.RemoveAll(loop => lasting.Any(found => found.IsInLoop && found.Row!.Id == loop.Id));
        List<string> lines = [];
        List<Problem> problems = [];
        foreach (RunHistory loop in lasting.Union(_inherited.Select(one => _histories[one.Id])))
        {
            string name = loop.Row!.Name;
            string label = loop.Row.Labels.GetValueOrDefault(EngineNames.IngressLabel, "");
            ImmutableArray<IngressPort> ports = [.. IngressLabel.Read(label).Ports];
            lines.AddRange(ports.Select(port => CrashingContainer.Describe(name, port)));

            // A job that a restart policy repeats ends with code 0. The last daemon may have seen the last exit.
            int? error = loop.Exit?.ErrorCode
                ?? _crashed.Find(one => one.Id == loop.Row.Id)?.ExitCode
                ?? _inherited.Find(one => one.Id == loop.Row.Id)?.ExitCode;
            if (ports.IsEmpty && error is not 0 and int code)
            {
                problems.Add(ServiceProblems.Crashing.Raise(name, (name, $"{code}")));
            }
        }

        problems.AddRange(
            from port in lines.Count > 0 ? PortContainers.All(view) : []
            from one in port.Crashing
            where one.Host == view.Self
            select IngressProblems.Crashing.Raise($"{one.Name} {port.Ports}", ($"{port.Ports}", port.Count, one.Name)));
        _problems.Report(problems);
        string value = string.Join('\n', lines.Take(CrashingContainer.PerHostMax));
        CrashLoop[] loops =
            [.. _inherited.UnionBy(restarting.Where(one => one.IsInLoop).Select(CrashLoop.Of), one => one.Id)];
        bool isOutdated = Announce(view, CrashingContainer.Attribute, value);
        isOutdated |= Announce(view, CrashLoop.Attribute, CrashLoop.Describe(loops));
        return isOutdated || restarting.Length > 0 || loops.Length > 0;
    }

    /// <returns>Whether the view lacks the value. After a refusal it still does, so a review repeats this.</returns>
    private bool Announce(MeshView view, string attribute, string value)
    {
        bool isOutdated = view.AttributeOf(view.Self, attribute) != value;
        if (isOutdated)
        {
            _mesh.Tell(new DescribeAttribute(attribute, value), ActorRefs.NoSender);
        }

        return isOutdated;
    }

    /// <param name="Histories">As they were when the delay began.</param>
    private sealed record Review(Histories Histories);
}
