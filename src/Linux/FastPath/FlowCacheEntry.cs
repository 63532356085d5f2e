namespace MeshNet.Linux.FastPath;

/// <summary>A container of another host: the key of the map that the programs of the <see cref="FlowCache"/> share.</summary>
/// <param name="Vni">The second half of VXLAN's header, as it is in a packet.</param>
[StructLayout(LayoutKind.Sequential, Pack = sizeof(ushort))]
internal readonly record struct FlowCacheKey(int Vni, FrameMac Mac)
{
    public static int VniOf(uint vni) => IPAddress.HostToNetworkOrder((int)(vni << 8));
}

/// <summary>
/// What the kernel has just done with packets to and from a <see cref="FlowCacheKey"/>. Only the programs write it, at these offsets.
/// </summary>
[StructLayout(LayoutKind.Sequential, Size = Bytes)]
internal readonly struct FlowCacheEntry
{
    /// <summary>
    /// For so long one packet speaks for those after it, and so long a new route, FDB entry or firewall rule may go unheeded. Two ticks of the
    /// slowest clock that kernels are built with.
    /// </summary>
    public const int Nanoseconds = 20_000_000;

    /// <summary>Times of CLOCK_MONOTONIC_COARSE, 64 bits each.</summary>
    public const short SendsUntil = 0;
    public const short ReceivesUntil = 8;

    /// <summary>64 bits about the packet that was last left to the VXLAN device: its size above, the sum of its hash and its length below.</summary>
    public const short ProbePacket = 16;

    /// <summary>32 bits: the size of the largest frame that the kernel has sent on in one piece.</summary>
    public const short FrameBytesMax = 24;

    /// <summary>32 bits: the link in the host's namespace that leads to the overlay.</summary>
    public const short HostEnd = 28;

    /// <summary>The outer Ethernet and IP headers and the UDP ports, as the kernel wrote them. The two bytes before them align IP's.</summary>
    public const short Ethernet = 34;
    public const short IP = Ethernet + FrameCode.EthernetBytes;
    public const int HeadersBytes = 40;

    /// <summary>A time again: until then the link to the host's namespace is taken to work.</summary>
    public const short LinkWorksUntil = 72;

    public const int Bytes = 80;

    /// <summary>Scouts were sent when the link was last tried, and none has left the host as plain VXLAN since.</summary>
    public bool IsRefused => TimeAt(SendsUntil) < TimeAt(LinkWorksUntil);

    private long TimeAt(short offset) => MemoryMarshal.Read<long>(MemoryMarshal.AsBytes(new ReadOnlySpan<FlowCacheEntry>(in this))[offset..]);
}
