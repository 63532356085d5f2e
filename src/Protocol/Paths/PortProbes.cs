namespace MeshNet.Protocol.Paths;

/// <summary>
/// Tests the ports of other hosts in both directions, when doctor or trace asks. A TCP request asks the peer to listen; then each side sends a UDP datagram and a packet to
/// the VXLAN port, and the peer reports over TCP what it received. The first reply is immediate and is used to compare clocks.
/// </summary>
internal sealed class PortProbes(ProbeContext context, LinkContext links)
{
    /// <summary>In <c>meshnet doctor --all</c>, every other host tests this one at the same time.</summary>
    private const int IncomingMax = 128;

    /// <summary>Tests that wait for their turn, because a peer takes part in one test of this host at a time.</summary>
    private const int WaitingMax = 4;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly SortedDictionary<NodeId, IncomingPortTest> _incoming = [];

    /// <summary>With the difference between the time of day and the monotonic clock.</summary>
    private readonly Queue<(ulong Request, TestPorts Wanted, DateTimeOffset ClockBase)> _waiting = [];
    private PortTest? _run;

    /// <summary>The latest; null before the first.</summary>
    public MeshView? View { get; set; }

    public TimeSpan? NextDue => _incoming.Values.Select(incoming => incoming.ReportAt).Append(_run?.EndsAt).Min();

    public void Begin(DateTimeOffset timeOfDay, ulong request, TestPorts wanted)
    {
        if (_waiting.Count == WaitingMax)
        {
            Add(new PathEffect.Reply(request, new Refused("the paths to the other hosts are already being tested: try again in a moment", RefusalCode.Unavailable)));
            return;
        }

        if (_run is not null)
        {
            _waiting.Enqueue((request, wanted, timeOfDay - context.Now));
            return;
        }

        // One listener serves all peers.
        (NodeId first, IPAddress? address) = wanted.Peers.FirstOrDefault(peer => peer.Value is not null);
        _run = new(request, wanted, Listen(first, address, wanted.ProbeId), timeOfDay, context.Now);
        _run.EndsAt = _run.IsComplete ? context.Now : context.Now + Timeout;
        foreach (NodeId peer in wanted.Peers.Keys)
        {
            Send(peer, new PathAsk(wanted.ProbeId, PathStage.Prepare));
        }
    }

    public void Receive(DateTimeOffset timeOfDay, NodeId from, IPAddress source, IWireMessage message)
    {
        switch (message)
        {
            case PathAsk { Stage: PathStage.Prepare } ask when _incoming.Count < IncomingMax || _incoming.ContainsKey(from):
                Accept(timeOfDay, from, VtepOf(from, source), ask.ProbeId);
                break;
            case PathAsk { Stage: PathStage.Datagram } ask when _incoming.GetValueOrDefault(from) is { } incoming && incoming.Listener.ProbeId == ask.ProbeId:
                incoming.DatagramHeard = true;
                break;
            case PathAnswer { Stage: PathStage.Ready } answer when _run?.Listener.ProbeId == answer.ProbeId:
                _run.Ready(from, answer.Clock, context.Now);
                Send(from, new PathAsk(answer.ProbeId, PathStage.Datagram));
                SendPackets(from, _run.AddressOf(from), answer.ProbeId);
                break;
            case PathAnswer answer when _run?.Listener.ProbeId == answer.ProbeId:
                _run.Heard(from, answer);

                // At every answer, because the packets of many peers would overflow the listener's queue.
                Read(_run.Listener, isLast: false);
                break;
        }
    }

    public void Advance()
    {
        foreach (IncomingPortTest incoming in _incoming.Values.Where(incoming => context.Now >= incoming.ReportAt))
        {
            incoming.ReportAt = null;
            Read(incoming.Listener, isLast: true);
        }

        if (context.Now >= _run?.EndsAt)
        {
            _run!.EndsAt = null;
            Read(_run.Listener, isLast: true);
        }
    }

