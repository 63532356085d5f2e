using MeshNet.Actors.Docker.Describe;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Services;

namespace MeshNet.Actors.Services;

/// <summary>
/// Tells the mesh which of this host's containers have crashed. In the replica, a crash and a stop look the same.
/// </summary>
public sealed class CrashesActor : CoalescingActor, IWithTimers
{
    /// <summary>A container that exits this soon after a stop signal from Docker was stopped on purpose.</summary>
    private static readonly TimeSpan s_stoppingMax = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Docker ends its own back-off once a container has run this long. By then the replica also shows whether the
    /// other containers of a service have crashed too.
    /// </summary>
    private static readonly TimeSpan s_stable = TimeSpan.FromSeconds(10);

    /// <summary>A container with <c>--rm</c> is gone before this, and so is never announced.</summary>
    private static readonly TimeSpan s_reviewDelay = TimeSpan.FromSeconds(1);

    private readonly IActorRef _mesh;

    /// <summary>By container id and network. Docker removes the endpoints before it reports an exit.</summary>
    private readonly Dictionary<string, SortedDictionary<string, EndpointView>> _endpoints = [];
    private readonly Dictionary<string, TimeSpan> _signalled = [];

    /// <summary>When each container has last exited or started, for as long as that is recent.</summary>
    private readonly SortedDictionary<string, TimeSpan> _changed = new(StringComparer.Ordinal);

    /// <summary>The newest first.</summary>
    private List<CrashedContainer> _crashed = [];
    private ContainerTable? _containers;
    private InspectedContainers _inspected = InspectedContainers.None;
    private MeshView? _view;

    public CrashesActor(IActorRef mesh)
    {
        _mesh = mesh;
        ReceiveNewest<MeshView>(OnView);
        ReceiveNewest<ContainerTable>(containers =>
        {
            _containers = containers;
            ReviewSoon();
        });
        ReceiveNewest<InspectedContainers>(inspected => _inspected = inspected);
        Receive<EngineEvent>(OnEvent);
        Receive<Review>(_ => OnReview(_view!));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<ContainerTable>(Self);
        Context.System.EventStream.Subscribe<InspectedContainers>(Self);
        Context.System.EventStream.Subscribe<EngineEvent>(Self);
        Context.System.EventStream.Subscribe<MeshView>(Self);
        _mesh.Tell(GetMeshView.Instance);
    }

    private void OnView(MeshView view)
    {
        if (_view is null)
        {
            _crashed = [.. CrashedContainer.On(view, view.Self)];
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
        ReviewSoon();
    }

    private void OnEvent(EngineEvent happened)
    {
        string id = happened.ContainerId;
        switch (happened.Kind)
        {
            case EngineEventKind.ContainerSignalled
                when StopDrain.IsStop(happened.Signal, _inspected.Running.GetValueOrDefault(id)?.StopSignal):
                _signalled[id] = Now;
                break;
            case EngineEventKind.ContainerStarted when _crashed.Exists(one => one.Id == id):
                _changed[id] = Now;
                break;
            case EngineEventKind.ContainerDied:
                OnExit(id, happened.ExitCode);
                break;
            case EngineEventKind.ContainerStopped or EngineEventKind.ContainerDestroyed:
                _signalled.Remove(id);
                _endpoints.Remove(id);
                _crashed.RemoveAll(one => one.Id == id);
                break;
            default:
                return;
        }

        ReviewSoon();
    }

    private void OnExit(string id, int code)
    {
        bool wasStopped = _signalled.Remove(id, out TimeSpan at) && Now - at < s_stoppingMax;
        _crashed.RemoveAll(one => one.Id == id);
        if (wasStopped || code == 0 || _view is not { } view)
        {
            return;
        }

        _changed[id] = Now;
        _crashed.InsertRange(
            0,
            from one in _endpoints.GetValueOrDefault(id, [])
            let services = MeshService.TitlesOf(one.Value.Record, alias => IsListed(view, alias))
            select new CrashedContainer(id, one.Value.Name, code, one.Key, [.. services]));
    }

    private static bool IsListed(MeshView view, string title) => view.Networks.Values
        .SelectMany(network => network.Uses.GetValueOrDefault(view.Self)?.Services ?? [])
        .Any(service => NameComparer.AreOne(service.Title, title));

    private void ReviewSoon()
    {
        bool hasAny = _crashed.Count > 0 || _view?.AttributeOf(_view.Self, CrashedContainer.Attribute).Length > 0;
        if (_view is not null && (hasAny || _changed.Count > 0) && !Timers.IsTimerActive(nameof(Review)))
        {
            Timers.StartSingleTimer(nameof(Review), new Review(), s_reviewDelay);
        }
    }

    private void OnReview(MeshView view)
    {
        foreach (string id in _changed.Where(one => Now - one.Value >= s_stable).Select(one => one.Key).ToArray())
        {
            _changed.Remove(id);
        }

        _crashed.RemoveAll(one => !_changed.ContainsKey(one.Id) && IsRunningOrGone(one.Id));

        // Commands that somebody has tried must not crowd out the services.
        _crashed = [.. _crashed.OrderBy(one => one.Services.IsEmpty).Take(CrashedContainer.PerHostMax)];
        if (_crashed.Exists(MayBeOutlived))
        {
            HashSet<string> working = new(
                ServiceHealth.All(view).Where(one => one.Works).Select(one => one.Subject), NameComparer.Instance);
            _crashed = _crashed.ConvertAll(
                one => MayBeOutlived(one) && one.Services.All(working.Contains) ? one with { IsOutlived = true } : one);
        }

        string value = string.Join('\n', _crashed);
        bool isOutdated = view.AttributeOf(view.Self, CrashedContainer.Attribute) != value;
        if (isOutdated)
        {
            // After a refusal the view stays outdated, and the next review repeats this.
            _mesh.Tell(new DescribeAttribute(CrashedContainer.Attribute, value), ActorRefs.NoSender);
        }

        if (isOutdated || _changed.Count > 0)
        {
            ReviewSoon();
        }
    }

    private bool MayBeOutlived(CrashedContainer crash) =>
        crash is { IsOutlived: false, Services.IsEmpty: false } && !_changed.ContainsKey(crash.Id);

    private bool IsRunningOrGone(string id) => _containers is not null
        && _containers.ById.GetValueOrDefault(id) is null or { Running: true, Restarting: false };

    private sealed record Review;
}
