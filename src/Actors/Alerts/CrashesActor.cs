using MeshNet.Actors.Docker.Describe;
using MeshNet.Protocol.Alerts;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Alerts;

/// <summary>
/// Tells the mesh which of this host's containers have crashed, if any host has a webhook. In the replica, a crash and
/// a stop look the same.
/// </summary>
public sealed class CrashesActor : CoalescingActor, IWithTimers
{
    /// <summary>A container that exits this soon after a stop signal from Docker was stopped on purpose.</summary>
    private static readonly TimeSpan s_stoppingMax = TimeSpan.FromMinutes(5);

    /// <summary>Long enough for the replica to show that the other containers of a service have crashed too.</summary>
    private static readonly TimeSpan s_reviewDelay = TimeSpan.FromSeconds(10);

    private readonly IActorRef _mesh;
    private readonly OwnEndpoints _own = new();

    /// <summary>By container id. Docker removes a container's endpoints before it reports the exit.</summary>
    private readonly Dictionary<string, CrashedContainer[]> _services = [];
    private readonly Dictionary<string, TimeSpan> _signalled = [];
    private List<CrashedContainer> _crashed = [];
    private ContainerTable? _containers;
    private InspectedContainers _inspected = InspectedContainers.None;
    private MeshView? _view;

    public CrashesActor(IActorRef mesh)
    {
        _mesh = mesh;
        ReceiveNewest<MeshView>(OnView);
        ReceiveNewest<ContainerTable>(containers => _containers = containers);
        ReceiveNewest<InspectedContainers>(inspected => _inspected = inspected);
        Receive<EngineEvent>(OnEvent);
        Receive<Review>(_ => OnReview());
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
            _crashed = [.. FailedServices.CrashesOn(view, view.Self)];
            Announce(view);
        }

        _view = view;
        if (!WebhookHosts.AreAny(view))
        {
            return;
        }

        _own.Follow(view);
        IEnumerable<CrashedContainer> running =
            from one in _own.All
            let record = one.Endpoint.Record
            where FailedServices.IsServer(record)
            let service = WatchLabel.ServiceOf(one.Endpoint)
            select new CrashedContainer(record.ContainerId, record.Name, 0, one.Network.Record.Name, service);
        foreach (IGrouping<string, CrashedContainer> container in running.GroupBy(one => one.Id))
        {
            IEnumerable<CrashedContainer> former = _services.GetValueOrDefault(container.Key, []);
            _services[container.Key] = [.. container.UnionBy(former, one => one.Network)];
        }
    }

    private void OnEvent(EngineEvent happened)
    {
        string id = happened.ContainerId;
        switch (happened.Kind)
        {
            case EngineEventKind.ContainerSignalled
                when StopDrain.IsStop(happened.Signal, _inspected.Running.GetValueOrDefault(id)?.StopSignal):
                _signalled[id] = Now;
                return;
            case EngineEventKind.ContainerDied:
                bool wasStopped = _signalled.Remove(id, out TimeSpan at) && Now - at < s_stoppingMax;
                IEnumerable<CrashedContainer> services = _services.GetValueOrDefault(id, []);
                _crashed.RemoveAll(one => one.Id == id);
                _crashed.AddRange(services.Where(_ => !wasStopped && happened.ExitCode != 0)
                    .Select(one => one with { ExitCode = happened.ExitCode }));
                break;
            case EngineEventKind.ContainerStopped or EngineEventKind.ContainerDestroyed:
                _signalled.Remove(id);
                _services.Remove(id);
                _crashed.RemoveAll(one => one.Id == id);
                break;
            default:
                return;
        }

        if (_view is not null)
        {
            Announce(_view);
        }
    }

    /// <summary>A crash is forgotten once its service works again, so that a later stop raises no alarm.</summary>
    private void OnReview()
    {
        _crashed.RemoveAll(FailedServices.Recovered(_view!, _crashed).Contains);
        _crashed.RemoveAll(one => _containers?.ById.ContainsKey(one.Id) == false);
        Announce(_view!);
    }

    private void Announce(MeshView view)
    {
        string value = string.Join('\n', _crashed.Take(CrashedContainer.PerHostMax));
        bool isOutdated = view.AttributeOf(view.Self, FailedServices.Attribute) != value;
        if (isOutdated)
        {
            // After a refusal the view stays outdated, and the review repeats this.
            _mesh.Tell(new DescribeAttribute(FailedServices.Attribute, value), ActorRefs.NoSender);
        }

        if (isOutdated || _crashed.Count > 0)
        {
            Timers.StartSingleTimer(nameof(Review), new Review(), s_reviewDelay);
        }
    }

    private sealed record Review;
}
