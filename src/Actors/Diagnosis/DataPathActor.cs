using MeshNet.Actors.Driver;
using MeshNet.Actors.Health;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Transport;
using MeshNet.Protocol.Diagnosis;

namespace MeshNet.Actors.Diagnosis;

/// <summary>
/// Probes the data paths that are in use, continuously, and reports those that are blocked. A probe tests one direction. Over gossip, the sender offers it and the receiver
/// says that it listens; the sender sends packets along the data path and says so; the receiver tells whether they arrived. So both learn the result, and the receiver
/// captures packets only for a round trip, which keeps the cost off the containers' traffic.
/// </summary>
public sealed class DataPathActor : MatchingActor, IWithTimers, IBlocks
{
    /// <summary>Bounds the work of a host that shares networks with very many.</summary>
    private const int AcceptedPerTickMax = 16;

    /// <summary>A listener whose sender fell silent is closed without a result.</summary>
    private const int ListenTicksMax = 3;

    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);

    /// <summary>The state is polled, because it changes with every container start in the mesh.</summary>
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(5);

    /// <summary>How much slower than gossip the data path may be. WireGuard may have to shake hands first.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    private readonly DataPathSetup _setup;
    private readonly DataPathHealth _health;
    private readonly ProblemReporter _problems = new(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SortedDictionary<(NodeId Peer, DataPath Path), ProbeTarget> _targets = [];
    private readonly SortedDictionary<(NodeId Peer, DataPath Path), ulong> _outgoing = [];
    private readonly SortedDictionary<(NodeId Peer, DataPath Path), Incoming> _incoming = [];
    private ImmutableArray<(NetworkView Network, SortedSet<NodeId> Peers)> _shared = [];
    private ImmutableArray<Problem> _reported = [];
    private MeshView? _view;
    private MembershipView? _members;
    private ulong _lastProbeId;
    private long _tick;
    private int _accepted;
    private string _lastError = "";

    private DataPathActor(DataPathSetup setup)
    {
        _setup = setup;
        _health = new(setup.Self);
        _lastProbeId = setup.FirstProbeId;
        Receive<Tick>(_ => OnTick());
        Receive<Refresh>(_ => _setup.Parts.Membership.Tell(new GetMembershipView()));
        Receive<Received>(received => OnMessage(received.From, (PathAsk)received.Message));
        Receive<MembershipView>(OnMembers);
        Receive<MeshView>(OnView);
        Receive<DriverStatus>(Retarget);
        // While the state database is unwritable, the last targets stay.
        Receive<Refused>(_ => { });
    }

    public static Props Props(DataPathSetup setup) => BackOffSupervisor.Create(() => new DataPathActor(setup));

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Refresh), new Refresh(), RefreshInterval);

    protected override void PostStop()
    {
        _problems.Clear();
        foreach (Incoming incoming in _incoming.Values)
        {
            incoming.Listener.Dispose();
        }
    }

    private void OnTick()
    {
        _accepted = 0;
        _tick++;
        foreach (((NodeId, DataPath) path, Incoming incoming) in _incoming.ToArray())
        {
            if (Now - incoming.SentAt >= Grace)
            {
                Conclude(path, incoming);
            }
            else if (_tick - incoming.OfferedTick > ListenTicksMax)
            {
                StopListening(path);
            }
        }

        foreach ((NodeId, DataPath) path in _health.Tick())
        {
            Send(path, _outgoing[path] = ++_lastProbeId, PathStage.Offer);
        }

        Report();
        if (_targets.Count == 0 && _incoming.Count == 0)
        {
            Timers.Cancel(nameof(Tick));
        }
    }

    private void OnMembers(MembershipView members)
    {
        _members = members;
        _setup.Parts.Actors.Mesh.Tell(GetMeshView.Instance);
    }

    private void OnView(MeshView view)
    {
        _shared = ReferenceEquals(view, _view) ? _shared : ProbeTarget.SharedNetworks(view);
        _view = view;
        if (_shared.Any(shared => ProbeTarget.IsDirect(shared.Network)))
        {
            _setup.Parts.Actors.Driver.Tell(new GetDriverStatus());
        }
        else
        {
            Retarget(driver: null);
        }
    }

    private void Retarget(DriverStatus? driver)
    {
        if (_view is null || _members is null)
        {
            return;
        }

        _targets.Clear();
        foreach (ProbeTarget target in ProbeTarget.Of(_view, _shared, _members, driver))
        {
            _targets.TryAdd((target.Peer, target.Path), target);
        }

        _health.Follow([.. _targets.Keys]);
        foreach ((NodeId, DataPath) unused in _outgoing.Keys.Where(path => !_targets.ContainsKey(path)).ToArray())
        {
            _outgoing.Remove(unused);
        }

        if (_targets.Count > 0 && !Timers.IsTimerActive(nameof(Tick)))
        {
            Timers.StartPeriodicTimer(nameof(Tick), new Tick(), TickInterval);
        }
    }

    /// <summary>A host takes part only in probes of paths that it uses itself, so its VXLAN firewall already knows the sender.</summary>
    private void OnMessage(NodeId from, PathAsk message)
    {
        (NodeId, DataPath) path = (from, message.Path);
        if (!_targets.TryGetValue(path, out ProbeTarget? target))
        {
            return;
        }

        bool isOurs = _outgoing.TryGetValue(path, out ulong offered) && offered == message.ProbeId;
        switch (message.Stage)
        {
            case PathStage.Offer when _accepted++ < AcceptedPerTickMax:
                StopListening(path);
                Answer(path, message.ProbeId, PathStage.Listening, () => _incoming[path] = new(message.ProbeId, _setup.Probe.Listen(target, message.ProbeId), _tick));
                break;
            case PathStage.Listening when isOurs:
                Answer(path, message.ProbeId, PathStage.Sent, () => _setup.Probe.Send(target, message.ProbeId));
                break;
            case PathStage.Sent when _incoming.TryGetValue(path, out Incoming? incoming) && incoming.ProbeId == message.ProbeId:
                _incoming[path] = incoming with { SentAt = Now };
                if (incoming.Listener.HasArrived)
                {
                    Conclude(path, incoming);
                }

                break;
            case PathStage.Arrived or PathStage.Lost when isOurs:
                _outgoing.Remove(path);
                _health.Record(path, isInbound: false, message.Stage == PathStage.Arrived);
                break;
        }
    }

    /// <summary>Takes a step and tells the peer. If this host cannot, the probe ends without a result: the kernel's state has its own problems.</summary>
    private void Answer((NodeId Peer, DataPath Path) path, ulong probeId, PathStage stage, Action step)
    {
        try
        {
            step();
            Send(path, probeId, stage);
        }
        catch (IOException failure)
        {
            _log.Log(failure.Message == _lastError ? LogLevel.DebugLevel : LogLevel.InfoLevel, cause: null, "a data path cannot be probed: {0}", failure.Message);
            _lastError = failure.Message;
        }
    }

    private void Conclude((NodeId Peer, DataPath Path) path, Incoming incoming)
    {
        bool hasArrived = incoming.Listener.HasArrived;
        _health.Record(path, isInbound: true, hasArrived);
        Send(path, incoming.ProbeId, hasArrived ? PathStage.Arrived : PathStage.Lost);
        StopListening(path);
    }

    private void StopListening((NodeId, DataPath) path)
    {
        if (_incoming.Remove(path, out Incoming? incoming))
        {
            incoming.Listener.Dispose();
        }
    }

    private void Send((NodeId Peer, DataPath Path) path, ulong probeId, PathStage stage) =>
        _setup.Parts.Transport.Tell(new SendTo(path.Peer, new PathAsk(probeId, stage, PaddingBytes: 0) { Path = path.Path }));

    /// <summary>One problem for each kind of path: one firewall rule blocks the paths to all hosts.</summary>
    private void Report()
    {
        ImmutableArray<Problem> problems = [.. _health.Blocked.GroupBy(blocked => blocked.Path).Select(same => same.Key switch
        {
            DataPath.Vxlan => DataPathProblems.VxlanBlocked.Raise("", $"{_setup.VxlanPort}", Where(same)),
            DataPath.WireGuard => DataPathProblems.WireGuardBlocked.Raise("", $"{_setup.WireGuardPort}", Where(same)),
            _ => DataPathProblems.DirectBlocked.Raise("", Where(same)),
        })];
        foreach (Problem problem in problems.Except(_reported))
        {
            _log.Warning("{0}", problem);
        }

        _reported = problems;
        _problems.Report(problems);
    }

    private string Where(IEnumerable<BlockedPath> blocked) => string.Join(
        ", and ",
        from path in blocked
        group _targets[(path.Peer, path.Path)].Name by (path.IsInbound, path.IsOutbound) into same
        let hosts = Printable.List([.. same.Order(StringComparer.Ordinal)])
        orderby same.Key
        select !same.Key.IsOutbound ? $"from {hosts} to this host" : same.Key.IsInbound ? $"in both directions between this host and {hosts}" : $"from this host to {hosts}");

    private sealed record Incoming(ulong ProbeId, IProbeListener Listener, long OfferedTick, TimeSpan? SentAt = null);

    private sealed record Tick;

    private sealed record Refresh;
}

/// <param name="FirstProbeId">Random, so that no two hosts' probes have the same id.</param>
public sealed record DataPathSetup(NodeId Self, MeshNodeParts Parts, IDataPathProbe Probe, int VxlanPort, int WireGuardPort, ulong FirstProbeId);
