using MeshNet.Actors.Firewall;
using MeshNet.Actors.MeshNode;

namespace MeshNet.Actors.GatewayBridge;

/// <summary>
/// Container egress: Docker's gateway bridge for plugin containers, and MeshNet's for those attached by label. Each has a reconciler, and this actor answers while they
/// block on the kernel.
/// </summary>
public sealed class GatewayBridgeActor : MatchingActor
{
    private readonly IActorRef _docker;
    private readonly IActorRef _own;
    private readonly IActorRef _mesh;
    private readonly List<(IActorRef Asker, AwaitEngineGateway Request)> _awaitingEngine = [];
    private bool _isEngineChanging;
    private bool _wasRemoved;
    private MeshView? _view;
    private GatewayStatus _status = new(null, []);

    /// <param name="mesh">Answers <see cref="GetMeshView"/>.</param>
    /// <param name="firewall">Null where the host has none to watch, as in the simulator.</param>
    public GatewayBridgeActor(IEngineGateway engine, IGatewayKernel kernel, GatewaySettings settings, IActorRef mesh, IHostFirewall? firewall)
    {
        _mesh = mesh;
        _docker = Context.ActorOf(
            PropsFactory.Create(() => new EngineGatewayActor(engine, kernel, settings, firewall)), "engine");
        _own = Context.ActorOf(PropsFactory.Create(() => new OwnGatewayActor(engine, kernel, settings, firewall)), "own");
        if (firewall is not null)
        {
            Context.ActorOf(PropsFactory.Create(() => new FirewallActor(firewall)), "firewall");
        }

        Receive<MeshView>(view =>
        {
            _view = view;
            _docker.Tell(view);
            _own.Tell(view);
        });
        Receive<GetMeshView>(_ => Sender.Tell(_view!), _ => _view is not null);
        Receive<GetMeshView>(_ => { });
        Receive<ConnectGatewayBridge>(Connect);
        Receive<ConnectEndpoint>(request => _own.Forward(request));
        Receive<DisconnectGatewayBridge>(request => _own.Forward(request));
        Receive<PublishPorts>(request => _own.Forward(request));
        Receive<CheckPorts>(request => _own.Forward(request));
        Receive<ReserveOwnGateway>(request => _own.Forward(request));
        Receive<AwaitEngineGateway>(OnAwait);
        Receive<EngineEvent>(OnEngineEvent);
        Receive<EngineGatewayChanging>(OnEngine);
        Receive<GatewayStatus>(status =>
        {
            _status = status;
            Context.System.EventStream.Publish(status);
        });
        Receive<GetGatewayStatus>(_ => Sender.Tell(_status));
    }

    public static FeatureActor Feature(IEngineGateway engine, IGatewayKernel kernel, IHostFirewall? firewall = null) =>
        new(typeof(GatewayBridgeActor), "gateway-bridge", (setup, parts) => Props(engine, kernel, setup.Gateway, parts.Mesh, firewall));

    public static Props Props(IEngineGateway engine, IGatewayKernel kernel, GatewaySettings settings, IActorRef mesh, IHostFirewall? firewall = null) =>
        PropsFactory.Create(() => new GatewayBridgeActor(engine, kernel, settings, mesh, firewall));

    protected override SupervisorStrategy SupervisorStrategy() => new RestartWithBackOff();

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.System.EventStream.Subscribe<EngineEvent>(Self);

        // Request the view, so that a restarted actor need not wait for the next change.
        _mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    /// <summary>Skips internal networks here rather than in the child, which briefly has no view after a restart.</summary>
    private void Connect(ConnectGatewayBridge request)
    {
        if (_view?.Networks.Values.Any(network => network.Record.Internal && network.Endpoints.ContainsKey(request.Endpoint)) == true)
        {
            Sender.Tell(Acknowledged.Instance);
        }
        else
        {
            _own.Forward(request);
        }
    }

    /// <summary>A removed docker_gwbridge is not recreated at once, because the operator may be replacing it.</summary>
    private void OnEngineEvent(EngineEvent happened)
    {
        if (happened is { IsOfGateway: true, Kind: EngineEventKind.NetworkCreated or EngineEventKind.NetworkDestroyed })
        {
            _wasRemoved = happened.Kind == EngineEventKind.NetworkDestroyed;
        }
    }

    private void OnAwait(AwaitEngineGateway request)
    {
        if (_wasRemoved)
        {
            _wasRemoved = false;
            _isEngineChanging = true;
            _docker.Tell(Pass.Resync);
        }

        if (_isEngineChanging)
        {
            _awaitingEngine.Add((Sender, request));
        }
        else
        {
            _docker.Forward(request);
        }
    }

    private void OnEngine(EngineGatewayChanging change)
    {
        _isEngineChanging = change.IsInProgress;
        if (!_isEngineChanging)
        {
            _awaitingEngine.ForEach(waiting => _docker.Tell(waiting.Request, waiting.Asker));
            _awaitingEngine.Clear();
        }
    }
}

/// <summary>To the gateway bridge actor. Reply: <see cref="GatewayStatus"/>, immediately.</summary>
public sealed record GetGatewayStatus;

/// <summary>MeshNet's own gateway bridge.</summary>
/// <param name="Subnet">Null while there is no bridge.</param>
/// <param name="Leases">Its containers, in the order of their endpoints' ids.</param>
public sealed record GatewayStatus(Block? Subnet, ImmutableArray<GatewayLease> Leases);

/// <summary>
/// To the gateway bridge actor, which recreates a removed docker_gwbridge and replies once it is complete and
/// isolated. Docker fails a container start that finds it half created.
/// </summary>
internal sealed record AwaitEngineGateway(object Reply)
{
    public static readonly AwaitEngineGateway Instance = new(Acknowledged.Instance);
}

/// <summary>
/// To the gateway bridge actor, which creates MeshNet's bridge, keeps it while the endpoint exists, and replies. If the
/// bridge cannot be created, <see cref="ConnectGatewayBridge"/> is refused with the reason.
/// </summary>
internal sealed record ReserveOwnGateway(EndpointId Endpoint, object Reply);

/// <summary>From the engine gateway actor: whether docker_gwbridge is being created or removed.</summary>
internal sealed record EngineGatewayChanging(bool IsInProgress);
