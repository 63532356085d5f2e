using MeshNet.Actors.Health;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Services;

namespace MeshNet.Actors.Ingress;

/// <summary>
/// Reports this host's mesh containers that keep crashing, and tells the other hosts of those with ingress ports, as
/// <see cref="CrashingContainer"/>s.
/// </summary>
public sealed class CrashLoopsActor : CoalescingActor, IWithTimers
{
    /// <summary>Docker ends its own back-off once a container has run this long.</summary>
    private static readonly TimeSpan s_stable = TimeSpan.FromSeconds(10);

    /// <summary>A single crash is over before this.</summary>
    private static readonly TimeSpan s_delay = TimeSpan.FromSeconds(14);

    private readonly IActorRef _mesh;
    private readonly ProblemReporter _problems = new(Context.System);
    private readonly SortedDictionary<string, Loop> _loops = new(StringComparer.Ordinal);

    /// <summary>The exit codes of the containers whose last exit was an error, by id.</summary>
    private readonly Dictionary<string, int> _errors = [];
    private List<Problem> _withoutIngress = [];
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
        if (happened is { Kind: EngineEventKind.ContainerDied, ExitCode: not 0 })
        {
            _errors[happened.ContainerId] = happened.ExitCode;
        }
        else if (happened.Kind is EngineEventKind.ContainerDied or EngineEventKind.ContainerDestroyed)
        {
            _errors.Remove(happened.ContainerId);
        }

        if (happened.Kind is EngineEventKind.ContainerStarted or EngineEventKind.ContainerDied
            && _loops.TryGetValue(happened.ContainerId, out Loop? loop))
        {
            loop.RunsSince = happened.Kind == EngineEventKind.ContainerStarted ? Now : null;
        }
    }

    private void Review()
    {
        foreach (EngineContainer container in _containers!.ById.Values.Where(one => one.Restarting && IsOfMesh(one)))
        {
            _loops.TryAdd(container.Id, new(Now));
        }

        List<string> lines = [];
        _withoutIngress = [];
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
                string label = container.Labels.GetValueOrDefault(EngineNames.IngressLabel, "");
                ImmutableArray<IngressPort> ports = [.. IngressLabel.Read(label).Ports];
                lines.AddRange(ports.Select(port => CrashingContainer.Describe(container.Name, port)));

                // A job that a restart policy repeats ends with code 0.
                if (ports.IsEmpty && _errors.TryGetValue(id, out int code))
                {
                    _withoutIngress.Add(ServiceProblems.Crashing.Raise(container.Name, (container.Name, $"{code}")));
                }
            }
        }

        Report();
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

    private bool IsOfMesh(EngineContainer container)
    {
        IEnumerable<string> networks = _view?.Networks.Values.Select(network => network.Record.Name) ?? [];
        return container.Labels.ContainsKey(EngineNames.IngressLabel)
            || container.Labels.ContainsKey(EngineNames.NetworkLabel)
            || container.References.Any(reference => networks.Contains(reference.NetworkName));
    }

    private void Report()
    {
        if (_view is not { } view)
        {
            return;
        }

        bool hasAny = view.AttributeOf(view.Self, CrashingContainer.Attribute).Length > 0;
        IEnumerable<Problem> withIngress =
            from port in hasAny ? PortContainers.All(view) : []
            from one in port.Crashing
            where one.Host == view.Self
            select IngressProblems.Crashing.Raise($"{one.Name} {port.Ports}", ($"{port.Ports}", port.Count, one.Name));
        _problems.Report(withIngress.Concat(_withoutIngress));
    }

    private sealed record Tick;

    private sealed record Loop(TimeSpan Since)
    {
        public TimeSpan? RunsSince { get; set; }
    }
}
