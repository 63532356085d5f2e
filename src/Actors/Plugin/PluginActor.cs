using MeshNet.Actors.Docker;
using MeshNet.Actors.MeshNode;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Plugin;

/// <summary>
/// Dispatches Docker's plugin calls: those about replicated state go to the mesh, and each join gets a request actor. It runs from the daemon's start, and stashes calls
/// until it is known whether this host is in a mesh.
/// </summary>
public sealed class PluginActor : MatchingActor, IWithStash, IWithTimers
{
    public const string NotInMesh = "this host is not in a mesh: run 'meshnet init' or 'meshnet join'";

    private readonly IEngine _engine;
    private readonly IContainerProcesses _processes;
    private readonly PluginOptions _options;
    private readonly ILoggingAdapter _log;
    private MeshView? _view;
    private bool _isEngineConnected;
    private AddressTurn? _lastTurn;
    private string? _importing;
    private NetworkRemoval[] _removals = [];

    /// <summary>This host's endpoints in the first view. The features read them all before serving a join.</summary>
    private (int Endpoints, TimeSpan Until) _adoption;

    /// <summary>The last <see cref="MeshEntered"/> or <see cref="MeshAbsent"/>; null while calls wait.</summary>
    private object? _meshState;

    private PluginActor(IEngine engine, IContainerProcesses processes, PluginOptions options)
    {
        _engine = engine;
        _processes = processes;
        _options = options;
        _log = Context.GetLogger();
        Waiting();
    }

    public static Props Props(IEngine engine, IContainerProcesses processes, PluginOptions options) =>
        BackOffSupervisor.Create(() => new PluginActor(engine, processes, options));

