using MeshNet.Actors.Health;
using MeshNet.Protocol;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.GatewayBridge;

public interface IContainerRouter : IBlockingAdapter
{
    /// <param name="gateways">Those to which packets are routed by their source address.</param>
    /// <param name="former">The last result for this process.</param>
    /// <returns>The addresses that the container has had on a gateway bridge.</returns>
    /// <exception cref="IOException">The container has exited, or the kernel refused.</exception>
    ImmutableArray<IPAddress> Route(
        LocalContainer local, ImmutableArray<IPAddress> gateways, ImmutableArray<IPAddress> former);
}

/// <summary>
/// Adjusts the routes that depend on all of a container's networks: those for multicast, and those by source address.
/// It acts only when the networks change, so the container's own changes stay. The work queue's keys are container ids.
/// </summary>
public sealed class ContainerRoutesActor : WorkQueueActor, IBlocks
{
    /// <summary>A step also fails when Docker changes a link meanwhile, or when its container exits.</summary>
    private const int QuietFailures = 8;

    private static readonly BackOff s_retries = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(30));

    private readonly IContainerRouter _router;
    private readonly ProblemReporter _problems = new(Context.System);
    private readonly SortedDictionary<string, Attachments> _attached = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, Problem> _failures = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (int? ProcessId, ImmutableArray<IPAddress> All)> _addresses = [];
    private LocalContainers _local = LocalContainers.None;

    public ContainerRoutesActor(IContainerRouter router)
        : base(new(s_retries))
    {
        _router = router;
        Receive<LocalContainers>(Update);
    }

    protected override void PreStart() => Context.SubscribeToContainers();

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _problems.Clear();
    }

    protected override void StartSteps()
    {
        foreach (string id in Queue.StartDue(Now))
        {
            Route(_local.All.First(container => container.Id == id));
        }

        _problems.Report(_failures.Values);
    }

    private void Update(LocalContainers local)
    {
        SortedSet<string> changed = new(local.ChangedSince(_local).Select(one => one.Id), StringComparer.Ordinal);
        changed.UnionWith(local.IsInspected == _local.IsInspected ? [] : local.All.Select(one => one.Id));
        _local = local;
        SortedSet<string> gone = new(changed.Where(_attached.ContainsKey), StringComparer.Ordinal);
        foreach (LocalContainer container in local.All.Where(one => changed.Contains(one.Id) && IsStarted(one)))
        {
            gone.Remove(container.Id);
            IEnumerable<string> ofDocker = container.Details?.Endpoints.Select(endpoint => endpoint.EndpointId) ?? [];
            Attachments now = new(container.ProcessId!.Value, [.. container.Endpoints], [.. ofDocker]);
            if (_attached.GetValueOrDefault(container.Id) != now)
            {
                _attached[container.Id] = now;
                Queue.Add(container.Id);
            }
        }

        foreach (string id in gone)
        {
            _attached.Remove(id);
            _failures.Remove(id);
            _addresses.Remove(id);
            Queue.Remove(id);
        }

        StartSteps();
    }

    /// <summary>A starting container lacks some of its links. After a boot, Docker tells nothing for a while.</summary>
    private bool IsStarted(LocalContainer container) =>
        container is { Id.Length: > 0, ProcessId: > 0, HasExited: false }
        && (container.Details is not null || !_local.IsInspected);

    private void Route(LocalContainer container)
    {
        try
        {
            (int? process, ImmutableArray<IPAddress> known) = _addresses.GetValueOrDefault(container.Id);
            ImmutableArray<IPAddress> former = process == container.ProcessId ? known : [];
            _addresses[container.Id] = (container.ProcessId, _router.Route(container, GatewaysOf(container), former));
            _failures.Remove(container.Id);
            Queue.Succeeded(container.Id);
        }
        catch (IOException refusal)
        {
            if (Queue.Failed(container.Id, Now) > QuietFailures)
            {
                string part = $"the routes of container {container.Name}";
                _failures[container.Id] = ReconcilerProblems.KernelError.Raise(part, (part, error: refusal.Message));
            }
        }
    }

    /// <summary>Docker's networks carry each other's addresses. Only a single-interface one does not.</summary>
    private static ImmutableArray<IPAddress> GatewaysOf(LocalContainer container)
    {
        NetworkRecord[] own = [.. container.Networks.Where(network => network.HasNatGateway)];
        if (own.Length == 0)
        {
            return [];
        }

        return
        [
            .. own.SelectMany(network => network.Parts.SelectMany(part => network.AddressesOf(part.Gateway))),
            .. container.ForeignGateways,
        ];
    }

    private sealed record Attachments(int ProcessId, ValueArray<EndpointId> OfMesh, ValueArray<string> OfDocker);
}
