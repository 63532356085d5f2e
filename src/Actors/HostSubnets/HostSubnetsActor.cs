using MeshNet.Actors.MeshNode;

namespace MeshNet.Actors.HostSubnets;

/// <summary>Reports to the mesh which subnets are already in use on this host, by kernel routes or by other Docker networks.</summary>
public sealed class HostSubnetsActor : TaskActor, IWithTimers
{
    private const string ScanTimer = "scan";
    private const string RoundTimer = "round";

    /// <summary>Routes change in bursts: one scan covers all changes within this delay.</summary>
    private static readonly TimeSpan Debounce = TimeSpan.FromMilliseconds(100);

    /// <summary>The resync interval: catches lost events and retries a refused report.</summary>
    private static readonly TimeSpan ResyncInterval = TimeSpan.FromSeconds(30);

    private readonly IHostRoutes _routes;
    private readonly IActorRef _mesh;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly CancellationTokenSource _ending = new();
    private HostSubnetsRecord? _seen;

    /// <summary>Null until Docker has listed its networks. Until then the mesh keeps the previous daemon's report.</summary>
    private EngineSubnets? _engine;
    private HostSubnetsRecord? _reported;
    private bool _isWatching;
    private string _error = "";

    public HostSubnetsActor(IHostRoutes routes, IActorRef mesh)
    {
        _routes = routes;
        _mesh = mesh;
        Receive<Scan>(_ => Await(_routes.ListAsync(), seen => new Seen(seen), failure => new Failed(failure.Message, WatchEnded: false)));
        Receive<Changed>(_ => ScanAfter(Debounce));
        Receive<Watched>(_ => _isWatching = false);
        Receive<Seen>(seen => OnSeen(seen.Routes));
        Receive<EngineSubnets>(engine =>
        {
            _engine = engine;
            Report();
        });
        Receive<NextRound>(_ =>
        {
            // Docker is down if it has not reported by now; the routes still cover its bridges.
            _engine ??= new([], []);
            OnRound();
        });
        Receive<Failed>(OnFailed);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(_ => _reported = null);
    }

    public static FeatureActor Feature(IHostRoutes routes) => FeatureActor.Of("host-subnets", (_, parts) => new HostSubnetsActor(routes, parts.Mesh));

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<EngineSubnets>(Self);
        Context.System.EventStream.Publish(new EngineSubnetsWanted());
        Timers.StartPeriodicTimer(RoundTimer, new NextRound(), ResyncInterval);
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
                failure => new Failed($"the route watch failed: {failure.Message}", WatchEnded: true));
        }

        ScanAfter(TimeSpan.Zero);
    }

    private void ScanAfter(TimeSpan time)
    {
        if (!Timers.IsTimerActive(ScanTimer))
        {
            Timers.StartSingleTimer(ScanTimer, new Scan(), time);
        }
    }

    private void OnSeen(HostSubnetsRecord routes)
    {
        _error = "";
        _seen = routes;
        Report();
    }

    private void OnFailed(Failed failed)
    {
        _isWatching = _isWatching && !failed.WatchEnded;
        if (failed.Reason != _error)
        {
            _error = failed.Reason;
            _log.Warning("changes to this host's routes may go unnoticed for {0:0} s: {1}", ResyncInterval.TotalSeconds, failed.Reason);
        }
    }

    private void Report()
    {
        if (_seen is not { } seen || _engine is not { } engine)
        {
            return;
        }

        HostSubnetsRecord taken = TakenSubnets.Of(seen, engine);
        if (_reported is { } reported && reported.Subnets.SequenceEqual(taken.Subnets) && reported.Ipv6.SequenceEqual(taken.Ipv6))
        {
            return;
        }

        _reported = taken;
        _mesh.Tell(new DescribeHostSubnets(taken));
    }

    private sealed record Scan;

    private sealed record Changed;

    private sealed record Watched;

    private sealed record NextRound;

    private sealed record Seen(HostSubnetsRecord Routes);

    private sealed record Failed(string Reason, bool WatchEnded);
}
