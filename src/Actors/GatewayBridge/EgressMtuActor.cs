using MeshNet.Actors.Docker;
using MeshNet.Actors.Health;
using MeshNet.Protocol;

namespace MeshNet.Actors.GatewayBridge;

/// <summary>Keeps the outbound packets of a process's container within an MTU, until it is cancelled.</summary>
public delegate Task KeepEgressMtu(int processId, int mtu, CancellationToken cancellation);

/// <summary>
/// Applies the option <c>mtu</c> to outbound traffic, as Docker's bridge does. The work queue's keys are the containers
/// on networks with that option, and a step lasts for as long as its container runs.
/// </summary>
public sealed class EgressMtuActor : WorkQueueActor
{
    /// <summary>A step also fails when Docker changes a route meanwhile, or when its container exits.</summary>
    private const int QuietFailures = 8;

    private static readonly BackOff s_retries = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(30));

    private readonly IContainerProcesses _processes;
    private readonly KeepEgressMtu _keep;
    private readonly IActorRef _mesh;
    private readonly OwnEndpoints _own = new();
    private readonly SortedDictionary<string, Limit> _limits = new(StringComparer.Ordinal);
    private readonly ProblemReporter _problems = new(Context.System);

    public EgressMtuActor(IContainerProcesses processes, KeepEgressMtu keep, IActorRef mesh)
        : base(new(s_retries))
    {
        _processes = processes;
        _keep = keep;
        _mesh = mesh;
        Receive<MeshView>(OnView);
        Receive<Ended>(OnEnded);
        Receive<EngineEvent>(OnEvent);
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.System.EventStream.Subscribe<EngineEvent>(Self);
        _mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop() => Array.ForEach([.. _limits.Keys], Drop);

    protected override void StartSteps()
    {
        foreach (string container in Queue.StartDue(Now))
        {
            Limit limit = _limits[container];
            Report(limit, problem: null);
            Await(
                KeepAsync(container, limit.Mtu, limit.Stop.Token),
                () => new Ended(container, limit, "its process was not found"),
                failure => new Ended(container, limit, failure.Message));
        }
    }

    private void OnView(MeshView view)
    {
        List<EndpointView> added = _own.Follow(view);
        ILookup<string, int> wanted = _own.All
            .Where(own => own.Network.Record is { Mtu: > 0, Internal: false })
            .Where(own => own.Endpoint is { HasExited: false, Record.ContainerId.Length: > 0 })
            .ToLookup(own => own.Endpoint.Record.ContainerId, own => own.Network.Record.Mtu);
        Array.ForEach([.. _limits.Keys.Where(container => !wanted.Contains(container))], Drop);
        foreach (IGrouping<string, int> container in wanted)
        {
            if (!_limits.ContainsKey(container.Key) || added.Exists(one => one.Record.ContainerId == container.Key))
            {
                Begin(container.Key, container.Min());
            }
        }
    }

    /// <summary>A container that is attached by label may keep its endpoint through a restart.</summary>
    private void OnEvent(EngineEvent happened)
    {
        if (happened.Kind == EngineEventKind.ContainerStarted
            && _limits.TryGetValue(happened.ContainerId, out Limit? limit))
        {
            Begin(happened.ContainerId, limit.Mtu);
        }
    }

    private void OnEnded(Ended ended)
    {
        if (_limits.GetValueOrDefault(ended.Container) == ended.Limit
            && Queue.Failed(ended.Container, Now) > QuietFailures)
        {
            string container = EndpointRecord.ShortId(ended.Container);
            string part = $"the outbound MTU of container {container}";
            Report(ended.Limit, ReconcilerProblems.KernelError.Raise(container, (part, error: ended.Reason)));
        }
    }

    private void Begin(string container, int mtu)
    {
        Drop(container);
        _limits[container] = new(mtu);
        Queue.Add(container);
        StartSteps();
    }

    private void Drop(string container)
    {
        if (_limits.Remove(container, out Limit? limit))
        {
            limit.Stop.Cancel();
            limit.Stop.Dispose();
            Queue.Remove(container);
            Report(limit, problem: null);
        }
    }

    private void Report(Limit limit, Problem? problem)
    {
        limit.Problem = problem;
        _problems.Report(_limits.Values.Select(one => one.Problem).OfType<Problem>());
    }

    private async Task KeepAsync(string container, int mtu, CancellationToken cancellation)
    {
        if (await _processes.FindAsync(container, cancellation) is > 0 and var process)
        {
            await _keep(process, mtu, cancellation);
        }
    }

    private sealed record Ended(string Container, Limit Limit, string Reason);

    private sealed class Limit(int mtu)
    {
        public int Mtu => mtu;

        public CancellationTokenSource Stop { get; } = new();

        public Problem? Problem { get; set; }
    }
}