    public IStash Stash { get; set; } = null!;

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.System.EventStream.Subscribe<InspectedContainers>(Self);
        Context.System.EventStream.Subscribe<Importing>(Self);
        Timers.StartSingleTimer(nameof(StartIsLate), new StartIsLate(), _options.Timeout);
    }

    /// <summary>The mesh is announced only once, so replay that message: otherwise the restarted actor would stall all of Docker's calls.</summary>
    protected override void PreRestart(Exception reason, object? message)
    {
        base.PreRestart(reason, message);
        if (_meshState is not null)
        {
            Self.Tell(_meshState, ActorRefs.NoSender);
        }
    }

    private void Waiting()
    {
        Receive<StartIsLate>(_ =>
        {
            Become(Late);
            Stash.UnstashAll();
        });
        Transitions();
        ReceiveAny(_ =>
        {
            if (Stash.Count < _options.WaitingMax)
            {
                Stash.Stash();
            }
            else
            {
                Sender.Tell(new Refused($"meshnet is starting and {_options.WaitingMax} calls are already waiting: try again", RefusalCode.Unavailable));
            }
        });
    }

    /// <summary>Fails fast: a starting dockerd makes its calls sequentially, and would wait out a timeout for each.</summary>
    private void Late()
    {
        Transitions();
        ReceiveAny(_ => Sender.Tell(new Refused("MeshNet's daemon has not finished starting: see 'journalctl -u meshnet', then try again", RefusalCode.Unavailable)));
    }

    private void Transitions()
    {
        Receive<StartIsLate>(_ => { });
        Receive<MeshEntered>(entered =>
        {
            _meshState = entered;
            Become(() => Inside(entered.Actors));
            entered.Actors.Mesh.Tell(GetMeshView.Instance);
            Stash.UnstashAll();
        });
        Receive<MeshAbsent>(absent =>
        {
            _meshState = absent;
            _view = null;
            Become(Outside);
            Stash.UnstashAll();
        });
        Receive<MeshRestarting>(_ =>
        {
            _meshState = null;
            _view = null;
            Become(Waiting);
            Timers.StartSingleTimer(nameof(StartIsLate), new StartIsLate(), _options.Timeout);
        });
        Receive<MeshView>(OnView);
        Receive<Importing>(importing => { _importing = importing.Network; });
        Receive<InspectedContainers>(inspected => { _isEngineConnected = inspected.IsComplete; });
    }

    private void OnView(MeshView view)
    {
        if (_view is null)
        {
            IEnumerable<EndpointView> all = view.Networks.Values.SelectMany(network => network.Endpoints.Values);
            int own = all.Count(one => one.Owner == view.Self);
            _adoption = (own, Now + (_options.Timeout * PluginOptions.TimeoutsMax));
        }

        _view = view;
    }

    /// <summary>
    /// Outside a mesh, allocations are refused and releases succeed: nothing is left to release, and a refusal would leave dockerd with networks that it can never
    /// remove.
    /// </summary>
    private void Outside()
    {
        Transitions();
        Receive<UnbindNetwork>(_ => Sender.Tell(Acknowledged.Instance));
        Receive<ReleasePool>(_ => Sender.Tell(Acknowledged.Instance));
        Receive<ReleaseAddress>(_ => Sender.Tell(Acknowledged.Instance));
        Receive<DeleteEndpoint>(_ => Sender.Tell(Acknowledged.Instance));
        Receive<PublishPorts>(_ => Sender.Tell(Acknowledged.Instance));
        Receive<LeaveSandbox>(_ => Sender.Tell(Acknowledged.Instance));
        Receive<IMeshRequest>(_ => Sender.Tell(new Refused(NotInMesh, RefusalCode.NotInMesh)));
        Receive<JoinSandbox>(_ => Sender.Tell(new Refused(NotInMesh, RefusalCode.NotInMesh)));
    }

    private void Inside(MeshActors mesh)
    {
        Transitions();
        Receive<RequestPool>(request => Create(mesh, request), request => !request.V6);
        Receive<UnbindNetwork>(unbind => Unbind(mesh, unbind));
        Receive<RequestAddress>(request => Identify(mesh, request), request => !request.ForGateway);
        Receive<BindAddress>(bind => Bind(mesh, bind));
        Receive<DeleteEndpoint>(delete => Delete(mesh, delete));
        Receive<IMeshRequest>(mesh.Mesh.Forward);
        Receive<JoinSandbox>(join => Join(mesh, join));
        Receive<PublishPorts>(mesh.Gateway.Forward);
        Receive<LeaveSandbox>(leave => Leave(mesh, leave));
        Receive<SandboxWithoutGateway>(sandbox =>
            Context.ActorOf(PropsFactory.Create(() => new EgressRequestActor(mesh.Gateway, _engine, _processes, _options, sandbox))));
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(refused => _log.Warning("cleaning up after a container: {0}", refused.Reason));
    }

    private void Identify(MeshActors mesh, RequestAddress request)
    {
        if (request.Name.Length > 0)
        {
            Context.System.EventStream.Publish(new ContainerConnecting(request.Name));
        }

        if (request.Address is not null)
        {
            mesh.Mesh.Forward(request);
            return;
        }

        IActorRef caller = Sender;
        bool isConnected = _isEngineConnected;
        AddressTurn turn = new(_lastTurn);
        _lastTurn = turn;
        Context.ActorOf(PropsFactory.Create(
            () => new AddressRequestActor(mesh, _engine, _processes, _options, request, caller, isConnected, turn)));
    }

    private void Bind(MeshActors mesh, BindAddress bind)
    {
        IActorRef caller = Sender;
        IEngine? engine = _isEngineConnected ? _engine : null;
        Context.ActorOf(PropsFactory.Create(() => new BindRequestActor(mesh, engine, _options, bind, caller)));
    }

    private void Join(MeshActors mesh, JoinSandbox join)
    {
        int underWay = Context.GetChildren().Count();
        if (underWay >= _options.JoinsMax)
        {
            Sender.Tell(new Refused($"{_options.JoinsMax} containers are already joining networks on this host: try again", RefusalCode.Unavailable));
            return;
        }
        IActorRef caller = Sender;
        int adopted = Now < _adoption.Until ? _adoption.Endpoints : 0;
        PluginOptions options = _options.Behind(underWay + adopted);
        Context.ActorOf(PropsFactory.Create(
            () => new JoinRequestActor(mesh, _engine, _processes, options, join, caller)));
    }

    private void Create(MeshActors mesh, RequestPool request)
    {
        IActorRef caller = Sender;
        Context.ActorOf(PropsFactory.Create(
            () => new PoolRequestActor(_engine, mesh.Mesh, _options.Timeout, request, caller)));
    }

    private void Unbind(MeshActors mesh, UnbindNetwork unbind)
    {
        IActorRef caller = Sender;
        bool isReplacement = _view is not null
            && _view.Bindings.TryGetValue(unbind.EngineNetworkId, out NetworkId id)
            && _view.Networks.TryGetValue(id, out NetworkView? network)
            && network.Record.Name == _importing;
        UnbindNetwork request = unbind with { IsReplacement = isReplacement };
        NetworkRemoval[] earlier = [.. _removals.Where(one => !one.IsAnswered)];
        NetworkRemoval removal = new(earlier);
        _removals = [.. earlier, removal];
        Context.ActorOf(PropsFactory.Create(
            () => new UnbindRequestActor(_engine, mesh.Mesh, _options.Timeout, request, caller, removal)));
    }

    /// <summary>
    /// Replies without waiting the 16 ms that removing a link takes; the next reconcile repairs a failure. Docker then needs as long to move the link out of the
    /// sandbox, unless it is gone already, so nothing else is started now.
    /// </summary>
    private void Leave(MeshActors mesh, LeaveSandbox leave)
    {
        if (_view is not null && _view.Bindings.TryGetValue(leave.EngineNetworkId, out NetworkId network))
        {
            mesh.Driver.Tell(new RemoveLink(network, leave.Endpoint));
            if (!_options.OwnGateway && GatewayChangeActor.After(_view, network, leave.Endpoint) is { } change)
            {
                IActorRef caller = Sender;
                Context.ActorOf(PropsFactory.Create(() => new GatewayChangeActor(mesh, _options, change, caller)));
                return;
            }
        }

        Sender.Tell(Acknowledged.Instance);
    }

    /// <summary>Docker is done with the link, so deleting the gateway's veth no longer makes it wait for the kernel.</summary>
    private void Delete(MeshActors mesh, DeleteEndpoint delete)
    {
        mesh.Mesh.Forward(delete);
        if (_options.OwnGateway || _view?.Networks.Values.Any(network => network.Record.HasNatGateway) == true)
        {
            mesh.Gateway.Tell(new DisconnectGatewayBridge(delete.Endpoint));
        }
    }

    private sealed record StartIsLate;
}

/// <summary>On the event stream: an import, or its undoing, is about to take a step.</summary>
/// <param name="Network">The name of its network; null once it has ended.</param>
public sealed record Importing(string? Network);
