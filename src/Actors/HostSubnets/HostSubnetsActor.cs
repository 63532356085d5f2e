namespace MeshNet.Actors.HostSubnets;

/// <summary>
/// Tells the mesh which subnets are already in use on this host: by its routes, whose changes the kernel reports, and by its engine's
/// other networks, as the watch over the engine lists them.
/// </summary>
public sealed class HostSubnetsActor : TaskActor, IWithTimers
{
    private const string LookTimer = "look";
    private const string RoundTimer = "round";

    /// <summary>Routes change in bursts: one look covers all changes within this time.</summary>
    private static readonly TimeSpan Calm = TimeSpan.FromMilliseconds(100);

    /// <summary>By then a change whose event was lost is found, and what the mesh refused is told again.</summary>
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(30);

    private readonly IHostRoutes _routes;
    private readonly IActorRef _mesh;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly CancellationTokenSource _ending = new();
    private HostSubnetsRecord? _seen;

    /// <summary>Null until the engine has listed its networks: what the mesh knows of an earlier life of the daemon stands until then.</summary>
    private EngineSubnets? _engine;
    private HostSubnetsRecord? _told;
    private bool _isWatching;
    private string _error = "";

    public HostSubnetsActor(IHostRoutes routes, IActorRef mesh)
    {
        _routes = routes;
        _mesh = mesh;
        Receive<Look>(_ => Await(_routes.ListAsync(), seen => new Seen(seen), failure => new Failed(failure.Message, WatchEnded: false)));
        Receive<Changed>(_ => LookAfter(Calm));
        Receive<Watched>(_ => _isWatching = false);
        Receive<Seen>(seen => OnSeen(seen.Routes));
        Receive<EngineSubnets>(engine =>
        {
            _engine = engine;
            Tell();
        });
        Receive<NextRound>(_ =>
        {
            // An engine that has not come in all this time is away, and its bridges still have their routes.
            _engine ??= new([], []);
            OnRound();
        });
        Receive<Failed>(OnFailed);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _told = null);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<EngineSubnets>(Self);
        Context.System.EventStream.Publish(new EngineSubnetsWanted());
        Timers.StartPeriodicTimer(RoundTimer, new NextRound(), Round);
        OnRound();
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _ending.Cancel();
        _ending.Dispose();
    }

    private void OnRound()
    {
        if (!_isWatching)
        {
            _isWatching = true;
            IActorRef self = Self;
            Await(
                _routes.WatchAsync(() => self.Tell(new Changed()), _ending.Token),
                () => new Watched(),
                failure => new Failed($"the watch over them broke: {failure.Message}", WatchEnded: true));
        }

        LookAfter(TimeSpan.Zero);
    }

    private void LookAfter(TimeSpan time)
    {
        if (!Timers.IsTimerActive(LookTimer))
        {
            Timers.StartSingleTimer(LookTimer, new Look(), time);
        }
    }

    private void OnSeen(HostSubnetsRecord routes)
    {
        _error = "";
        _seen = routes;
        Tell();
    }

    private void OnFailed(Failed failed)
    {
        _isWatching = _isWatching && !failed.WatchEnded;
        if (failed.Reason != _error)
        {
            _error = failed.Reason;
            _log.Warning("changes of this host's routes are not known for {0:0} s: {1}", Round.TotalSeconds, failed.Reason);
        }
    }

    private void Tell()
    {
        if (_seen is not { } seen || _engine is not { } engine)
        {
            return;
        }

        HostSubnetsRecord taken = TakenSubnets.Of(seen, engine);
        if (_told is { } told && told.Subnets.SequenceEqual(taken.Subnets) && told.Ipv6.SequenceEqual(taken.Ipv6))
        {
            return;
        }

        _told = taken;
        _mesh.Tell(new DescribeHostSubnets(taken));
    }

    private sealed record Look;

    private sealed record Changed;

    private sealed record Watched;

    private sealed record NextRound;

    private sealed record Seen(HostSubnetsRecord Routes);

    private sealed record Failed(string Reason, bool WatchEnded);
}
