namespace MeshNet.Linux.Direct;

/// <summary>How an overlay sends unencapsulated packets to hosts on the same L2 segment.</summary>
/// <param name="LinkName">The host's interface on the segment; null if it has none.</param>
/// <param name="Mac">That interface's MAC.</param>
/// <param name="Hosts">Other hosts whose MAC is known. Their containers' direct packets are accepted, whichever path we use to them.</param>
public sealed record DirectPlan(string? LinkName, MacAddress Mac, ImmutableArray<DirectHost> Hosts);

/// <summary>Another host.</summary>
/// <param name="Vtep">Its underlay address.</param>
/// <param name="Mac">The MAC of its interface on the segment.</param>
/// <param name="IsReached">Packets are sent to it directly.</param>
public sealed record DirectHost(IPAddress Vtep, MacAddress Mac, bool IsReached);
