namespace MeshNet.Linux.FastPath;

/// <summary>The links of an overlay that lead to other hosts. What arrives there has been checked, and it is for this host's containers alone.</summary>
/// <param name="Vxlan">The index of the VXLAN device.</param>
/// <param name="Direct">That of the port past VXLAN; 0, which no link has, where there is none.</param>
/// <param name="FlowCache">Null where the VXLAN device writes and reads all headers.</param>
internal readonly record struct FastPathUplinks(int Vxlan, int Direct, FlowCacheLink? FlowCache = null)
{
    public bool Has(int linkIndex) => linkIndex == Vxlan || linkIndex == Direct || linkIndex == FlowCache?.Port;
}

/// <summary>The veth of a <see cref="FlowCache"/>.</summary>
/// <param name="Port">The index of its end in the overlay's namespace.</param>
/// <param name="HostEnd">That of the other one, in the host's.</param>
/// <param name="Vni">The overlay's.</param>
internal readonly record struct FlowCacheLink(int Port, int HostEnd, uint Vni);
