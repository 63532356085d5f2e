using MeshNet.Actors.Docker;
using MeshNet.Actors.Health;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Ingress;

/// <summary>Finds this host's <see cref="CrashingContainer"/>s, reports them, and tells the other hosts.</summary>
public sealed class CrashLoopsActor : CoalescingActor, IWithTimers
{
    /// <summary>Docker ends its own back-off once a container has run this long.</summary>
    private static readonly TimeSpan s_stable = TimeSpan.FromSeconds(10);

    /// <summary>A single crash is over before this.</summary>
    private static readonly TimeSpan s_delay = TimeSpan.FromSeconds(14);

    private readonly IActorRef _mesh;
    private readonly ProblemReporter _problems = new(Context.System);
    private readonly SortedDictionary<string, Loop> _loops = new(StringComparer.Ordinal);
    private ContainerTable? _containers;
    private MeshView? _view;

    public CrashLoopsActor(IActorRef mesh)
    {
        _mesh = mesh;
        ReceiveNewest<ContainerTable>(containers =>
        {
            _containers = containers;
            Review();
        });
        ReceiveNewest<MeshView>(view =>
        {
            _view = view;
            Report();
        });
        Receive<EngineEvent>(OnEvent);
        Receive<Tick>(_ => Review());
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(refused => Context.GetLogger().Debug("crashes are not announced yet: {0}", refused.Reason));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<ContainerTable>(Self);
        Context.System.EventStream.Subscribe<EngineEvent>(Self);
        Context.System.EventStream.Subscribe<MeshView>(Self);
        _mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _problems.Clear();
    }

    private void OnEvent(EngineEvent happened)
    {
        if (happened.Kind is EngineEventKind.ContainerStarted or EngineEventKind.ContainerDied
            && _loops.TryGetValue(happened.ContainerId, out Loop? loop))
        {
            loop.RunsSince = happened.Kind == EngineEventKind.ContainerStarted ? Now : null;
        }
    }

    private void Review()
    {
        IEnumerable<EngineContainer> restarting =
            _containers!.ById.Values.Where(one => one.Restarting && one.Labels.ContainsKey(EngineNames.IngressLabel));
        foreach (EngineContainer container in restarting)
        {
            _loops.TryAdd(container.Id, new(Now));
        }

        List<string> lines = [];
        foreach ((string id, Loop loop) in _loops.ToArray())
        {
            EngineContainer? container = _containers.ById.GetValueOrDefault(id);
            loop.RunsSince ??= container is { Running: true } ? Now : null;

            // A row can still say "restarting" after the start, and must not begin another loop.
            bool isStable = Now - loop.RunsSince >= s_stable;
            if (container is null or { Running: false, Restarting: false } || (isStable && container.Running))
            {
                _loops.Remove(id);
            }
            else if (!isStable && Now - loop.Since >= s_delay)
            {
                lines.AddRange(IngressLabel.Read(container.Labels[EngineNames.IngressLabel]).Ports
                    .Select(port => CrashingContainer.Describe(container.Name, port)));
            }
        }

        string value = string.Join('\n', lines.Take(CrashingContainer.PerHostMax));
        if (_view is not null && _view.AttributeOf(_view.Self, CrashingContainer.Attribute) != value)
        {
            _mesh.Tell(new DescribeAttribute(CrashingContainer.Attribute, value));
        }

        if (_loops.Count > 0)
        {
            Timers.StartSingleTimer(nameof(Tick), new Tick(), TimeSpan.FromSeconds(2));
        }
    }

    private void Report()
    {
        bool hasAny = _view!.AttributeOf(_view.Self, CrashingContainer.Attribute).Length > 0;
        _problems.Report(
            from port in hasAny ? PortContainers.All(_view) : []
            from one in port.Crashing
            where one.Host == _view.Self
            select IngressProblems.Crashing.Raise($"{one.Name} {port.Ports}", ($"{port.Ports}", port.Count, one.Name)));
    }

    private sealed record Tick;

    private sealed record Loop(TimeSpan Since)
    {
        public TimeSpan? RunsSince { get; set; }
    }
}
