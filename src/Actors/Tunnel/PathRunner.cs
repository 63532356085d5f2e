using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Tunnel;

/// <summary>Runs <see cref="TunnelPaths"/> for the tunnel actor: reads the device, executes the effects, and logs the changes of paths.</summary>
/// <param name="answered">Sends to the actor, from any thread.</param>
internal sealed class PathRunner(ITunnelProbe probe, ITimeProvider clock, ILoggingAdapter log, Action<PingAnswered> answered) : IDisposable
{
    private ImmutableSortedDictionary<NodeId, PeerPath> _logged = ImmutableSortedDictionary<NodeId, PeerPath>.Empty;
    private MeshView? _view;
    private IDisposable? _watch;
    private string _lastError = "";

    public TunnelPaths Machine { get; } = new();

    /// <summary>The latest; null before the first.</summary>
    public LinkView? Links { get; set; }

    /// <summary>The latest; null before the first.</summary>
    public MeasuredMtus? Mtus { get; set; }

    /// <summary>What this host should publish; null while that is not known.</summary>
    public PathsRecord? Record => Links is null || _view is null ? null : Machine.RecordOf(Links, Mtus);

    public PathsStatus Status => Machine.Status(Links);

    /// <summary>As of the last tick.</summary>
    public ImmutableArray<Problem> Problems { get; private set; } = [];

    public void Follow(MeshView view)
    {
        Try(() =>
        {
            Machine.Follow(clock.MonotonicClock, view, probe.Read);
            _view = view;
        });
        if (!Machine.IsNeeded)
        {
            Problems = [];
            Dispose();
        }
    }

    /// <param name="apply">Reconciles the device with <see cref="TunnelPaths.Relays"/>, before the pings that test a new one.</param>
    public void Tick(Action apply)
    {
        List<TunnelEffect> effects = [];
        Try(() => effects = Machine.Tick(clock.MonotonicClock, probe.Read()));
        apply();
        if (!Machine.IsNeeded || _view is null)
        {
            return;
        }

        _watch ??= probe.Watch(number => answered(new(number, clock.MonotonicClock)));
        effects.ForEach(effect => Try(() => Execute(effect)));
        PathsStatus status = Status;
        Problems = [.. PathProblems.Of(_view, status, Links?.Silent ?? [])];
        Log(status, _view);
    }

    public void Answered(PingAnswered ping) => Machine.Answered(ping.At, ping.Number);

    public void Dispose()
    {
        _watch?.Dispose();
        _watch = null;
    }

    private void Execute(TunnelEffect effect)
    {
        switch (effect)
        {
            case TunnelEffect.Open open:
                probe.Open(open.Endpoint);
                break;
            case TunnelEffect.Dial dial:
                probe.Dial(dial.Peer, dial.Endpoint);
                break;
            case TunnelEffect.Ping ping:
                probe.Ping(ping.Source, ping.To, ping.Number);
                break;
        }
    }

    private void Log(PathsStatus status, MeshView view)
    {
        foreach ((NodeId peer, PeerPath path) in status.Peers)
        {
            PeerPath? former = _logged.GetValueOrDefault(peer);
            if ((path.Kind, path.Relay) != (former?.Kind ?? PathKind.None, former?.Relay) && (path.IsTunnelled || former?.IsTunnelled == true))
            {
                log.Info("the path to host {0} is {1}", view.Nodes[peer].Name, path switch
                {
                    { Relay: { } relay } => $"relayed by {view.Nodes.GetValueOrDefault(relay)?.Name}",
                    { Kind: PathKind.None } => "down",
                    _ => $"{path.Kind.ToString().ToLowerInvariant()}, to {path.Address}",
                });
            }
        }

        _logged = status.Peers;
    }

    /// <summary>The reconciler reports a device that does not answer; here the next tick tries again.</summary>
    private void Try(Action step)
    {
        try
        {
            step();
        }
        catch (IOException failure)
        {
            log.Log(failure.Message == _lastError ? LogLevel.DebugLevel : LogLevel.InfoLevel, cause: null, "the tunnel's paths cannot be tested: {0}", failure.Message);
            _lastError = failure.Message;
        }
    }
}

/// <param name="At">When the answer arrived, by the scheduler's monotonic clock.</param>
internal sealed record PingAnswered(uint Number, TimeSpan At);
