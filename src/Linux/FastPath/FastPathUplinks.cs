namespace MeshNet.Linux.FastPath;

/// <summary>An overlay's links to other hosts. Packets that arrive on them are already checked, and are for local containers only.</summary>
/// <param name="Vxlan">The index of the VXLAN device.</param>
/// <param name="Direct">The index of the direct port; 0, which no link has, if there is none.</param>
/// <param name="FlowCache">Null if the VXLAN device does all encapsulation and decapsulation.</param>
internal readonly record struct FastPathUplinks(int Vxlan, int Direct, FlowCacheLink? FlowCache = null)
{
    public bool Has(int linkIndex) => linkIndex == Vxlan || linkIndex == Direct || linkIndex == FlowCache?.Port;
}

/// <summary>The veth of a <see cref="FlowCache"/>.</summary>
/// <param name="Port">The index of its end in the overlay's namespace.</param>
/// <param name="HostEnd">The index of its end in the host's namespace.</param>
/// <param name="Vni">The overlay's VNI.</param>
internal readonly record struct FlowCacheLink(int Port, int HostEnd, uint Vni);