    public void Take(Captured captured)
    {
        ListenerId listener = captured.Read.Listener;
        if (_run is { } run && run.Listener == listener)
        {
            run.Captured(captured.Sources);
            if (captured.Read.IsLast || run.IsComplete)
            {
                End(run.ToReports());
                BeginNext();
            }
        }
        else if (_incoming.GetValueOrDefault(listener.Peer) is { } incoming && incoming.Listener == listener)
        {
            _incoming.Remove(listener.Peer);
            Add(new PathEffect.StopListening(listener));
            bool hasArrived = captured.Sources.Contains(incoming.Address);
            Send(listener.Peer, new PathAnswer(listener.ProbeId, PathStage.Report, incoming.DatagramHeard, hasArrived, Clock: null));
        }
    }

    public void Abort(Refused refusal)
    {
        _incoming.Clear();
        if (_run is not null)
        {
            End(refusal);
        }

        while (_waiting.TryDequeue(out (ulong Request, TestPorts, DateTimeOffset) waiting))
        {
            Add(new PathEffect.Reply(waiting.Request, refusal));
        }
    }

    private void BeginNext()
    {
        if (_waiting.TryDequeue(out (ulong Request, TestPorts Wanted, DateTimeOffset ClockBase) next))
        {
            Begin(next.ClockBase + context.Now, next.Request, next.Wanted);
        }
    }

    private void End(object reply)
    {
        Add(new PathEffect.StopListening(_run!.Listener));
        Add(new PathEffect.Reply(_run.Request, reply));
        _run = null;
    }

    private void Accept(DateTimeOffset timeOfDay, NodeId from, IPAddress? address, ulong probeId)
    {
        if (_incoming.GetValueOrDefault(from) is { } former)
        {
            Add(new PathEffect.StopListening(former.Listener));
        }

        _incoming[from] = new(address, Listen(from, address, probeId)) { ReportAt = context.Now + PortTest.ReportDelay };
        Send(from, new PathAnswer(probeId, PathStage.Ready, false, false, timeOfDay));
        Send(from, new PathAnswer(probeId, PathStage.Datagram, false, false, Clock: null));
        SendPackets(from, address, probeId);
    }

    /// <summary>
    /// Where plain VXLAN to the sender goes, which need not be where its gossip comes from. Null for a pair that is not plain: the sender's address may then be that of
    /// some other machine at this site.
    /// </summary>
    private IPAddress? VtepOf(NodeId from, IPAddress source) => View is { } view && view.Nodes.ContainsKey(view.Self) && view.Nodes.ContainsKey(from)
        ? (new HostPaths(view).To(from) as VxlanRoute.Plain)?.Vtep
        : AreOpen(from) ? source : null;

    private bool AreOpen(NodeId peer) => View is not { } view || (new HostPaths(view) is var hosts && hosts.IsOpen(view.Self) && hosts.IsOpen(peer));

    /// <param name="to">Null for a pair that is not plain, which gets none.</param>
    private void SendPackets(NodeId peer, IPAddress? to, ulong probeId)
    {
        if (to is null)
        {
            return;
        }

        IPAddress? linked = View is { } view && new HostPaths(view).LinkBetween(view.Self, peer)?.Local is { } local
            && !local.Equals(view.Nodes.GetValueOrDefault(view.Self)?.Vtep) ? local : null;
        Add(new PathProbe(probeId, new(peer, ProbePath.Vxlan, to) { Source = linked ?? links.Underlay.Own ?? links.Self.Address.Address }, ProbePurpose.Liveness, Bytes: 0));
    }

    /// <param name="from">Null for a pair that is not plain, whose listener is never opened and so captures nothing.</param>
    private ListenerId Listen(NodeId peer, IPAddress? from, ulong probeId)
    {
        if (from is not null)
        {
            Add(new PathEffect.Listen(new(peer, ProbePath.Vxlan, from), probeId));
        }

        return new(peer, ProbePath.Vxlan, probeId);
    }

    private void Read(ListenerId listener, bool isLast) => Add(new PathEffect.ReadListener(listener, isLast) { WantsSources = true });

    private void Send(NodeId peer, IWireMessage message) => Add(new PathEffect.Notify { Then = (peer, message) });

    private void Add(PathEffect effect) => context.AddForTest(effect);
}
