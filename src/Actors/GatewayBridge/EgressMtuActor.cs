using MeshNet.Actors.Health;
using MeshNet.Protocol;
using MeshNet.Protocol.Containers;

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

    private readonly KeepEgressMtu _keep;
    private readonly SortedDictionary<string, Limit> _limits = new(StringComparer.Ordinal);
    private readonly ProblemReporter _problems = new(Context.System);

    public EgressMtuActor(KeepEgressMtu keep)
        : base(new(s_retries))
    {
        _keep = keep;
        Receive<LocalContainers>(OnContainers);
        Receive<Ended>(OnEnded);
    }

    protected override void PreStart() => Context.SubscribeToContainers();

    protected override void PostStop() => Array.ForEach([.. _limits.Keys], Drop);

    protected override void StartSteps()
    {
        foreach (string container in Queue.StartDue(Now))
        {
            Limit limit = _limits[container];
            Report(limit, problem: null);
            Await(
                limit.Process == 0 ? Task.CompletedTask : _keep(limit.Process, limit.Mtu, limit.Stop.Token),
                () => new Ended(container, limit, "its process was not found"),
                failure => new Ended(container, limit, failure.Message));
        }
    }

    private void OnContainers(LocalContainers containers)
    {
        List<string> unwanted = [.. _limits.Keys];
        foreach (LocalContainer container in containers.All)
        {
            if (container is { ProcessId: { } process, EgressMtu: { } mtu })
            {
                unwanted.Remove(container.Id);
                Keep(container.Id, process, mtu);
            }
        }

        unwanted.ForEach(Drop);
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

    private void Keep(string container, int process, int mtu)
    {
        if (_limits.TryGetValue(container, out Limit? kept) && (kept.Process, kept.Mtu) == (process, mtu))
        {
            return;
        }

        Drop(container);
        _limits[container] = new(process, mtu);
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

    private sealed record Ended(string Container, Limit Limit, string Reason);

    private sealed class Limit(int process, int mtu)
    {
        public int Process => process;

        public int Mtu => mtu;

        public CancellationTokenSource Stop { get; } = new();

        public Problem? Problem { get; set; }
    }
}
