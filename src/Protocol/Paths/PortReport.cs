namespace MeshNet.Protocol.Paths;

/// <summary>Tests the ports of these hosts. Reply: <see cref="PortReports"/> or a refusal.</summary>
/// <param name="ProbeId">Random, to distinguish concurrent probes from several hosts.</param>
/// <param name="Peers">Each with the address of its plain VXLAN; null for a pair that is not plain, whose VXLAN port is not probed.</param>
public sealed record TestPorts(ulong ProbeId, ImmutableSortedDictionary<NodeId, IPAddress?> Peers) : PathTest;

/// <summary>The result for each probed host.</summary>
public sealed record PortReports(ImmutableArray<PortReport> Reports);

/// <summary>Which paths to and from a peer work.</summary>
/// <param name="Stream">The peer replied over TCP.</param>
/// <param name="DatagramIn">One of its datagrams arrived here.</param>
/// <param name="DatagramOut">A datagram from this host reached the peer; null if it did not report.</param>
/// <param name="VxlanIn">One of its packets arrived at the VXLAN port here.</param>
/// <param name="VxlanOut">A packet from this host reached the peer's VXLAN port; null if it did not report.</param>
/// <param name="Clock">The peer's clock offset; null if it sent no time.</param>
public sealed record PortReport(
    NodeId Peer,
    bool Stream,
    bool DatagramIn,
    bool? DatagramOut,
    bool VxlanIn,
    bool? VxlanOut,
    ClockOffset? Clock);

/// <summary>The offset of a peer's clock, estimated from one request and its reply as in NTP.</summary>
/// <param name="Ahead">How far the peer's clock is ahead, assuming symmetric delay; negative if it is behind.</param>
/// <param name="Uncertainty">Half of the round trip time: <paramref name="Ahead"/> may be wrong by this much.</param>
public sealed record ClockOffset(TimeSpan Ahead, TimeSpan Uncertainty)
{
    /// <param name="asked">Local wall-clock time of the request.</param>
    /// <param name="there">The peer's wall-clock time in its immediate reply.</param>
    /// <param name="underWay">The round-trip time, on the monotonic clock.</param>
    public static ClockOffset Of(DateTimeOffset asked, DateTimeOffset there, TimeSpan underWay) => new(there - (asked + (underWay / 2)), underWay / 2);
}
