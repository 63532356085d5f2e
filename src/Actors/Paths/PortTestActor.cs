using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Transport;
using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Paths;

/// <summary>
/// Tests the ports of other hosts in both directions, when doctor or trace asks. A TCP request asks the peer to listen; then each side sends a UDP datagram and a packet to
/// the VXLAN port, and the peer reports over TCP what it received. The first reply is immediate and is used to compare clocks. It is apart from <see cref="PathsActor"/>
/// because it must also answer while a call of that actor to the kernel hangs.
/// </summary>
public sealed class PortTestActor : TransportReceiver, IWithTimers
{
    /// <summary>Larger than any datagram, which forces the message onto TCP.</summary>
    private const int StreamPaddingBytes = 70_000;

    /// <summary>Gossip with a host behind NAT never uses TCP. This is enough for its acknowledged segments, and spares the relay.</summary>
    private const int SegmentsPaddingBytes = 2_000;

    private const int IncomingProbesMax = 64;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(1);

    private readonly IActorRef _transport;
    private readonly IActorRef? _mesh;
    private readonly IProbeSockets _sockets;
    private readonly Func<IPAddress> _own;
    private readonly ITimeProvider _time = Context.System.Scheduler;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SortedDictionary<NodeId, IncomingPortTest> _incoming = [];
    private MeshView? _view;
    private PortTest? _run;

    private PortTestActor(IActorRef transport, IProbeSockets sockets, Func<IPAddress> own, IActorRef paths, IActorRef? mesh)
    {
        (_transport, _sockets, _own, _mesh) = (transport, sockets, own, mesh);
        Receive<TestPorts>(Begin);
        Receive<Received>(paths.Tell, received => received.Message is PathAsk { Stage: >= PathStage.Offer });
        Receive<Received>(OnReceived);
        Receive<MeshView>(view => _view = view.Revision < _view?.Revision ? _view : view);
        // While the state database is unwritable, the next published view supplies the addresses.
        Receive<Refused>(_ => { });
        Receive<ReportDue>(Report);
        Receive<RunEnds>(_ => End());
    }

