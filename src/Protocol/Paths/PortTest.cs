namespace MeshNet.Protocol.Paths;

/// <summary>A port test started on this host, and its results so far.</summary>
/// <param name="began">The time of day.</param>
internal sealed class PortTest(ulong request, TestPorts wanted, ListenerId listener, DateTimeOffset began, TimeSpan beganMonotonic)
{
    /// <summary>How long a peer listens before it reports.</summary>
    public static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(1);

    /// <summary>The peers that may have stopped listening before this host's packets arrived.</summary>
    private readonly SortedSet<NodeId> _late = [];

    private readonly SortedDictionary<NodeId, PortReport> _reports = new(wanted.Peers.Keys.ToDictionary(
        peer => peer, peer => new PortReport(peer, Stream: false, DatagramIn: false, DatagramOut: null, VxlanIn: false, VxlanOut: null, Clock: null)));

    public ulong Request => request;

    public ListenerId Listener => listener;

    /// <summary>Null once the listener is being read for the last time.</summary>
    public TimeSpan? EndsAt { get; set; }

    /// <summary>Everything that the peers send has arrived, so waiting for the timeout would add nothing.</summary>
    public bool IsComplete => _reports.All(one => one.Value is { Stream: true, DatagramIn: true, DatagramOut: not null }
        && (one.Value.VxlanIn || AddressOf(one.Key) is null));

    /// <summary>Null for a host whose VXLAN port is not probed.</summary>
    public IPAddress? AddressOf(NodeId peer) => wanted.Peers.GetValueOrDefault(peer);

    /// <summary>Records that a peer is listening, with the time it read between request and reply.</summary>
    public void Ready(NodeId peer, DateTimeOffset? clock, TimeSpan monotonicNow)
    {
        TimeSpan waited = monotonicNow - beganMonotonic;
        if (waited > ReportDelay * 0.75)
        {
            _late.Add(peer);
        }

        Change(peer, report => report with
        {
            Stream = true,
            Clock = clock is { } there ? ClockOffset.Of(began, there, waited) : null,
        });
    }

    public void Heard(NodeId peer, PathAnswer answer) => Change(peer, report => answer.Stage switch
    {
        not PathStage.Report => report with { DatagramIn = true },

        // What a late peer has missed may have come after its report.
        _ when _late.Contains(peer) && !(answer.DatagramHeard && answer.VxlanHeard) => report,
        _ => report with { DatagramOut = answer.DatagramHeard, VxlanOut = answer.VxlanHeard },
    });

    public void Captured(IReadOnlyList<IPAddress> sources)
    {
        foreach ((NodeId peer, _) in sources.Count == 0 ? [] : wanted.Peers.Where(peer => sources.Contains(peer.Value)))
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
internal sealed record IncomingPortTest(IPAddress? Address, ListenerId Listener)
{
    /// <inheritdoc cref="PortTest.EndsAt"/>
    public TimeSpan? ReportAt { get; set; }

    public bool DatagramHeard { get; set; }
}
