namespace MeshNet.Node.Driver;

/// <summary>Settings shared by all overlays on this host.</summary>
/// <param name="UdpPort">The VXLAN port, the same on all hosts.</param>
/// <param name="IsPolicyDryRun">Packets that policy would deny are counted but not dropped.</param>
/// <param name="HasFastPath">Whether the eBPF fast path forwards traffic without using the overlay's bridge.</param>
public sealed record OverlaySettings(ushort UdpPort, bool IsPolicyDryRun, bool HasFastPath)
{
    /// <summary>This host's advertised address if it is behind NAT; otherwise null.</summary>
    public IPAddress? External { get; init; }
}