    /// <param name="own">This host's underlay address, which may change.</param>
    /// <param name="paths">The <see cref="PathsActor"/>, whose messages have the same wire type, so that earlier versions ignore them without counting a drop.</param>
    /// <param name="mesh">Answers <see cref="GetMeshView"/>.</param>
    public static Props Props(IActorRef transport, IProbeSockets sockets, Func<IPAddress> own, IActorRef paths, IActorRef? mesh = null) =>
        BackOffSupervisor.Create(() => new PortTestActor(transport, sockets, own, paths, mesh));

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _transport.Tell(new Register(WireType.PathAsk, WireType.PathAnswer, Self));
        Context.System.EventStream.Subscribe<MeshView>(Self);
        _mesh?.Tell(GetMeshView.Instance);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _run?.Listener?.Dispose();
        _incoming.Values.ToList().ForEach(incoming => incoming.Listener?.Dispose());
    }

    /// <summary>
    /// Where plain VXLAN to the sender goes, which need not be where its gossip comes from. Null for a pair that is not plain: the sender's address may then be that of
    /// some other machine at this site.
    /// </summary>
    private IPAddress? VtepOf(Received received) => _view is { } view && view.Nodes.ContainsKey(view.Self) && view.Nodes.ContainsKey(received.From)
        ? (new HostPaths(view).To(received.From) as VxlanRoute.Plain)?.Vtep
        : AreOpen(received.From) ? received.Source.Address : null;

    private bool AreOpen(NodeId peer) => _view is not { } view || (new HostPaths(view) is var hosts && hosts.IsOpen(view.Self) && hosts.IsOpen(peer));

    private int PaddingFor(NodeId peer) => AreOpen(peer) ? StreamPaddingBytes : SegmentsPaddingBytes;

    private void Begin(TestPorts wanted)
    {
        if (_run is not null)
        {
            Sender.Tell(new Refused("the paths to the other hosts are already being tested: try again in a moment", RefusalCode.Unavailable));
            return;
        }

        (NodeId first, IPAddress? address) = wanted.Peers.FirstOrDefault(peer => peer.Value is not null);
        _run = new PortTest(wanted, Sender, _time) { Listener = Listen(first, address, wanted.ProbeId) };
        foreach (NodeId peer in wanted.Peers.Keys)
        {
            _transport.Tell(new SendTo(peer, new PathAsk(wanted.ProbeId, PathStage.Prepare, PaddingFor(peer))));
        }

        Timers.StartSingleTimer(nameof(RunEnds), new RunEnds(), Timeout);
    }

    private void OnReceived(Received received)
    {
        switch (received.Message)
        {
            case PathAsk { Stage: PathStage.Prepare } ask when _incoming.Count < IncomingProbesMax || _incoming.ContainsKey(received.From):
                Accept(received.From, VtepOf(received), ask.ProbeId);
                break;
            case PathAsk { Stage: PathStage.Datagram } ask when Incoming(received.From, ask.ProbeId) is { } incoming:
                incoming.DatagramHeard = true;
                break;
            case PathAnswer { Stage: PathStage.Ready } answer when _run?.ProbeId == answer.ProbeId:
                _run.Ready(received.From, answer.Clock, _time.MonotonicClock);
                _transport.Tell(new SendTo(received.From, new PathAsk(answer.ProbeId, PathStage.Datagram, PaddingBytes: 0)));
                SendPackets(received.From, _run.AddressOf(received.From), answer.ProbeId);
                break;
            case PathAnswer answer when _run?.ProbeId == answer.ProbeId:
                _run.Heard(received.From, answer);
                _run.ReadListener();
                break;
        }
    }

    private void Accept(NodeId from, IPAddress? address, ulong probeId)
    {
        _incoming.GetValueOrDefault(from)?.Listener?.Dispose();
        _incoming[from] = new(probeId, address, Listen(from, address, probeId));
        _transport.Tell(new SendTo(from, new PathAnswer(probeId, PathStage.Ready, false, false, PaddingFor(from), _time.Now)));
        _transport.Tell(new SendTo(from, new PathAnswer(probeId, PathStage.Datagram, false, false, PaddingBytes: 0, Clock: null)));
        SendPackets(from, address, probeId);
        Timers.StartSingleTimer((from, probeId), new ReportDue(from, probeId), ReportDelay);
    }

    private void Report(ReportDue due)
    {
        if (Incoming(due.Peer, due.ProbeId) is { } incoming)
        {
            _incoming.Remove(due.Peer);
            using IProbeListener? listener = incoming.Listener;
            bool hasArrived = listener?.TakeSources().Contains(incoming.Address) == true;
            _transport.Tell(new SendTo(due.Peer, new PathAnswer(due.ProbeId, PathStage.Report, incoming.DatagramHeard, hasArrived, PaddingFor(due.Peer), Clock: null)));
        }
    }

    private void End()
    {
        PortTest run = _run!;
        _run = null;
        run.ReadListener();
        run.Listener?.Dispose();
        run.Asker.Tell(run.ToReports());
    }

    private IncomingPortTest? Incoming(NodeId peer, ulong probeId) => _incoming.GetValueOrDefault(peer) is { } incoming && incoming.ProbeId == probeId ? incoming : null;

    private void SendPackets(NodeId peer, IPAddress? to, ulong probeId)
    {
        IPAddress? from = _view is { } view && new HostPaths(view).LinkBetween(view.Self, peer)?.Local is { } local
            && !local.Equals(view.Nodes.GetValueOrDefault(view.Self)?.Vtep) ? local : null;
        Try(to, address => _sockets.Send(new(probeId, new(peer, ProbePath.Vxlan, address) { Source = from ?? _own() }, ProbePurpose.Liveness, Bytes: 0)));
    }

    private IProbeListener? Listen(NodeId peer, IPAddress? from, ulong probeId)
    {
        IProbeListener? listener = null;
        Try(from, address => listener = _sockets.Listen(new(peer, ProbePath.Vxlan, address), probeId));
        return listener;
    }

    /// <summary>Skips a pair that is not plain. After a failure the probe is reported as lost, and the log says why.</summary>
    private void Try(IPAddress? address, Action<IPAddress> step)
    {
        try
        {
            if (address is not null)
            {
                step(address);
            }
        }
        catch (IOException failure)
        {
            _log.Warning("the VXLAN port cannot be tested: {0}", failure.Message);
        }
    }

    private sealed record ReportDue(NodeId Peer, ulong ProbeId);

    private sealed record RunEnds;
}
