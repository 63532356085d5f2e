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
    private InspectedContainers _inspected = InspectedContainers.None;

    public ContainerRoutesActor(IContainerRouter router)
        : base(new(s_retries))
    {
        _router = router;
        Receive<LocalContainers>(local => Update(local, _inspected));
        Receive<InspectedContainers>(inspected => Update(_local, inspected));
    }

    protected override void PreStart()
    {
        Context.SubscribeToContainers();
        Context.System.EventStream.Subscribe<InspectedContainers>(Self);
    }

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

    private void Update(LocalContainers local, InspectedContainers inspected)
    {
        SortedSet<string> changed = new(local.ChangedSince(_local).Select(one => one.Id), StringComparer.Ordinal);
        changed.UnionWith(inspected.Running.KeysChangedSince(_inspected.Running, ReferenceEquals));
        changed.UnionWith(inspected.IsComplete == _inspected.IsComplete ? [] : local.All.Select(one => one.Id));
        _local = local;
        _inspected = inspected;
        SortedSet<string> gone = new(changed.Where(_attached.ContainsKey), StringComparer.Ordinal);
        foreach (LocalContainer container in local.All.Where(one => changed.Contains(one.Id) && IsStarted(one)))
        {
            gone.Remove(container.Id);
            IEnumerable<string> ofDocker = EndpointsOf(container).Select(endpoint => endpoint.EndpointId);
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
        && (_inspected.Running.ContainsKey(container.Id) || !_inspected.IsComplete);

    private ImmutableArray<EngineEndpoint> EndpointsOf(LocalContainer container) =>
        _inspected.Running.GetValueOrDefault(container.Id)?.Endpoints ?? [];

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
    private ImmutableArray<IPAddress> GatewaysOf(LocalContainer container)
    {
        NetworkRecord[] own = [.. container.Networks.Where(network => network.HasNatGateway)];
        string[] foreign =
        [
            .. from endpoint in EndpointsOf(container)
               let network = _inspected.Networks.GetValueOrDefault(endpoint.NetworkId)
               where network is { Internal: false, Driver: not EngineNames.Driver }
               from gateway in network.Gateways
               where IPAddress.IsValid(gateway)
               select gateway,
        ];
        if (own.Length == 0)
        {
            return [];
        }

        return
        [
            .. own.SelectMany(network => network.Parts.SelectMany(part => network.AddressesOf(part.Gateway))),
            .. foreign.Select(IPAddress.Parse),
        ];
    }

    private sealed record Attachments(int ProcessId, ValueArray<EndpointId> OfMesh, ValueArray<string> OfDocker);
}
