namespace MeshNet.Linux.Direct;

/// <summary>How an overlay's packets travel without VXLAN around them to hosts on the same segment.</summary>
/// <param name="LinkName">The host's interface on the segment; null where it is on none.</param>
/// <param name="Mac">Of that interface.</param>
/// <param name="Hosts">The other hosts whose MACs are known: what their containers send is let in, whichever way goes there.</param>
public sealed record DirectPlan(string? LinkName, MacAddress Mac, ImmutableArray<DirectHost> Hosts);

/// <summary>Another host.</summary>
/// <param name="Vtep">Its underlay address.</param>
/// <param name="Mac">Of its interface on the segment.</param>
/// <param name="IsReached">Packets are sent to it directly.</param>
public sealed record DirectHost(IPAddress Vtep, MacAddress Mac, bool IsReached);
