namespace MeshNet.Actors.Paths;

/// <summary>A path probe started on this host, and its results so far.</summary>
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

    /// <summary>A packet arrived at the VXLAN port.</summary>
    public void Heard(IPAddress source, ulong probeId)
    {
        if (probeId != ProbeId)
        {
            return;
        }

        foreach ((NodeId peer, _) in _wanted.Peers.Where(peer => source.Equals(peer.Value)))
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

/// <summary>A probe started by another host, and what has arrived from it.</summary>
internal sealed class IncomingPortTest(ulong probeId, IPAddress? address)
{
    public ulong ProbeId => probeId;

    /// <summary>Null for a pair that is not plain.</summary>
    public IPAddress? Address => address;

    public bool DatagramHeard { get; set; }

    public bool VxlanHeard { get; set; }
}
