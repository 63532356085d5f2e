using MeshNet.Actors.Health;
using MeshNet.Actors.HostSubnets;

namespace MeshNet.Actors.Docker.Mirror;

/// <summary>Executes the steps that <see cref="NetworkMirror"/> plans. It never blocks, because the engine calls the plugin meanwhile.</summary>
internal sealed class MirrorActor : WorkQueueActor
{
    private readonly IEngine _engine;
    private readonly MeshActors _mesh;
    private readonly DockerOptions _options;
    private readonly NetworkMirror _mirror;
    private readonly ProblemReporter _problems = new(Context.System);
    private bool _away = true;

    /// <summary>The engine supports no network plugins (Podman).</summary>
    private bool _lacksPlugins;
    private ImmutableArray<Block> _pools = [];

    /// <summary>The engine does not lock a network's name while it creates that network.</summary>
    private bool _mayRace;

    public MirrorActor(IEngine engine, MeshActors mesh, DockerOptions options)
        : base(new(options.Again, options.MirrorStepsMax))
    {
        _engine = engine;
        _mesh = mesh;
        _options = options;
        _mirror = new(Queue, options.Sabotage);
        Receive<MeshView>(OnView);
        Receive<EngineListed>(listed => Step(() =>
        {
            _away = false;
            _lacksPlugins = listed.Listing.Engine.IsPodman;
            _pools = _lacksPlugins ? [] : listed.Listing.Engine.BridgePools;
            _mayRace = listed.Listing.Engine.MajorVersion < 25;
            _mirror.Observe(listed.Listing.Networks);
            PublishSubnets();
        }));
        Receive<EngineAway>(_ => Step(() =>
        {
            _away = true;
            _mirror.Interrupt();
        }));
        Receive<EngineEvent>(happened => Inspect(happened.NetworkId), happened => happened.Kind == EngineEventKind.NetworkCreated);
        Receive<EngineEvent>(
            happened => Step(() => Vanish(happened)), happened => happened.Kind == EngineEventKind.NetworkDestroyed);
        Receive<EngineEvent>(_ => { });
        Receive<Appeared>(appeared => Step(() => Appear(appeared.Network)));
        Receive<MirrorExpected>(expected => Step(() => Make(expected.Step)));
        Receive<MirrorRetired>(retired => Remove(retired.Step, retired.EngineNetworkId));
        Receive<Created>(made => Step(() => OnCreated(made)));
        Receive<MirrorDone>(done => Step(() => OnDone(done.Step, done.Conflict)));
        Receive<MirrorGone>(gone => Step(() => OnGone(gone.Step, gone.EngineNetworkId)));
        Receive<MirrorFailed>(failed => Step(() => OnFailed(failed)));
        Receive<AlreadyRemoved>(_ => StartSteps());
        Receive<Acknowledged>(_ => { });
        Receive<ListingWanted>(Context.Parent.Tell);
        // Ignored before the first listing, which publishes the subnets anyway.
        Receive<EngineSubnetsWanted>(_ => PublishSubnets(), _ => !_away);
        Receive<EngineSubnetsWanted>(_ => { });
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.System.EventStream.Subscribe<EngineSubnetsWanted>(Self);
        _mesh.Mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop() => _problems.Clear();

    protected override void StartSteps() => Step(() => { });

    protected override TimeSpan? NextRetry(TimeSpan now) => _away || _lacksPlugins ? null : _mirror.NextAttempt;

    private void OnView(MeshView view)
    {
        if (_mirror.HasRelevantChange(view))
        {
            Step(() => _mirror.Observe(view));
            ProblemBoard.Of(Context.System).Withdraw(notice => notice.Type == DockerProblems.RemovalRefused
                && notice.Subject.Length > 0
                && view.Networks.Values.All(network => network.Record.Name != notice.Subject));
        }
        else
        {
            _mirror.Observe(view);
        }
    }

    private void Step(Action observe)
    {
        observe();
        if (!_away && !_lacksPlugins)
        {
            foreach (MirrorStep step in _mirror.Begin(Now))
            {
                Execute(step);
            }
        }

        _problems.Report(_away || _lacksPlugins ? [] : _mirror.Problems);
        Context.Parent.Tell(_mirror.Report());
    }

    private void Execute(MirrorStep step)
    {
        switch (step)
        {
            case MirrorStep.Create create:
                bool mayRace = _mayRace;
                Context.ActorOf(PropsFactory.Create(
                    () => new ExpectRequestActor(_mesh.Mesh, _options.Timeout, create, mayRace)));
                break;
            case MirrorStep.Remove remove:
                Retire(step, remove.Engine);
                break;
            case MirrorStep.Evict { HasLostName: true } evict:
                Retire(step, evict.Engine);
                break;
            case MirrorStep.Discard { Engine.Id: var id }:
                Remove(step, id);
                break;
            case MirrorStep.Evict { Engine.Id: var id }:
                Remove(step, id);
                break;
            case MirrorStep.Announce { Engine.Id: var id }:
                RequestActor(step, id, Name);
                break;
            case MirrorStep.RegisterIpamOnly { Engine.Id: var id }:
                RequestActor(step, id, RegisterIpamOnly);
                break;
            case MirrorStep.Rebind { Engine.Id: var id, Network: var mesh }:
                RequestActor(step, id, network => new AdoptNetwork(network.Id, mesh) { Named = Name(network) });
                break;
        }
    }

    private void Make(MirrorStep.Create create)
    {
        if (_mirror.Expected(create))
        {
            Await(
                _engine.CreateNetworkAsync(create.Spec, CancellationToken.None),
                id => new Created(create, id),
                failure => new MirrorFailed(create, failure.Message));
        }
        else
        {
            Report(create, engineNetworkId: null);
        }
    }

    private void OnCreated(Created made)
    {
        _mirror.Created(made.Step, made.EngineNetworkId);
        Report(made.Step, made.EngineNetworkId);
    }

    private void Report(MirrorStep.Create create, string? engineNetworkId) =>
        _mesh.Mesh.Tell(new ReportMirror(create.Network, engineNetworkId));

    private void Retire(MirrorStep step, EngineNetwork network)
    {
        int failures = Queue.Failures(step.Key);
        Context.ActorOf(PropsFactory.Create(
            () => new RetireRequestActor(_engine, _mesh.Mesh, _options.Timeout, step, network, failures)));
    }

    private void Remove(MirrorStep step, string id) => Await(
        _engine.RemoveNetworkAsync(id, CancellationToken.None), () => new MirrorDone(step), failure => new MirrorFailed(step, failure.Message));

    private void RequestActor(MirrorStep step, string id, Func<EngineNetwork, IMeshRequest> request)
    {
        Context.ActorOf(PropsFactory.Create(() => new MirrorRequestActor(_engine, _mesh.Mesh, _options.Timeout, step, id, request)));
    }

    private static AdoptIpamOnlyNetwork RegisterIpamOnly(EngineNetwork network) =>
        network.Subnets is [var text] && Block.TryParse(text, out Block subnet)
            ? new(network.Id, subnet, network.Auxiliary, network.Gateways is [var gateway] && Ipv4.TryParse(gateway, out uint parsed) ? parsed : null)
            {
                Range = Block.TryParse(network.Range, out Block range) && range != subnet ? range : null,
            }
            : throw new EngineException(
                EngineFault.Refused,
                $"it has the subnets '{string.Join(", ", network.Subnets)}', but the mesh supports exactly one IPv4 subnet for it: create it again with one --subnet");

    private static NameNetwork Name(EngineNetwork network)
    {
        NetworkTraits attachable = network.Attachable ? NetworkTraits.Attachable : NetworkTraits.None;
        NetworkTraits gateway = network.Gateways is [_, ..] gateways && gateways.All(gateway => gateway.Length == 0) ? NetworkTraits.GatewayLeftOut : NetworkTraits.None;
        return new(network.Id, network.Name, network.Labels, NetworkTraits.FromDocker | attachable | gateway);
    }

    private void OnDone(MirrorStep step, string? conflict)
    {
        EngineNetwork? named = (step as MirrorStep.Announce)?.Engine ?? (step as MirrorStep.Rebind)?.Engine;
        if (named is not null && conflict is not null)
        {
            _mirror.Redefines(step, named, conflict);
            return;
        }

        if (step is MirrorStep.Discard discard)
        {
            Context.Parent.Tell(new Notice(DockerProblems.NetworkDiscarded.Raise(discard.Name, (network: discard.Name, reason: discard.Reason))));
        }
        if (step is MirrorStep.Evict evict)
        {
            Context.GetLogger().Info("{0}: {1}", evict.Cause, evict.Outcome);
        }

        _mirror.Succeeded(step);
    }

    private void OnGone(MirrorStep step, string engineNetworkId)
    {
        _mirror.Succeeded(step);
        _mirror.Vanished(engineNetworkId);
    }

    private void OnFailed(MirrorFailed failed)
    {
        _mirror.Failed(failed.Step, failed.Reason, Now, failed.IsQuarantined);
        // A network may have been bound before its creation failed, and only a listing shows that it does not exist.
        if (failed.Step is MirrorStep.Create create)
        {
            Report(create, engineNetworkId: null);
            Context.Parent.Tell(new ListingWanted());
        }
    }

    private void Appear(EngineNetwork network)
    {
        _mirror.Appeared(network);
        if (MirroredNetworks.Ignored(network) is [_, ..] ignored)
        {
            (string network, string what) values = (network.Name, string.Join(", ", ignored));
            Context.Parent.Tell(new Notice(DockerProblems.Ignored.Raise(network.Name, values)));
        }

        if (network.Driver != EngineNames.Driver)
        {
            // A mesh network cannot return while another network has its name.
            ProblemBoard.Of(Context.System).Withdraw(
                notice => notice.Type == DockerProblems.RemovalRefused && notice.Subject == network.Name);
            PublishSubnets();
        }
    }

    private void Vanish(EngineEvent destroyed)
    {
        _mirror.Vanished(destroyed.NetworkId);
        ProblemBoard.Of(Context.System).Withdraw(
            notice => notice.Type == DockerProblems.Ignored && !_mirror.EngineHas(notice.Subject));
        if (destroyed.Driver != EngineNames.Driver)
        {
            PublishSubnets();
        }
    }

    private void PublishSubnets() => Context.System.EventStream.Publish(_mirror.Subnets() with { Pools = _pools });

    private void Inspect(string engineNetworkId) => Await(
        _engine.InspectNetworkAsync(engineNetworkId, CancellationToken.None),
        network => network is null ? new AlreadyRemoved() : new Appeared(network),
        _ => new ListingWanted());

    private sealed record Appeared(EngineNetwork Network);

    private sealed record Created(MirrorStep.Create Step, string EngineNetworkId);

    private sealed record AlreadyRemoved;
}
