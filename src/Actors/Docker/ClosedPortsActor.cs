using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Health;

namespace MeshNet.Actors.Docker;

/// <summary>
/// Reports containers on single-interface networks whose <c>-p</c> neither Docker nor MeshNet publishes. After a
/// restart with live-restore, Docker 29 does not pass the ports on when a container's gateway network changes.
/// </summary>
internal sealed class ClosedPortsActor : WorkQueueActor
{
    /// <summary>Lets Docker finish the change, and the gateway report it.</summary>
    private static readonly TimeSpan s_delay = TimeSpan.FromSeconds(2);

    private readonly IEngine _engine;
    private readonly IActorRef _gateway;
    private readonly ProblemReporter _problems = new(Context.System);

    /// <summary>The running containers that have <c>-p</c>, but no port that Docker publishes itself.</summary>
    private readonly SortedDictionary<string, EngineContainerDetails> _unlisted = new(StringComparer.Ordinal);

    /// <summary>The containers that have run since the first listing. Only those can be older than dockerd.</summary>
    private SortedSet<string> _survivors = [];

    /// <summary>Networks such as macvlan's, through which no port is ever published.</summary>
    private HashSet<string> _portless = [];

    public ClosedPortsActor(IEngine engine, IActorRef gateway, DockerOptions options)
        : base(new(options.Again, options.ContainersMax))
    {
        _engine = engine;
        _gateway = gateway;
        Receive<EngineListed>(listed => OnListed(listed.Listing));
        Receive<EngineAway>(_ => Queue.RemoveWaiting(_ => true));
        Receive<EngineEvent>(OnEvent);
        Receive<Inspected>(OnInspected);
        Receive<NotInspected>(failed =>
        {
            Queue.Failed(failed.Id, Now);
            StartSteps();
        });
        Receive<GatewayStatus>(Report);
    }

    protected override void PostStop() => _problems.Clear();

    protected override void StartSteps()
    {
        foreach (string id in Queue.StartDue(Now))
        {
            Await(
                _engine.InspectContainerAsync(id, CancellationToken.None),
                details => new Inspected(id, details),
                _ => new NotInspected(id));
        }
    }

    private void OnListed(EngineListing listing)
    {
        _portless = listing.Networks.Where(one => one.Driver is not ("bridge" or EngineNames.Driver))
            .Select(one => one.Id).ToHashSet();
        if (listing.First)
        {
            IEnumerable<EngineContainer> concerned = listing.Engine.HasFaultsOf29 ? listing.MeshContainers : [];
            _survivors = new(concerned.Where(one => one.Running).Select(one => one.Id), StringComparer.Ordinal);
            Array.ForEach([.. _survivors.Union(_unlisted.Keys)], id => Queue.AddAt(id, Now + s_delay));
        }
        else if (_unlisted.Count > 0)
        {
            _gateway.Tell(new GetGatewayStatus());
        }
    }

    private void OnEvent(EngineEvent happened)
    {
        string id = happened.ContainerId;
        if (happened.Kind == EngineEventKind.ContainerDied)
        {
            _survivors.Remove(id);
            if (_unlisted.Remove(id))
            {
                _gateway.Tell(new GetGatewayStatus());
            }
        }
        else if (happened.Kind != EngineEventKind.ContainerHealthChanged && _survivors.Contains(id))
        {
            Queue.AddAt(id, Now + s_delay);
        }
    }

    private void OnInspected(Inspected inspected)
    {
        Queue.Succeeded(inspected.Id);
        bool isAffected = _unlisted.Remove(inspected.Id);
        if (inspected.Details is { Running: true, Ports.IsEmpty: false, HasListedPorts: false } container
            && _survivors.Contains(container.Id))
        {
            _unlisted[container.Id] = container;
            isAffected = true;
        }

        if (isAffected)
        {
            _gateway.Tell(new GetGatewayStatus());
        }

        StartSteps();
    }

    private void Report(GatewayStatus gateway)
    {
        ILookup<EndpointId, GatewayLease> byEndpoint = gateway.Leases.ToLookup(lease => lease.Endpoint);
        _problems.Report(
            from container in _unlisted.Values
            where !container.Endpoints.Any(endpoint => _portless.Contains(endpoint.NetworkId))
            let leases = container.Endpoints.Where(endpoint => endpoint.EndpointId.Length > 0)
                .SelectMany(endpoint => byEndpoint[EndpointId.Parse(endpoint.EndpointId)])
            where leases.Any() && leases.All(lease => lease.Ports.IsEmpty)
            select DockerProblems.PortsClosed.Raise(container.Name, container.Name));
    }

    private sealed record Inspected(string Id, EngineContainerDetails? Details);

    private sealed record NotInspected(string Id);
}
