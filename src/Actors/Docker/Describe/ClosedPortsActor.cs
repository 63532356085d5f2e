using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Health;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>
/// Reports containers on single-interface networks whose <c>-p</c> neither Docker nor MeshNet publishes. After a
/// restart with live-restore, Docker 29 does not pass the ports on when a container's gateway network changes.
/// </summary>
internal sealed class ClosedPortsActor : MatchingActor, IWithTimers
{
    /// <summary>Lets Docker finish the change, and the gateway report it.</summary>
    private static readonly TimeSpan s_delay = TimeSpan.FromSeconds(2);

    private readonly ProblemReporter _problems = new(Context.System);
    private InspectedContainers _inspected = InspectedContainers.None;
    private ILookup<EndpointId, GatewayLease>? _leases;

    /// <summary>The processes that ran when the engine was connected. Only those can be older than dockerd.</summary>
    private SortedSet<int> _survivors = [];

    public ClosedPortsActor(IActorRef gateway)
    {
        Receive<InspectedContainers>(OnInspected);
        Receive<GetGatewayStatus>(gateway.Tell);
        Receive<GatewayStatus>(status =>
        {
            _leases = status.Leases.ToLookup(lease => lease.Endpoint);
            _problems.Report(Find());
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Context.System.EventStream.Subscribe<InspectedContainers>(Self);

    protected override void PostStop() => _problems.Clear();

    private void OnInspected(InspectedContainers inspected)
    {
        if (!_inspected.IsComplete && inspected.Engine.HasFaultsOf29)
        {
            _survivors = [.. inspected.Running.Values.Select(one => one.ProcessId)];
        }

        _inspected = inspected;
        _problems.Report(Find());
        if (_survivors.Count > 0 && !Timers.IsTimerActive(nameof(GetGatewayStatus)))
        {
            Timers.StartSingleTimer(nameof(GetGatewayStatus), new GetGatewayStatus(), s_delay);
        }
    }

    private IEnumerable<Problem> Find() =>
        from container in _leases is null ? [] : _inspected.Running.Values
        where container is { Ports.IsEmpty: false, ListedPorts.IsEmpty: true }
        where _survivors.Contains(container.ProcessId)
        where !container.Endpoints.Any(one => IsPortless(_inspected.Networks.GetValueOrDefault(one.NetworkId)))
        let leases = container.Endpoints.Where(endpoint => endpoint.EndpointId.Length > 0)
            .SelectMany(endpoint => _leases![EndpointId.Parse(endpoint.EndpointId)])
        where leases.Any() && leases.All(lease => lease.Ports.IsEmpty)
        select DockerProblems.PortsClosed.Raise(container.Name, container.Name);

    /// <summary>No port is ever published through a network such as a macvlan.</summary>
    private static bool IsPortless(EngineNetwork? network) =>
        network is { Driver: not ("bridge" or EngineNames.Driver) };
}
