namespace MeshNet.Actors.Paths;

/// <summary>A port test started on this host, and its results so far.</summary>
internal sealed class PortTest
{
    private readonly TestPorts _wanted;
    private readonly DateTimeOffset _began;
    private readonly TimeSpan _beganMonotonic;
    private readonly SortedDictionary<NodeId, PortReport> _reports = [];

    public PortTest(TestPorts wanted, IActorRef asker, ITimeProvider time)
    {
        _wanted = wanted;
        _began = time.Now;
        _beganMonotonic = time.MonotonicClock;
        Asker = asker;
        foreach (NodeId peer in wanted.Peers.Keys)
        {
            _reports[peer] = new PortReport(peer, Stream: false, DatagramIn: false, DatagramOut: null, VxlanIn: false, VxlanOut: null, Clock: null);
        }
    }

    public IActorRef Asker { get; }

    public ulong ProbeId => _wanted.ProbeId;

    /// <summary>One for all peers; null if none is plain, or this host cannot listen.</summary>
    public IProbeListener? Listener { get; init; }

    /// <summary>Null for a host whose VXLAN port is not probed.</summary>
    public IPAddress? AddressOf(NodeId peer) => _wanted.Peers.GetValueOrDefault(peer);

    /// <summary>Records that a peer is listening, with the time it read between request and reply.</summary>
    public void Ready(NodeId peer, DateTimeOffset? clock, TimeSpan monotonicNow) => Change(peer, report => report with
    {
        Stream = true,
        Clock = clock is { } there ? ClockOffset.Of(_began, there, monotonicNow - _beganMonotonic) : null,
    });

    public void Heard(NodeId peer, PathAnswer answer) => Change(peer, report => answer.Stage == PathStage.Report
        ? report with { DatagramOut = answer.DatagramHeard, VxlanOut = answer.VxlanHeard }
        : report with { DatagramIn = true });

    /// <summary>Call it at every answer: the packets of many peers would overflow the listener's queue.</summary>
    public void ReadListener()
    {
        IReadOnlyList<IPAddress> sources = Listener?.TakeSources() ?? [];
        foreach ((NodeId peer, _) in _wanted.Peers.Where(peer => sources.Contains(peer.Value)))
        {
            Change(peer, report => report with { VxlanIn = true });
        }
    }

    public PortReports ToReports() => new([.. _reports.Values]);

    private void Change(NodeId peer, Func<PortReport, PortReport> change)
    {
        if (_reports.TryGetValue(peer, out PortReport? report))
        {
            _reports[peer] = change(report);
        }
    }
}

/// <summary>A port test started by another host, and what has arrived from it.</summary>
/// <param name="Address">Null for a pair that is not plain.</param>
internal sealed record IncomingPortTest(ulong ProbeId, IPAddress? Address, IProbeListener? Listener)
{
    public bool DatagramHeard { get; set; }
}
