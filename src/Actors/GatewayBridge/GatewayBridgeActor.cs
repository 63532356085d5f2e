using MeshNet.Actors.Driver;
using MeshNet.Actors.MeshNode;

namespace MeshNet.Actors.GatewayBridge;

/// <summary>Container egress: Docker's gateway bridge for plugin containers, and MeshNet's for those attached by label.</summary>
public sealed class GatewayBridgeActor : ReceiveActor
{
    private readonly IActorRef _engine;
    private readonly IActorRef _own;
    private readonly IActorRef _mesh;
    private readonly List<IActorRef> _awaitingEngine = [];
    private bool _isEngineChanging;
    private MeshView? _view;
    private EngineSnapshot _engineSnapshot = EngineSnapshot.Initial;
    private OwnSnapshot _ownSnapshot = OwnSnapshot.Initial;

    /// <param name="mesh">Answers <see cref="GetMeshView"/>.</param>
    public GatewayBridgeActor(IEngineGateway engine, IGatewayKernel kernel, GatewaySettings settings, IActorRef mesh)
    {
        _mesh = mesh;
        _engine = Context.ActorOf(PropsFactory.Create(() => new EngineGatewayActor(engine, kernel, settings)), "engine");
        _own = Context.ActorOf(PropsFactory.Create(() => new OwnGatewayActor(kernel, settings)), "own");

        Receive<MeshView>(view =>
        {
            _view = view;
            _engine.Tell(view);
            _own.Tell(view);
        });
        Receive<GetMeshView>(_ => Sender.Tell(_view!), _ => _view is not null);
        Receive<GetMeshView>(_ => { });
        Receive<ConnectGatewayBridge>(Connect);
        Receive<DisconnectGatewayBridge>(request => _own.Forward(request));
        Receive<AwaitEngineGateway>(_ => _awaitingEngine.Add(Sender), _ => _isEngineChanging);
        Receive<AwaitEngineGateway>(_ => Sender.Tell(Acknowledged.Instance));
        Receive<EngineGatewayChanging>(_ => _isEngineChanging = true);
        Receive<EngineSnapshot>(OnEngine);
        Receive<OwnSnapshot>(snapshot =>
        {
            PublishRepairs(GatewayLinks.FullName, _ownSnapshot.Repairs, snapshot.Repairs, snapshot.LastRepair);
            _ownSnapshot = snapshot;
        });
        Receive<GetGatewayStatus>(_ => Sender.Tell(Status()));
    }

    public static Props Props(IEngineGateway engine, IGatewayKernel kernel, GatewaySettings settings, IActorRef mesh) =>
        PropsFactory.Create(() => new GatewayBridgeActor(engine, kernel, settings, mesh));

    protected override SupervisorStrategy SupervisorStrategy() => new RestartWithBackOff();

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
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

    private void OnEngine(EngineSnapshot snapshot)
    {
        PublishRepairs(EngineGateway.NetworkName, _engineSnapshot.Repairs, snapshot.Repairs, snapshot.LastRepair);
        _engineSnapshot = snapshot;
        _isEngineChanging = false;
        _awaitingEngine.ForEach(waiting => waiting.Tell(Acknowledged.Instance));
        _awaitingEngine.Clear();
    }

    private static void PublishRepairs(string bridge, long before, long now, string last)
    {
        if (now > before)
        {
            Context.System.EventStream.Publish(new MeshEvent(EventKind.Repaired, bridge, $"{bridge} was changed outside meshnet; repaired: {last}"));
        }
    }

    private GatewayStatus Status()
    {
        OwnSnapshot ours = _ownSnapshot;
        ImmutableArray<GatewayLease> leases = ours.Plan is null ? [] : [.. ours.Plan.Leases.Values];
        return new(
            _engineSnapshot.Status,
            [.. Objects(ours, leases)],
            ours.Plan?.Subnet,
            leases,
            _engineSnapshot.Repairs + ours.Repairs,
            ours.LastRepair.Length > 0 ? ours.LastRepair : _engineSnapshot.LastRepair);
    }

    private static IEnumerable<ObjectStatus> Objects(OwnSnapshot ours, ImmutableArray<GatewayLease> leases)
    {
        ILookup<string, string> faults = ours.Faults.ToLookup(fault => fault.Key, fault => fault.Message);
        HashSet<string> named = [];
        foreach (GatewayLease lease in leases)
        {
            string link = GatewayLinks.NameOf(lease.Endpoint);
            named.Add(link);
            string name = $"container {(lease.ContainerId.Length > 12 ? lease.ContainerId[..12] : lease.ContainerId)} {Ipv4.ToText(lease.Address)}";
            yield return faults.Contains(link)
                ? new(name, ObjectState.Error, string.Join("; ", faults[link]))
                : new(name, ObjectState.Done);
        }

        string[] others = [.. faults.Where(group => !named.Contains(group.Key)).SelectMany(group => group)];
        if (others.Length > 0)
        {
            yield return new(GatewayLinks.FullName, ObjectState.Error, string.Join("; ", others));
        }
        else if (ours.Plan is not null)
        {
            yield return new(GatewayLinks.FullName, ObjectState.Done);
        }
    }
}
